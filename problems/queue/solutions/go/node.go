// A consumer, a producer and a broker: one record at a time wherever that is enough, and tables
// where a broker could also look into its log.
//
// What must hold: an offset is committed when everything before it is finished; a record keeps its
// sequence until it is stored; and nobody is told of a record, or reads it, before all in sync have
// it.
package main

import (
	"hash/fnv"
	"reflect"
	"sort"
	"time"
)

const nobody = "-"

func newLife(context *Context) uint64 {
	return 1 + context.Random().Uint64()%(1<<50)
}

func leaderOf(leaders []string, partition uint32) string {
	if int(partition) >= len(leaders) {
		return nobody
	}
	return leaders[partition]
}

// --- A consumer ---

// A partition that is ours: the first of records is being worked on.
type Share struct {
	partition  uint32
	generation uint64
	knowsNext  bool
	next       uint64 // offset of the first of records
	records    []LogRecord
	committed  uint64
	failures   uint32
	due        time.Duration // when to hand the first record over
	askAt      time.Duration // when to fetch
}

func newShare(owned Ownership) *Share {
	share := &Share{partition: owned.Partition, generation: owned.Generation}
	if owned.Committed != nil {
		share.knowsNext, share.next, share.committed = true, *owned.Committed, *owned.Committed
	}
	return share
}

func (s *Share) nextToFetch() uint64 { return s.next + uint64(len(s.records)) }

type Consumer struct {
	config     QueueConfig
	life       uint64
	assignment uint64
	leaders    []string
	shares     map[uint32]*Share
}

func (c *Consumer) OnStart(context *Context, disk []Value) {
	c.life = newLife(context)
	context.SetTimer(PollInterval{}, c.config.PollInterval)
	context.SetTimer(CommitInterval{}, c.config.CommitInterval)
	c.onHeartbeatInterval(context)
}

func (c *Consumer) OnTimer(context *Context, timer Value) {
	switch timer.(type) {
	case HeartbeatInterval:
		c.onHeartbeatInterval(context)
	case PollInterval:
		c.onPollInterval(context)
	case CommitInterval:
		c.onCommitInterval(context)
	}
}

func (c *Consumer) OnMessage(context *Context, from string, message Value) {
	switch m := message.(type) {
	case Metadata:
		c.onMetadata(m)
	case HeartbeatReply:
		c.onHeartbeatReply(context, m)
	case FetchReply:
		c.onFetchReply(context, m)
	case Applied:
		c.onApplied(context, m)
	case Parked:
		c.onParked(context, m)
	case OffsetCommitReply:
		c.onOffsetCommitReply(m)
	}
}

func (c *Consumer) onHeartbeatInterval(context *Context) {
	c.heartbeat(context)
	context.SetTimer(HeartbeatInterval{}, c.config.HeartbeatInterval)
}

func (c *Consumer) heartbeat(context *Context) {
	context.Send(c.config.Coordinator, Heartbeat{Life: c.life, Assignment: c.assignment})
}

func (c *Consumer) onHeartbeatReply(context *Context, m HeartbeatReply) {
	if m.Life != c.life || m.Assignment <= c.assignment {
		return
	}
	c.assignment = m.Assignment
	shares := map[uint32]*Share{}
	for _, owned := range m.Partitions {
		share := c.shareOf(owned.Partition, owned.Generation)
		if share == nil {
			share = newShare(owned)
		}
		shares[owned.Partition] = share
	}
	c.shares = shares
	c.heartbeat(context) // at once: whoever gets a partition next waits for it
}

// Nil unless it is ours in this generation: between two it may have been somebody else's.
func (c *Consumer) shareOf(partition uint32, generation uint64) *Share {
	share := c.shares[partition]
	if share == nil || share.generation != generation {
		return nil
	}
	return share
}

func (c *Consumer) onMetadata(m Metadata) {
	c.leaders = m.Leaders
}

func (c *Consumer) onPollInterval(context *Context) {
	for _, share := range inOrder(c.shares) {
		c.fetch(context, share)
		c.work(context, share)
	}
	context.SetTimer(PollInterval{}, c.config.PollInterval)
}

