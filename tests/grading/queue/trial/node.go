// A consumer, a producer and a broker of a replicated log.
//
// The first argument names a variant: "plain", "stage-N", or one of variants.txt.
package main

import (
	"hash/fnv"
	"os"
	"sort"
	"strconv"
	"strings"
	"time"
)

const (
	nobody    = "-"
	lastStage = 6
	retryTick = 10 * time.Millisecond
)

type Server struct {
	variant string
	stage   int
	config  QueueConfig
	life    uint64
	leaders []string // of each partition

	// A consumer's.
	assignment uint64
	claims     []*claim // by ascending partition

	// A producer's.
	identity *InitProducerReply
	initDue  time.Duration
	lanes    []lane
	requests map[request]bool // accepted ones; true once they are stored
	fenced   bool

	// A broker's.
	replicas []*replica
}

func (s *Server) is(variant string) bool { return s.variant == variant }

func (s *Server) knows(stage int) bool { return s.stage >= stage }

// --- The three entries ---

func (s *Server) OnStart(context *Context, disk []Value) {
	context.Config(&s.config)
	s.life = 1 + context.Random().Uint64()%(1<<50)
	switch {
	case s.config.Role == RoleConsumer:
		s.onHeartbeatInterval(context)
		context.SetTimer(PollInterval{}, s.config.PollInterval)
		context.SetTimer(CommitInterval{}, s.config.CommitInterval)
	case s.config.Role == RoleProducer && s.knows(3):
		s.lanes = make([]lane, s.config.Partitions)
		s.requests = map[request]bool{}
		s.onRetryInterval(context)
	case s.config.Role == RoleBroker && s.knows(4):
		for _, record := range disk {
			s.recover(record)
		}
		s.onHeartbeatInterval(context)
		if s.knows(5) {
			context.SetTimer(FetchInterval{}, s.config.FetchInterval)
		}
	}
}

func (s *Server) OnTimer(context *Context, timer Value) {
	switch timer.(type) {
	case HeartbeatInterval:
		s.onHeartbeatInterval(context)
	case PollInterval:
		s.onPollInterval(context)
	case CommitInterval:
		s.onCommitInterval(context)
	case RetryInterval:
		s.onRetryInterval(context)
	case FetchInterval:
		s.onFetchInterval(context)
	}
}

func (s *Server) OnMessage(context *Context, from string, message Value) {
	if s.config.Role == RoleProducer && !s.knows(3) || s.config.Role == RoleBroker && !s.knows(4) {
		return
	}
	switch m := message.(type) {
	case Metadata:
		s.onMetadata(context, m)
	case HeartbeatReply:
		s.onHeartbeatReply(context, m)
	case FetchReply:
		s.onFetchReply(context, m)
	case Applied:
		s.onApplied(context, m)
	case Parked:
		s.onParked(context, m)
	case OffsetCommitReply:
		s.onOffsetCommitReply(m)
	case InitProducerReply:
		s.onInitProducerReply(context, m)
	case Publish:
		s.onPublish(context, from, m)
	case ProduceReply:
		s.onProduceReply(context, m)
	case PartitionStates:
		s.onPartitionStates(context, m)
	case Produce:
		s.onProduce(context, from, m)
	case Fetch:
		s.onFetch(context, from, m)
	case ReplicaFetch:
		s.onReplicaFetch(context, from, m)
	case ReplicaFetchReply:
		s.onReplicaFetchReply(context, from, m)
	}
}

func (s *Server) onMetadata(context *Context, m Metadata) {
	var moved []uint32
	for p, leader := range m.Leaders {
		if leader != s.leaderOf(uint32(p)) {
			moved = append(moved, uint32(p))
		}
	}
	s.leaders = m.Leaders
	if s.is("lazy") {
		return
	}
	// What the former leader was asked is not worth waiting for.
	for _, p := range moved {
		if c := s.claimOf(p); c != nil {
			c.fetchDue = 0
		}
		if int(p) < len(s.lanes) {
			s.redirect(context, p)
		}
	}
}

func (s *Server) leaderOf(partition uint32) string {
	if int(partition) >= len(s.leaders) {
		return nobody
	}
	return s.leaders[partition]
}

