// A replica of the store. Consistent: majorities of stamped copies (Attiya, Bar-Noy and Dolev,
// 1995), and every read writes back what it returns. Available: a set of updates that replicas
// exchange.
//
// Invariants:
//  1. What a message says of this replica is on its disk before the message leaves.
//  2. A copy is only replaced by a newer one.
//  3. Of each origin the first so many updates are known, without gaps.
package main

import (
	"sort"
	"strconv"
	"strings"
	"time"
)

// One request of a client, in its first round or its second.
type Work struct {
	request   Request
	heard     map[string]bool // who has answered in this round
	latest    Copy            // of those; in the second round what is to be stored
	isStoring bool
}

type Replica struct {
	config StoreConfig

	// On disk.
	copies  map[string]Copy     // by key
	updates map[string][]Update // by origin

	// In memory.
	calls   map[string]uint64  // the last one of each client
	works   map[string]*Work   // by client
	patient map[string]Request // clients that wait for what they have seen elsewhere
}

// --- Start, timers, messages ---

func (r *Replica) OnStart(context *Context, disk []Value) {
	context.Config(&r.config)
	r.copies = map[string]Copy{}
	r.updates = map[string][]Update{}
	r.calls = map[string]uint64{}
	r.works = map[string]*Work{}
	r.patient = map[string]Request{}
	for _, record := range disk {
		r.recover(record)
	}
	if len(disk) > 0 {
		context.Sync() // a crash may have left records that no sync has covered
	}
	if r.config.Mode == ModeAvailable {
		context.SetTimer(GossipInterval{}, r.config.GossipInterval)
	}
}

func (r *Replica) recover(record Value) {
	switch one := record.(type) {
	case Stored:
		r.copies[one.Key] = one.Copy
	case Accepted:
		r.take(one.Update)
	}
}

func (r *Replica) OnTimer(context *Context, timer Value) {
	switch t := timer.(type) {
	case RequestTimeout:
		r.onRequestTimeout(context, t)
	case GossipInterval:
		r.onGossipInterval(context, t)
	}
}

func (r *Replica) OnMessage(context *Context, from string, message Value) {
	switch m := message.(type) {
	case Request:
		r.onRequest(context, from, m)
	case Query:
		r.onQuery(context, from, m)
	case QueryReply:
		r.onQueryReply(context, from, m)
	case Store:
		r.onStore(context, from, m)
	case StoreReply:
		r.onStoreReply(context, from, m)
	case Digest:
		r.onDigest(context, from, m)
	case Updates:
		r.onUpdates(context, from, m)
	}
}

func (r *Replica) onRequest(context *Context, from string, m Request) {
	if m.Call <= r.calls[from] {
		return // it came twice
	}
	r.calls[from] = m.Call
	if r.config.Mode == ModeAvailable {
		r.patient[from] = m
		r.answerPatient(context)
		return
	}
	r.works[from] = &Work{request: m, heard: map[string]bool{}}
	context.SetTimer(RequestTimeout{Client: from}, r.config.AnswerWithin)
	r.askAll(context, Query{Client: from, Call: m.Call, Key: m.Key})
}

// --- A consistent store ---

// Itself last: its own answer comes at once, and may end the round.
func (r *Replica) askAll(context *Context, message Value) {
	isOneOfThem := false
	for _, replica := range r.config.Replicas {
		if replica == context.Self() {
			isOneOfThem = true
		} else {
			context.Send(replica, message)
		}
	}
	if isOneOfThem {
		r.tell(context, context.Self(), message)
	}
}

func (r *Replica) tell(context *Context, receiver string, message Value) {
	if receiver == context.Self() {
		r.OnMessage(context, receiver, message)
	} else {
		context.Send(receiver, message)
	}
}

func (r *Replica) onQuery(context *Context, from string, m Query) {
	r.tell(context, from, QueryReply{Client: m.Client, Call: m.Call, Copy: r.copies[m.Key]})
}