func (c *Consumer) fetch(context *Context, share *Share) {
	leader := leaderOf(c.leaders, share.partition)
	room := int(c.config.BufferMax) - len(share.records)
	if leader == nobody || room <= 0 || context.Now() < share.askAt {
		return
	}
	request := Fetch{Partition: share.partition} // for no records: it tells where the log starts
	if share.knowsNext {
		request.Offset, request.RecordsMax = share.nextToFetch(), uint32(room)
	}
	context.Send(leader, request)
	share.askAt = context.Now() + c.config.RequestTimeout
}

func (c *Consumer) onFetchReply(context *Context, m FetchReply) {
	share := c.shares[m.Partition]
	if share == nil {
		return
	}
	share.askAt = context.Now()
	if m.Status != StatusOK {
		return
	}
	if !share.knowsNext {
		share.knowsNext, share.next = true, m.LogStart
	} else if m.Offset == share.nextToFetch() {
		share.records = append(share.records, m.Records...)
		c.work(context, share)
	}
}

func (c *Consumer) work(context *Context, share *Share) {
	if len(share.records) == 0 || context.Now() < share.due {
		return
	}
	partition, offset, record := share.partition, share.next, share.records[0]
	if share.failures < c.config.AttemptsMax {
		id := offset*1000 + uint64(partition) + 1 // the same whoever works on the record
		context.Send(c.config.Store, Apply{id, partition, offset, share.generation, record})
	} else {
		context.Send(c.config.Store, Park{partition, offset, share.generation, record})
	}
	share.due = context.Now() + c.config.RequestTimeout
}

func (c *Consumer) onApplied(context *Context, m Applied) {
	share := c.shareOf(m.Partition, m.Generation)
	if share == nil || share.next != m.Offset {
		return
	}
	switch m.Status {
	case StatusOK:
		c.finish(context, share)
	case StatusFailed:
		share.failures++
		share.due = context.Now() + c.config.RetryPause
	}
}

func (c *Consumer) onParked(context *Context, m Parked) {
	share := c.shareOf(m.Partition, m.Generation)
	if share != nil && share.next == m.Offset && m.Status == StatusOK {
		c.finish(context, share)
	}
}

func (c *Consumer) finish(context *Context, share *Share) {
	share.records = share.records[1:]
	share.next++
	share.failures = 0
	share.due = 0
	c.work(context, share)
	c.fetch(context, share)
}

func (c *Consumer) onCommitInterval(context *Context) {
	for _, share := range inOrder(c.shares) {
		if share.knowsNext && share.next > share.committed {
			commit := OffsetCommit{share.partition, share.generation, share.next}
			context.Send(c.config.Coordinator, commit)
		}
	}
	context.SetTimer(CommitInterval{}, c.config.CommitInterval)
}

func (c *Consumer) onOffsetCommitReply(m OffsetCommitReply) {
	share := c.shareOf(m.Partition, m.Generation)
	if share != nil && m.Status == StatusOK {
		share.committed = max(share.committed, m.Offset)
	}
}

// --- A producer: one record under way in each partition ---

// A record that is accepted and not answered.
type Accepted struct {
	client string
	record LogRecord
}

type Line struct {
	partition uint32
	waiting   []Accepted
	sequence  uint32 // of the first
	due       time.Duration
}

type Producer struct {
	config  QueueConfig
	life    uint64
	id      uint64 // 0: not known yet
	epoch   uint32
	fenced  bool
	leaders []string
	lines   []*Line
}

func (p *Producer) OnStart(context *Context, disk []Value) {
	p.life = newLife(context)
	for partition := uint32(0); partition < p.config.Partitions; partition++ {
		p.lines = append(p.lines, &Line{partition: partition})
	}
	p.onRetryInterval(context)
}

func (p *Producer) OnTimer(context *Context, timer Value) {
	p.onRetryInterval(context) // it has no other
}

func (p *Producer) OnMessage(context *Context, from string, message Value) {
	switch m := message.(type) {
	case Metadata:
		p.onMetadata(m)
	case InitProducerReply:
		p.onInitProducerReply(m)
	case Publish:
		p.onPublish(context, from, m)
	case ProduceReply:
		p.onProduceReply(context, m)
	}
}

func (p *Producer) onRetryInterval(context *Context) {
	if p.id == 0 {
		context.Send(p.config.Controller, InitProducer{Name: p.config.Name, Life: p.life})
	}
	for _, line := range p.lines {
		p.sendFirst(context, line)
	}
	context.SetTimer(RetryInterval{}, p.config.RequestTimeout/2)
}