func (s *Server) onHeartbeatInterval(context *Context) {
	if s.config.Role == RoleBroker {
		context.Send(s.config.Controller, BrokerHeartbeat{Life: s.life})
	} else {
		context.Send(s.config.Coordinator, Heartbeat{Life: s.life, Assignment: s.assignment})
	}
	context.SetTimer(HeartbeatInterval{}, s.config.HeartbeatInterval)
}

// --- Stages 1 and 2: a consumer ---

// A claim is a partition in one generation.
type claim struct {
	partition  uint32
	generation uint64
	placed     bool   // whether it is known where to begin
	first      uint64 // the offset of the first record that is not finished
	jobs       []*job // from first on, without gaps
	committed  uint64
	fetching   bool
	fetchDue   time.Duration
	fenced     bool
	revoked    bool
}

type job struct {
	record   LogRecord
	asked    bool // an answer of the store is awaited
	due      time.Duration
	failures uint32
	finished bool
}

func (c *claim) next() uint64 { return c.first + uint64(len(c.jobs)) }

func (c *claim) job(offset uint64) *job {
	if offset < c.first || offset >= c.next() || c.jobs[offset-c.first].finished {
		return nil
	}
	return c.jobs[offset-c.first]
}

func (s *Server) claimOf(partition uint32) *claim {
	for _, c := range s.claims {
		if c.partition == partition {
			return c
		}
	}
	return nil
}

func (s *Server) onHeartbeatReply(context *Context, m HeartbeatReply) {
	if m.Life != s.life || m.Assignment == s.assignment {
		return
	}
	if m.Assignment < s.assignment && !s.is("older-assignment") {
		return
	}
	var claims []*claim
	assigned := map[uint32]bool{}
	for _, o := range m.Partitions {
		assigned[o.Partition] = true
		claims = append(claims, s.take(o))
	}
	for _, c := range s.claims {
		switch {
		case assigned[c.partition]:
		case !s.knows(2):
			claims = append(claims, c)
		case s.is("revoked-retries"):
			c.revoked = true
			claims = append(claims, c)
		}
	}
	sort.Slice(claims, func(i, j int) bool { return claims[i].partition < claims[j].partition })
	s.claims, s.assignment = claims, m.Assignment
	s.onHeartbeatInterval(context)
	for _, c := range s.claims {
		s.react(context, c)
	}
}

// Another generation means that somebody else may have had the partition meanwhile.
func (s *Server) take(o Ownership) *claim {
	old := s.claimOf(o.Partition)
	if old != nil && !old.revoked && (old.generation == o.Generation || s.is("keeps-old-generation")) {
		return old
	}
	c := &claim{partition: o.Partition, generation: o.Generation}
	if o.Committed != nil {
		c.placed, c.first, c.committed = true, *o.Committed, *o.Committed
	}
	return c
}

func (s *Server) onPollInterval(context *Context) {
	for _, c := range s.claims {
		s.work(context, c)
		s.fetch(context, c)
	}
	context.SetTimer(PollInterval{}, s.config.PollInterval)
}

// react goes on without waiting for the next poll.
func (s *Server) react(context *Context, c *claim) {
	if s.is("lazy") {
		return
	}
	s.work(context, c)
	s.fetch(context, c)
}

func (s *Server) room(c *claim) int {
	room := int(s.config.BufferMax)
	for _, j := range c.jobs {
		switch {
		case j.finished && (s.is("eager") || s.is("room-ignores-failing")):
		case j.failures > 0 && s.is("room-ignores-failing"):
		default:
			room--
		}
	}
	if room < 0 {
		return 0
	}
	return room
}

func (s *Server) fetch(context *Context, c *claim) {
	leader, room := s.leaderOf(c.partition), s.room(c)
	if c.fenced || c.revoked || leader == nobody || room == 0 || context.Now() < c.fetchDue {
		return
	}
	if s.is("batches") && len(c.jobs) > 0 {
		return
	}
	if !c.placed {
		room = 0
	}
	c.fetching, c.fetchDue = true, context.Now()+s.config.RequestTimeout
	context.Send(leader, Fetch{Partition: c.partition, Offset: c.next(), RecordsMax: uint32(room)})
}