func (r *Replica) onStore(context *Context, from string, m Store) {
	if isOlder(r.copies[m.Key].Stamp, m.Copy.Stamp) {
		r.copies[m.Key] = m.Copy
		context.Write(Stored{Key: m.Key, Copy: m.Copy})
		context.Sync()
	}
	r.tell(context, from, StoreReply{Client: m.Client, Call: m.Call})
}

func (r *Replica) onQueryReply(context *Context, from string, m QueryReply) {
	work := r.workOf(m.Client, m.Call)
	if work == nil || work.isStoring {
		return
	}
	work.heard[from] = true
	if isOlder(work.latest.Stamp, m.Copy.Stamp) {
		work.latest = m.Copy
	}
	if !r.hasMajority(work) {
		return
	}
	if work.request.Action != ActionGet {
		stamp := Stamp{Counter: work.latest.Stamp.Counter + 1, Client: m.Client, Call: m.Call}
		work.latest = Copy{Stamp: stamp, Value: work.request.Value}
	} else if work.latest.Stamp.Counter == 0 {
		r.finish(context, m.Client, OutcomeDone) // never written: nothing to write back
		return
	}
	work.isStoring = true
	work.heard = map[string]bool{}
	store := Store{Client: m.Client, Call: m.Call, Key: work.request.Key, Copy: work.latest}
	r.askAll(context, store)
}

func (r *Replica) onStoreReply(context *Context, from string, m StoreReply) {
	work := r.workOf(m.Client, m.Call)
	if work == nil || !work.isStoring {
		return
	}
	work.heard[from] = true
	if r.hasMajority(work) {
		r.finish(context, m.Client, OutcomeDone)
	}
}

// A new value that has been sent out may yet be read, so its write cannot be called unavailable.
func (r *Replica) onRequestTimeout(context *Context, t RequestTimeout) {
	work := r.works[t.Client]
	outcome := OutcomeUnavailable
	if work.isStoring && work.request.Action != ActionGet {
		outcome = OutcomeUnknown
	}
	r.finish(context, t.Client, outcome)
}

func (r *Replica) finish(context *Context, client string, outcome Outcome) {
	work := r.works[client]
	delete(r.works, client)
	context.CancelTimer(RequestTimeout{Client: client})
	reply := Reply{Call: work.request.Call, Outcome: outcome}
	hasValue := work.request.Action == ActionGet && work.latest.Stamp.Counter > 0
	if hasValue && outcome == OutcomeDone {
		reply.Values = []int64{work.latest.Value}
	}
	context.Send(client, reply)
}

// Nil if that request is over: answers to an older one do not count.
func (r *Replica) workOf(client string, call uint64) *Work {
	work := r.works[client]
	if work == nil || work.request.Call != call {
		return nil
	}
	return work
}

func (r *Replica) hasMajority(work *Work) bool {
	return 2*len(work.heard) > len(r.config.Replicas)
}

// Stamps in their order; c2 comes before c10.
func isOlder(one, other Stamp) bool {
	if one.Counter != other.Counter {
		return one.Counter < other.Counter
	}
	if left, right := numberOf(one.Client), numberOf(other.Client); left != right {
		return left < right
	}
	return one.Call < other.Call
}

func numberOf(client string) int {
	number, err := strconv.Atoi(strings.TrimPrefix(client, "c"))
	if err != nil {
		return 0 // nobody: the key was never written
	}
	return number
}

// --- An available store ---

func (r *Replica) seen() []Known {
	var clock []Known
	for _, origin := range sortedKeys(r.updates) {
		clock = append(clock, Known{Origin: origin, Updates: r.countOf(origin)})
	}
	return clock
}

func (r *Replica) countOf(origin string) uint64 { return uint64(len(r.updates[origin])) }

func countIn(clock []Known, origin string) uint64 {
	for _, known := range clock {
		if known.Origin == origin {
			return known.Updates
		}
	}
	return 0
}