func (p *Producer) onInitProducerReply(m InitProducerReply) {
	if m.Life == p.life {
		p.id, p.epoch = m.Producer, m.Epoch
	}
}

func (p *Producer) onMetadata(m Metadata) {
	if !reflect.DeepEqual(m.Leaders, p.leaders) {
		for _, line := range p.lines {
			line.due = 0 // no use in waiting for a leader that is gone
		}
	}
	p.leaders = m.Leaders
}

func (p *Producer) onPublish(context *Context, from string, m Publish) {
	switch {
	case p.fenced:
		context.Send(from, Published{Number: m.Number, Status: StatusFenced})
	case p.isFull():
		context.Send(from, Published{Number: m.Number, Status: StatusFull})
	default:
		line := p.lineOf(m.Key)
		line.waiting = append(line.waiting, Accepted{from, LogRecord{m.Key, m.Number}})
		p.sendFirst(context, line)
	}
}

func (p *Producer) isFull() bool {
	count := 0
	for _, line := range p.lines {
		count += len(line.waiting)
	}
	return count >= int(p.config.BufferMax)
}

// By a hash without a seed: a key must have the same partition in every life.
func (p *Producer) lineOf(key string) *Line {
	hash := fnv.New32a()
	hash.Write([]byte(key))
	return p.lines[hash.Sum32()%p.config.Partitions]
}

func (p *Producer) sendFirst(context *Context, line *Line) {
	leader := leaderOf(p.leaders, line.partition)
	if p.id == 0 || len(line.waiting) == 0 || leader == nobody || context.Now() < line.due {
		return
	}
	origin := Origin{Producer: p.id, Epoch: p.epoch, Sequence: line.sequence}
	context.Send(leader, Produce{line.partition, origin, line.waiting[0].record, AcksAll})
	line.due = context.Now() + p.config.RequestTimeout
}

func (p *Producer) onProduceReply(context *Context, m ProduceReply) {
	if m.Origin.Producer != p.id || m.Origin.Epoch != p.epoch {
		return // it is for the life before
	}
	line := p.lines[m.Partition]
	isFirst := len(line.waiting) > 0 && m.Origin.Sequence == line.sequence
	if m.Status == StatusFenced {
		p.giveUp(context)
	} else if m.Status == StatusOK && isFirst {
		first := line.waiting[0]
		context.Send(first.client, Published{Number: first.record.Number, Status: StatusOK})
		line.waiting = line.waiting[1:]
		line.sequence++
		line.due = 0
		p.sendFirst(context, line)
	}
}

// Another one has our name, and that holds for every partition.
func (p *Producer) giveUp(context *Context) {
	p.fenced = true
	for _, line := range p.lines {
		for _, one := range line.waiting {
			context.Send(one.client, Published{Number: one.record.Number, Status: StatusFenced})
		}
		line.waiting = nil
	}
}

// --- A broker ---

// What a log has of one producer, in the latest epoch of that.
type Known struct {
	epoch   uint32
	next    uint32            // the sequence whose turn it is
	offsets map[uint32]uint64 // by sequence
}

// A producer that waits for an answer.
type Client struct {
	name   string
	origin Origin
	offset uint64
}

// Of a partition.
type Copy struct {
	partition uint32
	log       []Entry
	epoch     uint32
	leader    string
	isr       []string
	mark      uint64                   // the high watermark
	start     uint64                   // where the log ended when we began to lead
	ends      map[string]uint64        // how far the others are
	inTime    map[string]time.Duration // when they last had everything
	wish      []string                 // for another ISR; nil: none
	clients   []Client
	producers map[uint64]*Known
}

func newCopy(partition uint32) *Copy {
	return &Copy{
		partition: partition,
		leader:    nobody,
		ends:      map[string]uint64{},
		inTime:    map[string]time.Duration{},
		producers: map[uint64]*Known{},
	}
}

func (c *Copy) logEnd() uint64 { return uint64(len(c.log)) }

func (c *Copy) appendEntry(entry Entry) {
	origin := entry.Origin
	known := c.producers[origin.Producer]
	if known == nil || known.epoch != origin.Epoch {
		known = &Known{epoch: origin.Epoch, offsets: map[uint32]uint64{}}
		c.producers[origin.Producer] = known
	}
	known.offsets[origin.Sequence] = c.logEnd()
	known.next = origin.Sequence + 1
	c.log = append(c.log, entry)
}