func (s *Server) onFetchReply(context *Context, m FetchReply) {
	c := s.claimOf(m.Partition)
	if c == nil || c.fenced || c.revoked {
		return
	}
	if m.Offset != c.next() && !(c.fetching && s.is("fetch-any-offset")) {
		return
	}
	c.fetching, c.fetchDue = false, 0
	if m.Status != StatusOK && m.Status != StatusOutOfRange {
		return
	}
	if !c.placed || m.LogStart > c.first && len(c.jobs) == 0 {
		c.placed, c.first = true, m.LogStart
		s.react(context, c)
		return
	}
	records := m.Records
	if room := s.room(c); len(records) > room {
		records = records[:room]
	}
	for _, record := range records {
		c.jobs = append(c.jobs, &job{record: record})
	}
	if len(records) > 0 {
		s.react(context, c)
	}
}

// work hands over the first unfinished record of each key, if it is due.
func (s *Server) work(context *Context, c *claim) {
	if c.fenced {
		return
	}
	busy := map[string]bool{}
	for i, j := range c.jobs {
		if j.finished || busy[j.record.Key] || c.revoked && j.due == 0 {
			continue
		}
		if context.Now() >= j.due {
			s.handOver(context, c, c.first+uint64(i), j)
		}
		if s.is("serial") {
			break
		}
		if s.knows(2) && (j.asked || !s.is("key-free-in-pause")) {
			busy[j.record.Key] = true
		}
	}
	for len(c.jobs) > 0 && c.jobs[0].finished {
		c.jobs = c.jobs[1:]
		c.first++
	}
}

func (s *Server) handOver(context *Context, c *claim, offset uint64, j *job) {
	if j.asked && s.is("timeout-is-failure") {
		j.failures++
	}
	j.asked, j.due = true, context.Now()+s.config.RequestTimeout
	if j.failures >= s.config.AttemptsMax {
		context.Send(s.config.Store, Park{
			Partition: c.partition, Offset: offset, Generation: c.generation, Record: j.record})
		j.finished = s.is("park-unconfirmed")
		return
	}
	context.Send(s.config.Store, Apply{
		ID: s.workID(c.partition, offset), Partition: c.partition, Offset: offset,
		Generation: c.generation, Record: j.record})
}

func (s *Server) workID(partition uint32, offset uint64) uint64 {
	id := uint64(partition+1)<<32 | offset
	if !s.knows(2) {
		id += s.life
	}
	return id
}

// answered finds the unfinished record that an answer of the store is about, and heeds "fenced".
func (s *Server) answered(partition uint32, generation, offset uint64, status Status) (*claim, *job) {
	c := s.claimOf(partition)
	if c == nil {
		return nil, nil
	}
	if status == StatusFenced && s.knows(2) && (generation == c.generation || s.is("stale-fenced")) {
		c.fenced = true
	}
	if c.fenced || generation != c.generation {
		return nil, nil
	}
	return c, c.job(offset)
}

func (s *Server) onApplied(context *Context, m Applied) {
	c, j := s.answered(m.Partition, m.Generation, m.Offset, m.Status)
	switch {
	case j == nil:
	case m.Status == StatusOK:
		s.finish(context, c, j)
	case m.Status == StatusFailed && j.failures < s.config.AttemptsMax:
		if !j.asked && !s.is("doubled-failure") {
			// A copy is no further attempt. Pausing anew is merely cautious.
			if !s.is("eager") {
				j.due = context.Now() + s.config.RetryPause
			}
			return
		}
		j.failures++
		j.asked, j.due = false, context.Now()+s.config.RetryPause
		if j.failures == s.config.AttemptsMax {
			j.due = context.Now()
			s.react(context, c)
		}
	}
}

func (s *Server) onParked(context *Context, m Parked) {
	if c, j := s.answered(m.Partition, m.Generation, m.Offset, m.Status); j != nil && m.Status == StatusOK {
		s.finish(context, c, j)
	}
}