// Only the next one of its origin: a count cannot tell of gaps.
func (r *Replica) take(update Update) bool {
	if update.Number != r.countOf(update.Origin)+1 {
		return false
	}
	r.updates[update.Origin] = append(r.updates[update.Origin], update)
	return true
}

func (r *Replica) answerPatient(context *Context) {
	for _, client := range sortedKeys(r.patient) {
		request := r.patient[client]
		if !r.knowsAll(request.After) {
			continue
		}
		delete(r.patient, client)
		reply := Reply{Call: request.Call, Outcome: OutcomeDone}
		if request.Action == ActionGet {
			reply.Values = r.valuesOf(request.Key)
		} else {
			r.accept(context, request)
		}
		reply.Seen = r.seen()
		context.Send(client, reply)
	}
}

func (r *Replica) knowsAll(clock []Known) bool {
	for _, known := range clock {
		if r.countOf(known.Origin) < known.Updates {
			return false
		}
	}
	return true
}

func (r *Replica) accept(context *Context, request Request) {
	update := Update{
		Origin: context.Self(),
		Number: r.countOf(context.Self()) + 1,
		Action: request.Action,
		Key:    request.Key,
		Value:  request.Value,
		Seen:   r.seen(),
		Date:   time.Duration(context.WallClock().UnixNano()),
	}
	context.Write(Accepted{Update: update})
	context.Sync()
	r.take(update)
}

func (r *Replica) valuesOf(key string) []int64 {
	all := r.updatesOf(key)
	if len(all) > 0 && all[0].Action == ActionIncrement { // then all are: clients do not mix
		return []int64{sumOf(all)}
	}
	values := map[int64]bool{}
	for _, one := range all {
		if one.Action != ActionRemove && !isGone(one, all) {
			values[one.Value] = true
		}
	}
	return sortedKeys(values)
}

func (r *Replica) updatesOf(key string) []Update {
	var all []Update
	for _, origin := range sortedKeys(r.updates) {
		for _, one := range r.updates[origin] {
			if one.Key == key {
				all = append(all, one)
			}
		}
	}
	return all
}

func sumOf(increments []Update) int64 {
	var sum int64
	for _, one := range increments {
		sum += one.Value
	}
	return sum
}

// Only an update that knew of it can undo it: two that did not know of each other both stay.
func isGone(one Update, all []Update) bool {
	for _, other := range all {
		knewIt := countIn(other.Seen, one.Origin) >= one.Number
		removesIt := other.Action == ActionRemove && other.Value == one.Value
		if knewIt && (other.Action == ActionPut || removesIt) {
			return true
		}
	}
	return false
}

func (r *Replica) onGossipInterval(context *Context, t GossipInterval) {
	digest := Digest{Seen: r.seen()}
	for _, replica := range context.Peers() {
		context.Send(replica, digest)
	}
	context.SetTimer(t, r.config.GossipInterval)
}

// Also what it has heard from others: the origin may be down.
func (r *Replica) onDigest(context *Context, from string, m Digest) {
	var lacking []Update
	for _, origin := range sortedKeys(r.updates) {
		if count := countIn(m.Seen, origin); count < r.countOf(origin) {
			lacking = append(lacking, r.updates[origin][count:]...)
		}
	}
	if len(lacking) > 0 {
		context.Send(from, Updates{Updates: lacking})
	}
}

func (r *Replica) onUpdates(context *Context, from string, m Updates) {
	hasNews := false
	for _, update := range m.Updates {
		if r.take(update) {
			context.Write(Accepted{Update: update})
			hasNews = true
		}
	}
	if hasNews {
		context.Sync()
		r.answerPatient(context)
	}
}

// Go walks a map in a random order, and a run must be repeatable.
func sortedKeys[Key string | int64, Element any](elements map[Key]Element) []Key {
	keys := make([]Key, 0, len(elements))
	for key := range elements {
		keys = append(keys, key)
	}
	sort.Slice(keys, func(i, j int) bool { return keys[i] < keys[j] })
	return keys
}

func main() {
	Run(func() Node { return &Replica{} })
}