// The table of producers is built anew: it must not know of what is dropped.
func (c *Copy) cut(end uint64) {
	rest := c.log[:min(end, c.logEnd())]
	c.log, c.producers = nil, map[uint64]*Known{}
	for _, entry := range rest {
		c.appendEntry(entry)
	}
	c.mark = min(c.mark, end)
}

func (c *Copy) isFenced(origin Origin) bool {
	known := c.producers[origin.Producer]
	return known != nil && origin.Epoch < known.epoch
}

// Each epoch of a producer counts from 0.
func (c *Copy) nextSequence(origin Origin) uint32 {
	known := c.producers[origin.Producer]
	if known == nil || known.epoch != origin.Epoch {
		return 0
	}
	return known.next
}

// Of the entry before the offset.
func (c *Copy) epochAt(offset uint64) uint32 {
	if offset == 0 {
		return 0
	}
	return c.log[offset-1].Epoch
}

func (c *Copy) endOf(epoch uint32) uint64 {
	end := c.logEnd()
	for c.epochAt(end) > epoch {
		end--
	}
	return end
}

type Broker struct {
	config QueueConfig
	self   string
	life   uint64
	copies map[uint32]*Copy
}

func (b *Broker) OnStart(context *Context, disk []Value) {
	b.self = context.Self()
	b.life = newLife(context)
	b.copies = map[uint32]*Copy{}
	for _, record := range disk {
		b.recover(record)
	}
	b.onHeartbeatInterval(context)
	b.onFetchInterval(context)
}

func (b *Broker) recover(record Value) {
	switch r := record.(type) {
	case Appended:
		b.copyOf(r.Partition).appendEntry(r.Entry)
	case Truncated:
		b.copyOf(r.Partition).cut(r.Offset)
	}
}

func (b *Broker) OnTimer(context *Context, timer Value) {
	switch timer.(type) {
	case HeartbeatInterval:
		b.onHeartbeatInterval(context)
	case FetchInterval:
		b.onFetchInterval(context)
	}
}

func (b *Broker) OnMessage(context *Context, from string, message Value) {
	switch m := message.(type) {
	case PartitionStates:
		b.onPartitionStates(context, m)
	case Produce:
		b.onProduce(context, from, m)
	case Fetch:
		b.onFetch(context, from, m)
	case ReplicaFetch:
		b.onReplicaFetch(context, from, m)
	case ReplicaFetchReply:
		b.onReplicaFetchReply(context, m)
	}
}

func (b *Broker) copyOf(partition uint32) *Copy {
	if b.copies[partition] == nil {
		b.copies[partition] = newCopy(partition)
	}
	return b.copies[partition]
}

func (b *Broker) leads(replica *Copy) bool { return replica.leader == b.self }

// --- A broker and the controller ---

func (b *Broker) onHeartbeatInterval(context *Context) {
	context.Send(b.config.Controller, BrokerHeartbeat{Life: b.life})
	for _, replica := range inOrder(b.copies) {
		if !b.leads(replica) {
			continue
		}
		isr := b.stillInSync(context, replica)
		if replica.wish == nil && len(isr) < len(replica.isr) {
			replica.wish = isr
		}
		b.tellWish(context, replica)
	}
	context.SetTimer(HeartbeatInterval{}, b.config.HeartbeatInterval)
}

func (b *Broker) stillInSync(context *Context, replica *Copy) []string {
	oldest := context.Now() - b.config.ReplicaLagMax
	isr := []string{}
	for _, name := range replica.isr {
		if name == b.self || replica.inTime[name] > oldest {
			isr = append(isr, name)
		}
	}
	return isr
}

// A wish stays until the next epoch: the controller may have granted it already.
func (b *Broker) tellWish(context *Context, replica *Copy) {
	if replica.wish != nil {
		context.Send(b.config.Controller, AlterIsr{replica.partition, replica.epoch, replica.wish})
	}
}

func (b *Broker) onPartitionStates(context *Context, m PartitionStates) {
	if m.Life != b.life {
		return
	}
	for _, state := range m.Partitions {
		replica := b.copyOf(state.Partition)
		if state.Epoch <= replica.epoch {
			continue
		}
		led := b.leads(replica)
		replica.epoch, replica.leader, replica.isr = state.Epoch, state.Leader, state.Isr
		replica.wish = nil
		if b.leads(replica) {
			b.lead(context, replica, led)
		} else {
			replica.ends, replica.clients = map[string]uint64{}, nil
			b.fetchEntries(context, replica)
		}
	}
}