func (s *Server) finish(context *Context, c *claim, j *job) {
	j.finished = true
	before := c.first
	s.react(context, c)
	if c.first > before && s.is("eager") {
		s.commit(context, c)
	}
}

func (s *Server) onCommitInterval(context *Context) {
	for _, c := range s.claims {
		s.commit(context, c)
	}
	context.SetTimer(CommitInterval{}, s.config.CommitInterval)
}

func (s *Server) commit(context *Context, c *claim) {
	if !c.placed || c.fenced || c.revoked || c.first <= c.committed && !s.is("batches") {
		return
	}
	context.Send(s.config.Coordinator, OffsetCommit{Partition: c.partition, Generation: c.generation, Offset: c.first})
	if s.is("commit-once") {
		c.committed = c.first
	}
}

func (s *Server) onOffsetCommitReply(m OffsetCommitReply) {
	c := s.claimOf(m.Partition)
	if c != nil && m.Generation == c.generation && m.Status == StatusOK && m.Offset > c.committed {
		c.committed = m.Offset
	}
}

// --- Stage 3: a producer ---

type request struct {
	client string
	number uint64
}

// A lane has the accepted and unanswered records of a partition, in their order.
type lane struct {
	sequence uint32 // of the next one that is accepted
	pending  []*pending
	fenced   bool
}

type pending struct {
	client   string
	record   LogRecord
	sequence uint32
	sent     bool
	due      time.Duration
}

func (s *Server) onRetryInterval(context *Context) {
	if s.identity == nil && context.Now() >= s.initDue {
		s.initDue = context.Now() + s.config.RequestTimeout
		context.Send(s.config.Controller, InitProducer{Name: s.config.Name, Life: s.life})
	}
	s.produceAll(context)
	context.SetTimer(RetryInterval{}, retryTick)
}

func (s *Server) onInitProducerReply(context *Context, m InitProducerReply) {
	if s.identity != nil || m.Life != s.life && !s.is("init-any-life") {
		return
	}
	s.identity = &m
	s.produceAll(context)
}

func (s *Server) partitionOf(key string) uint32 {
	hash := fnv.New32a()
	if s.is("batches") {
		hash = fnv.New32()
	}
	hash.Write([]byte(key))
	return hash.Sum32() % s.config.Partitions
}

func (s *Server) buffered() (count uint32) {
	for _, l := range s.lanes {
		count += uint32(len(l.pending))
	}
	return count
}

func (s *Server) onPublish(context *Context, from string, m Publish) {
	p := s.partitionOf(m.Key)
	l := &s.lanes[p]
	stored, accepted := s.requests[request{from, m.Number}]
	switch {
	case stored:
		context.Send(from, Published{Number: m.Number, Status: StatusOK})
	case s.fenced || l.fenced:
		context.Send(from, Published{Number: m.Number, Status: StatusFenced})
	case accepted:
	case s.buffered() >= s.config.BufferMax:
		context.Send(from, Published{Number: m.Number, Status: StatusFull})
	default:
		s.requests[request{from, m.Number}] = false
		record := LogRecord{Key: m.Key, Number: m.Number}
		l.pending = append(l.pending, &pending{client: from, record: record, sequence: l.sequence})
		l.sequence++
		if !s.is("lazy") {
			s.produce(context, p, s.window())
		}
	}
}

func (s *Server) window() uint32 {
	if s.is("serial") {
		return 1
	}
	return s.config.InFlightMax
}

func (s *Server) produceAll(context *Context) {
	for p := range s.lanes {
		s.produce(context, uint32(p), s.window())
	}
}

// produce sends what is due within a window that begins at the oldest unanswered record.
func (s *Server) produce(context *Context, partition, window uint32) {
	leader, queue := s.leaderOf(partition), s.lanes[partition].pending
	if s.identity == nil || leader == nobody {
		return
	}
	again := false // those behind a repeated record were probably refused for lack of it
	for _, r := range queue {
		if r.sequence-queue[0].sequence >= window {
			break
		}
		if context.Now() < r.due && !again {
			continue
		}
		acks := AcksAll
		if r.sent && s.is("retry-loses-acks") {
			acks = AcksLeader
		}
		origin := Origin{Producer: s.identity.Producer, Epoch: s.identity.Epoch, Sequence: r.sequence}
		context.Send(leader, Produce{Partition: partition, Origin: origin, Record: r.record, Acks: acks})
		again = again || r.sent
		r.sent, r.due = true, context.Now()+s.config.RequestTimeout
	}
}