func (b *Broker) lead(context *Context, replica *Copy, led bool) {
	if !led {
		replica.start, replica.ends = replica.logEnd(), map[string]uint64{}
	}
	// Who is not in sync may have started anew, with less than it had.
	for name := range replica.ends {
		if !contains(replica.isr, name) {
			delete(replica.ends, name)
		}
	}
	for _, name := range replica.isr {
		if _, hasAsked := replica.ends[name]; !hasAsked {
			replica.inTime[name] = context.Now() // each gets its full time
		}
	}
	b.advance(context, replica)
}

// --- A broker, producers and consumers ---

func (b *Broker) onProduce(context *Context, from string, m Produce) {
	replica := b.copyOf(m.Partition)
	if status := b.statusOf(replica, m); status != StatusOK {
		context.Send(from, ProduceReply{Partition: m.Partition, Origin: m.Origin, Status: status})
		return
	}
	if m.Origin.Sequence == replica.nextSequence(m.Origin) {
		b.store(context, replica, Entry{replica.epoch, m.Origin, m.Record})
	}
	offset := replica.producers[m.Origin.Producer].offsets[m.Origin.Sequence]
	client := Client{from, m.Origin, offset}
	if m.Acks == AcksLeader {
		b.answer(context, replica, client)
		return
	}
	replica.clients = append(replica.clients, client)
	b.advance(context, replica)
}

func (b *Broker) statusOf(replica *Copy, m Produce) Status {
	switch {
	case !b.leads(replica):
		return StatusNotLeader
	case replica.isFenced(m.Origin):
		return StatusFenced
	case m.Origin.Sequence > replica.nextSequence(m.Origin):
		return StatusOutOfOrder
	case m.Acks == AcksAll && len(replica.isr) < int(b.config.MinIsr):
		return StatusNotEnoughReplicas
	}
	return StatusOK
}

func (b *Broker) answer(context *Context, replica *Copy, client Client) {
	reply := ProduceReply{replica.partition, client.origin, StatusOK, client.offset}
	context.Send(client.name, reply)
}

func (b *Broker) store(context *Context, replica *Copy, entry Entry) {
	context.Write(Appended{Partition: replica.partition, Offset: replica.logEnd(), Entry: entry})
	replica.appendEntry(entry)
}

func (b *Broker) onFetch(context *Context, from string, m Fetch) {
	replica := b.copyOf(m.Partition)
	reply := FetchReply{Partition: m.Partition, Offset: m.Offset, HighWatermark: replica.mark}
	switch {
	case !b.leads(replica):
		reply.Status = StatusNotLeader
	case m.Offset > replica.logEnd():
		reply.Status = StatusOutOfRange
	default:
		reply.Status = StatusOK
		end := min(replica.mark, m.Offset+uint64(m.RecordsMax))
		for offset := m.Offset; offset < end; offset++ {
			reply.Records = append(reply.Records, replica.log[offset].Record)
		}
	}
	context.Send(from, reply)
}

// --- A broker and the other copies ---

func (b *Broker) onFetchInterval(context *Context) {
	for _, replica := range inOrder(b.copies) {
		b.fetchEntries(context, replica)
	}
	context.SetTimer(FetchInterval{}, b.config.FetchInterval)
}

func (b *Broker) fetchEntries(context *Context, replica *Copy) {
	if replica.leader == nobody || b.leads(replica) {
		return
	}
	end := replica.logEnd()
	request := ReplicaFetch{replica.partition, replica.epoch, end, replica.epochAt(end)}
	context.Send(replica.leader, request)
}

func (b *Broker) onReplicaFetch(context *Context, from string, m ReplicaFetch) {
	replica := b.copyOf(m.Partition)
	if !b.leads(replica) || m.Epoch != replica.epoch {
		return
	}
	reply := ReplicaFetchReply{
		Partition: m.Partition, Epoch: m.Epoch, Offset: m.Offset, LastEpoch: m.LastEpoch}
	if m.Offset > replica.logEnd() || replica.epochAt(m.Offset) != m.LastEpoch {
		common := replica.endOf(m.LastEpoch)
		reply.Diverging = &EpochEnd{Epoch: replica.epochAt(common), Offset: common}
	} else {
		b.noteProgress(context, replica, from, m.Offset)
		end := min(replica.logEnd(), m.Offset+uint64(b.config.EntriesMax))
		reply.Entries = replica.log[m.Offset:end]
	}
	reply.HighWatermark = replica.mark
	context.Send(from, reply)
}