func (s *Server) redirect(context *Context, partition uint32) {
	window := s.window()
	for _, r := range s.lanes[partition].pending {
		r.due = 0
		if r.sent && s.is("backlog-to-new-leader") {
			window = s.config.BufferMax
		}
	}
	s.produce(context, partition, window)
}

func (s *Server) onProduceReply(context *Context, m ProduceReply) {
	if s.identity == nil || m.Origin.Producer != s.identity.Producer || m.Origin.Epoch != s.identity.Epoch {
		return
	}
	l := &s.lanes[m.Partition]
	switch {
	case m.Status == StatusOK:
		s.acknowledge(context, l, m.Origin.Sequence)
		if !s.is("lazy") {
			s.produce(context, m.Partition, s.window())
		}
	case m.Status == StatusFenced && s.is("fenced-one-partition"):
		l.fence(context)
	case m.Status == StatusFenced:
		s.fenced = true
		for p := range s.lanes {
			s.lanes[p].fence(context)
		}
	case !s.is("lazy"):
		for _, r := range l.pending {
			if due := context.Now() + s.config.RetryPause; r.sequence == m.Origin.Sequence && due < r.due {
				r.due = due
			}
		}
	}
}

func (s *Server) acknowledge(context *Context, l *lane, sequence uint32) {
	var rest []*pending
	for i, r := range l.pending {
		stored := r.sequence == sequence
		switch {
		case s.is("eager"): // A broker stores no record before its predecessors.
			stored = r.sequence <= sequence
		case s.is("ok-pops-oldest"):
			stored = i == 0 && r.sent
		}
		if !stored {
			rest = append(rest, r)
			continue
		}
		context.Send(r.client, Published{Number: r.record.Number, Status: StatusOK})
		s.requests[request{r.client, r.record.Number}] = true
		if s.is("forgets-answered") {
			delete(s.requests, request{r.client, r.record.Number})
		}
	}
	l.pending = rest
}

func (l *lane) fence(context *Context) {
	for _, r := range l.pending {
		context.Send(r.client, Published{Number: r.record.Number, Status: StatusFenced})
	}
	l.pending, l.fenced = nil, true
}

// --- Stage 4: a broker ---

// A replica is this broker's copy of a partition.
type replica struct {
	PartitionState
	known     bool // whether the controller has told this life of it
	log       []Entry
	watermark uint64
	offsets   map[Origin]uint64
	latest    map[uint64]Origin // of each producer

	// A leader's.
	inherited   uint64 // the end of the log when the epoch began: all before may be committed
	followers   map[string]*follower
	waiters     []waiter
	proposal    []string // the ISR that the controller was asked for; nil if none
	proposalDue time.Duration
}

type follower struct {
	has        uint64
	caughtUpAt time.Duration
	fetchedAt  time.Duration
	endAtFetch uint64 // of the leader's log
}

type waiter struct {
	producer string
	origin   Origin
	offset   uint64
}

func (s *Server) replica(partition uint32) *replica {
	for uint32(len(s.replicas)) <= partition {
		r := &replica{followers: map[string]*follower{}}
		r.Partition, r.Leader = uint32(len(s.replicas)), nobody
		r.reindex()
		s.replicas = append(s.replicas, r)
	}
	return s.replicas[partition]
}

func (r *replica) end() uint64 { return uint64(len(r.log)) }

func (r *replica) add(entry Entry) {
	r.offsets[entry.Origin], r.latest[entry.Origin.Producer] = r.end(), entry.Origin
	r.log = append(r.log, entry)
}

func (r *replica) reindex() {
	r.offsets, r.latest = map[Origin]uint64{}, map[uint64]Origin{}
	for offset, entry := range r.log {
		r.offsets[entry.Origin], r.latest[entry.Origin.Producer] = uint64(offset), entry.Origin
	}
}

func (r *replica) answer(context *Context, w waiter, status Status) {
	context.Send(w.producer, ProduceReply{Partition: r.Partition, Origin: w.origin, Status: status, Offset: w.offset})
}

func (r *replica) dismiss(context *Context, status Status) {
	for _, w := range r.waiters {
		r.answer(context, w, status)
	}
	r.waiters = nil
}

func (s *Server) recover(record Value) {
	switch d := record.(type) {
	case Appended:
		s.replica(d.Partition).add(d.Entry)
	case Truncated:
		r := s.replica(d.Partition)
		r.log = r.log[:d.Offset]
		r.reindex()
	}
}

func (s *Server) write(context *Context, record Value) {
	context.Write(record)
	if s.is("serial") {
		context.Sync()
	}
}

func (s *Server) store(context *Context, r *replica, entry Entry) {
	s.write(context, Appended{Partition: r.Partition, Offset: r.end(), Entry: entry})
	r.add(entry)
}

func (s *Server) onPartitionStates(context *Context, m PartitionStates) {
	if m.Life != s.life {
		return
	}
	for _, state := range m.Partitions {
		r := s.replica(state.Partition)
		switch {
		case !r.known || state.Epoch > r.Epoch:
			s.beginEpoch(context, r, state)
		case state.Epoch == r.Epoch && s.is("heartbeat-ends-proposal"):
			r.proposal = nil
		}
	}
}

func (s *Server) beginEpoch(context *Context, r *replica, state PartitionState) {
	before := r.PartitionState
	r.PartitionState, r.known, r.proposal, r.inherited = state, true, nil, r.end()
	if r.Leader != context.Self() {
		if !s.is("waiters-survive-demotion") {
			r.dismiss(context, StatusNotLeader)
		}
		if s.knows(5) && !s.is("lazy") {
			r.follow(context)
		}
		return
	}
	for _, name := range context.Peers() {
		f := &follower{caughtUpAt: context.Now()}
		if old := r.followers[name]; old != nil {
			if before.Leader == r.Leader && contains(before.Isr, name) {
				f.caughtUpAt = old.caughtUpAt
			}
			if s.is("progress-survives-epoch") {
				f.has = old.has
			}
		}
		r.followers[name] = f
	}
	s.advance(context, r)
	if s.tooFew(r) {
		r.dismiss(context, StatusNotEnoughReplicas)
	}
}

// judge says whether the record of an origin is in the log or may be appended; if not, why.
func (s *Server) judge(r *replica, origin Origin) Status {
	latest, seen := r.latest[origin.Producer]
	_, stored := r.offsets[origin]
	switch {
	case stored && s.is("batches"):
		return StatusOK
	case seen && !stored && origin.Sequence != 0 && origin.Sequence != latest.Sequence+1 &&
		s.is("sequence-before-epoch"):
		return StatusOutOfOrder
	case seen && origin.Epoch < latest.Epoch:
		return StatusFenced
	case stored:
		return StatusOK
	case seen && origin.Epoch == latest.Epoch:
		if origin.Sequence == latest.Sequence+1 {
			return StatusOK
		}
	case origin.Sequence == 0 || seen && s.is("new-epoch-any-sequence"):
		return StatusOK
	}
	return StatusOutOfOrder
}

func (s *Server) onProduce(context *Context, from string, m Produce) {
	r := s.replica(m.Partition)
	w := waiter{producer: from, origin: m.Origin}
	if r.Leader != context.Self() {
		r.answer(context, w, StatusNotLeader)
		return
	}
	if status := s.judge(r, m.Origin); status != StatusOK {
		r.answer(context, w, status)
		return
	}
	offset, stored := r.offsets[m.Origin]
	if m.Acks == AcksAll && s.tooFew(r) && !(stored && offset < r.watermark) {
		r.answer(context, w, StatusNotEnoughReplicas)
		return
	}
	if !stored {
		r.noteCaughtUp(context)
		offset = r.end()
		s.store(context, r, Entry{Epoch: r.Epoch, Origin: m.Origin, Record: m.Record})
	} else if s.is("duplicate-latest-offset") {
		offset = r.offsets[r.latest[m.Origin.Producer]]
	}
	w.offset = offset
	if m.Acks != AcksAll {
		r.answer(context, w, StatusOK)
	} else if !contains(r.waiters, w) {
		r.waiters = append(r.waiters, w)
	}
	s.advance(context, r)
}