func (b *Broker) noteProgress(context *Context, replica *Copy, follower string, end uint64) {
	replica.ends[follower] = max(replica.ends[follower], end) // an old request may come late
	// Who is beyond the mark is not the one that holds it back.
	if end == replica.logEnd() || end > replica.mark {
		replica.inTime[follower] = context.Now()
	}
	// All that we had when we began to lead may be committed, whatever our mark says.
	hasCommitted := end >= max(replica.mark, replica.start)
	if hasCommitted && !contains(replica.isr, follower) && replica.wish == nil {
		replica.wish = append(append([]string{}, replica.isr...), follower)
		b.tellWish(context, replica)
	}
	b.advance(context, replica)
}

func (b *Broker) onReplicaFetchReply(context *Context, m ReplicaFetchReply) {
	replica := b.copyOf(m.Partition)
	end := replica.logEnd()
	isAsked := m.Epoch == replica.epoch && m.Offset == end && m.LastEpoch == replica.epochAt(end)
	if !isAsked {
		return
	}
	if m.Diverging != nil {
		common := min(m.Diverging.Offset, replica.endOf(m.Diverging.Epoch))
		context.Write(Truncated{Partition: m.Partition, Offset: common})
		replica.cut(common)
		b.fetchEntries(context, replica)
		return
	}
	for _, entry := range m.Entries {
		b.store(context, replica, entry)
	}
	replica.mark = max(replica.mark, min(m.HighWatermark, replica.logEnd()))
	if len(m.Entries) > 0 {
		b.fetchEntries(context, replica)
	}
}

// A record needs all who are in sync, and all who would be: any of them may lead next.
func (b *Broker) advance(context *Context, replica *Copy) {
	if len(replica.isr) < int(b.config.MinIsr) {
		return
	}
	everywhere := min(b.leastEnd(replica, replica.isr), b.leastEnd(replica, replica.wish))
	replica.mark = max(replica.mark, everywhere)
	var waiting []Client
	for _, client := range replica.clients {
		if client.offset < replica.mark {
			b.answer(context, replica, client)
		} else {
			waiting = append(waiting, client)
		}
	}
	replica.clients = waiting
}

func (b *Broker) leastEnd(replica *Copy, names []string) uint64 {
	end := replica.logEnd()
	for _, name := range names {
		if name != b.self {
			end = min(end, replica.ends[name])
		}
	}
	return end
}

// --- Small ---

// By partition: Go walks a map in another order each time, and a run must be repeatable.
func inOrder[T any](byPartition map[uint32]T) []T {
	var partitions []uint32
	for partition := range byPartition {
		partitions = append(partitions, partition)
	}
	sort.Slice(partitions, func(i, j int) bool { return partitions[i] < partitions[j] })
	var values []T
	for _, partition := range partitions {
		values = append(values, byPartition[partition])
	}
	return values
}

func contains(names []string, wanted string) bool {
	for _, name := range names {
		if name == wanted {
			return true
		}
	}
	return false
}

func min(a, b uint64) uint64 {
	if a < b {
		return a
	}
	return b
}

func max(a, b uint64) uint64 {
	if a > b {
		return a
	}
	return b
}

// --- One program, three roles ---

type Server struct {
	player Node
}

func (s *Server) OnStart(context *Context, disk []Value) {
	var config QueueConfig
	context.Config(&config)
	switch config.Role {
	case RoleConsumer:
		s.player = &Consumer{config: config}
	case RoleProducer:
		s.player = &Producer{config: config}
	case RoleBroker:
		s.player = &Broker{config: config}
	}
	s.player.OnStart(context, disk)
}

func (s *Server) OnMessage(context *Context, from string, message Value) {
	s.player.OnMessage(context, from, message)
}

func (s *Server) OnTimer(context *Context, timer Value) {
	s.player.OnTimer(context, timer)
}

func main() {
	Run(func() Node { return &Server{} })
}