func (s *Server) onFetch(context *Context, from string, m Fetch) {
	r := s.replica(m.Partition)
	reply := FetchReply{Partition: m.Partition, Offset: m.Offset, Status: StatusNotLeader}
	if r.Leader == context.Self() {
		reply.Status, reply.HighWatermark = StatusOK, r.watermark
		if m.Offset > r.end() {
			reply.Status = StatusOutOfRange
		}
		for offset := m.Offset; offset < lower(r.watermark, m.Offset+uint64(m.RecordsMax)); offset++ {
			reply.Records = append(reply.Records, r.log[offset].Record)
		}
	}
	context.Send(from, reply)
}

// --- Stage 5: copies ---

func (s *Server) tooFew(r *replica) bool {
	count := len(r.Isr)
	if len(r.proposal) > count && s.is("joiner-fills-min-isr") {
		count = len(r.proposal)
	}
	return s.knows(5) && count < int(s.config.MinIsr)
}

// advance commits what all have who are or would be in sync, and tells those who wait for it.
func (s *Server) advance(context *Context, r *replica) {
	reach := r.end()
	for _, name := range context.Peers() {
		if s.knows(5) && (contains(r.Isr, name) || contains(r.proposal, name)) {
			reach = lower(reach, r.followers[name].has)
		}
	}
	if reach > r.watermark && !s.tooFew(r) {
		r.watermark = reach
	}
	var rest []waiter
	for _, w := range r.waiters {
		if w.offset < r.watermark {
			r.answer(context, w, StatusOK)
		} else {
			rest = append(rest, w)
		}
	}
	r.waiters = rest
}

func (s *Server) onFetchInterval(context *Context) {
	for _, r := range s.replicas {
		if r.Leader != context.Self() {
			r.follow(context)
		} else if s.knows(6) {
			s.reviewIsr(context, r)
		}
	}
	context.SetTimer(FetchInterval{}, s.config.FetchInterval)
}

func (r *replica) lastEpoch() uint32 {
	if len(r.log) == 0 {
		return 0
	}
	return r.log[len(r.log)-1].Epoch
}

// epochEnd finds the latest epoch in the log that is not after the given one, and where it ends.
func (r *replica) epochEnd(epoch uint32) EpochEnd {
	end := sort.Search(len(r.log), func(i int) bool { return r.log[i].Epoch > epoch })
	if end == 0 {
		return EpochEnd{}
	}
	return EpochEnd{Epoch: r.log[end-1].Epoch, Offset: uint64(end)}
}

func (r *replica) follow(context *Context) {
	if r.Leader != nobody {
		context.Send(r.Leader, ReplicaFetch{
			Partition: r.Partition, Epoch: r.Epoch, Offset: r.end(), LastEpoch: r.lastEpoch()})
	}
}

func (s *Server) onReplicaFetch(context *Context, from string, m ReplicaFetch) {
	r := s.replica(m.Partition)
	if !s.knows(5) || r.Leader != context.Self() || m.Epoch != r.Epoch {
		return
	}
	reply := ReplicaFetchReply{Partition: m.Partition, Epoch: m.Epoch, Offset: m.Offset, LastEpoch: m.LastEpoch}
	f := r.followers[from]
	if end := r.epochEnd(m.LastEpoch); m.Offset > 0 && (end.Epoch != m.LastEpoch || end.Offset < m.Offset) {
		reply.Diverging = &end
		if s.is("diverging-is-progress") {
			f.has = lower(m.Offset, r.end())
		}
	} else {
		reply.Entries = r.log[m.Offset:lower(r.end(), m.Offset+uint64(s.config.EntriesMax))]
		// Who has what was there when it last asked keeps up, even if it never sees the very end.
		if m.Offset >= f.endAtFetch && f.fetchedAt > f.caughtUpAt {
			f.caughtUpAt = f.fetchedAt
		}
		f.has, f.fetchedAt, f.endAtFetch = m.Offset, context.Now(), r.end()
		s.considerJoin(context, r, from)
	}
	s.advance(context, r)
	reply.HighWatermark = r.watermark
	context.Send(from, reply)
}

func (s *Server) onReplicaFetchReply(context *Context, from string, m ReplicaFetchReply) {
	r := s.replica(m.Partition)
	if from != r.Leader || m.Epoch != r.Epoch || m.Offset != r.end() || m.LastEpoch != r.lastEpoch() {
		return
	}
	if m.Diverging != nil {
		s.truncate(context, r, lower(m.Diverging.Offset, r.epochEnd(m.Diverging.Epoch).Offset))
	} else {
		for _, entry := range m.Entries {
			s.store(context, r, entry)
		}
		if mark := lower(m.HighWatermark, r.end()); mark > r.watermark {
			r.watermark = mark
		}
	}
	if r.end() != m.Offset && !s.is("lazy") {
		r.follow(context)
	}
}

func (s *Server) truncate(context *Context, r *replica, offset uint64) {
	if !s.is("truncation-not-written") {
		s.write(context, Truncated{Partition: r.Partition, Offset: offset})
	}
	r.log, r.watermark = r.log[:offset], lower(r.watermark, offset)
	if !s.is("producers-survive-truncation") {
		r.reindex()
	}
}

// --- Stage 6: who is in sync ---

func (r *replica) noteCaughtUp(context *Context) {
	for _, name := range context.Peers() {
		if f := r.followers[name]; f.has >= r.end() {
			f.caughtUpAt = context.Now()
		}
	}
}

func (s *Server) considerJoin(context *Context, r *replica, name string) {
	if !s.knows(6) || r.proposal != nil || contains(r.Isr, name) {
		return
	}
	needed := r.watermark
	if r.inherited > needed && !s.is("join-by-old-watermark") {
		needed = r.inherited
	}
	if r.followers[name].has >= needed {
		isr := append([]string{name}, r.Isr...)
		sort.Strings(isr)
		s.propose(context, r, isr)
	}
}

func (s *Server) reviewIsr(context *Context, r *replica) {
	r.noteCaughtUp(context)
	if r.proposal != nil {
		switch {
		case context.Now() < r.proposalDue || s.is("alter-once"):
		case s.is("proposal-expires"):
			r.proposal = nil
		default:
			s.propose(context, r, r.proposal)
		}
		return
	}
	var isr []string
	for _, name := range r.Isr {
		f := r.followers[name]
		keepsUp := f == nil || context.Now()-f.caughtUpAt < s.config.ReplicaLagMax
		if keepsUp || s.is("serial") && !s.isFirstLaggard(context, r, name) {
			isr = append(isr, name)
		}
	}
	if len(isr) < len(r.Isr) {
		s.propose(context, r, isr)
	}
}

func (s *Server) isFirstLaggard(context *Context, r *replica, name string) bool {
	for _, other := range r.Isr {
		if f := r.followers[other]; f != nil && context.Now()-f.caughtUpAt >= s.config.ReplicaLagMax {
			return other == name
		}
	}
	return false
}

// A proposal stands until the epoch ends: until then the controller may still grant it.
func (s *Server) propose(context *Context, r *replica, isr []string) {
	r.proposal, r.proposalDue = isr, context.Now()+s.config.RequestTimeout
	context.Send(s.config.Controller, AlterIsr{Partition: r.Partition, Epoch: r.Epoch, Isr: isr})
}

func contains[T comparable](list []T, wanted T) bool {
	for _, item := range list {
		if item == wanted {
			return true
		}
	}
	return false
}

func lower(a, b uint64) uint64 {
	if a < b {
		return a
	}
	return b
}

func main() {
	variant, stage := "plain", lastStage
	if len(os.Args) > 1 {
		variant = os.Args[1]
	}
	if number, err := strconv.Atoi(strings.TrimPrefix(variant, "stage-")); err == nil {
		stage = number
	}
	Run(func() Node { return &Server{variant: variant, stage: stage} })
}
