// A replica of a consistent or an available store. The first argument names a variant: "plain",
// "stage-N", or one of variants.txt.
package main

import (
	"os"
	"sort"
	"strconv"
	"strings"
	"time"
)

// A request is given six waits of 15% of answer_within; the rest is left for clocks and the way back.
const (
	waits       = 6
	waitPercent = 15
)

// An operation is a request to the consistent store that has not been answered.
type operation struct {
	request  Request
	storing  bool
	answered map[string]bool // in this phase
	votes    int
	copy     Copy // the latest that was heard of, then the one to store
	differ   bool
	waited   int
}

// A waiter is a request to the available store whose client has seen more than this replica.
type waiter struct {
	client  string
	request Request
}

type Replica struct {
	variant  string
	config   StoreConfig
	lastCall map[string]uint64 // by client
	dirty    bool              // records may be there that no sync has covered

	copies     map[string]Copy       // by key
	operations map[string]*operation // by client
	suspected  map[string]bool

	log     map[string][]Update // by origin, without gaps
	waiters []waiter
	sent    map[string]uint64 // by peer and origin
}

func (r *Replica) is(name string) bool { return r.variant == name }

func (r *Replica) knows(stage int) bool {
	if !strings.HasPrefix(r.variant, "stage-") {
		return true
	}
	reached, _ := strconv.Atoi(strings.TrimPrefix(r.variant, "stage-"))
	return stage <= reached
}

func (r *Replica) available() bool { return r.config.Mode == ModeAvailable && r.knows(4) }

// --- The three entries ---

func (r *Replica) OnStart(context *Context, disk []Value) {
	context.Config(&r.config)
	r.lastCall = map[string]uint64{}
	r.copies = map[string]Copy{}
	r.operations = map[string]*operation{}
	r.suspected = map[string]bool{}
	r.log = map[string][]Update{}
	r.sent = map[string]uint64{}
	for _, record := range disk {
		switch m := record.(type) {
		case Stored:
			if r.older(r.copies[m.Key].Stamp, m.Copy.Stamp) {
				r.copies[m.Key] = m.Copy
			}
		case Accepted:
			r.log[m.Update.Origin] = append(r.log[m.Update.Origin], m.Update)
		}
	}
	r.dirty = len(disk) > 0 && !r.is("no-sync-at-start")
	if !r.is("late-sync") {
		r.sync(context)
	}
	if r.available() {
		context.SetTimer(GossipInterval{}, r.config.GossipInterval)
	}
}

func (r *Replica) OnTimer(context *Context, timer Value) {
	switch t := timer.(type) {
	case RequestTimeout:
		r.onRequestTimeout(context, t.Client)
	case GossipInterval:
		if r.is("late-sync") {
			r.sync(context) // a digest names own updates, too
		}
		r.tellOthers(context, Digest{Seen: r.seen()})
		context.SetTimer(GossipInterval{}, r.config.GossipInterval)
	}
}

func (r *Replica) OnMessage(context *Context, from string, message Value) {
	delete(r.suspected, from)
	switch m := message.(type) {
	case Request:
		r.onRequest(context, from, m)
	case Query:
		r.sync(context)
		context.Send(from, QueryReply{Client: m.Client, Call: m.Call, Copy: r.copies[m.Key]})
	case QueryReply:
		r.onQueryReply(context, from, m)
	case Store:
		r.onStore(context, from, m)
	case StoreReply:
		r.onStoreReply(context, from, m)
	case Digest:
		r.onDigest(context, from, m)
	case Updates:
		r.onUpdates(context, m)
	}
}

func (r *Replica) onRequest(context *Context, client string, m Request) {
	if r.repeated(client, m.Call) {
		return
	}
	if r.available() {
		r.admit(context, client, m)
		return
	}
	r.lastCall[client] = m.Call
	op := &operation{request: m, answered: map[string]bool{}}
	r.operations[client] = op
	r.wait(context, client)
	r.ask(context, client, op)
	if r.keepsCopies(context) {
		r.sync(context)
		r.onQueryReply(context, context.Self(), QueryReply{Client: client, Call: m.Call, Copy: r.copies[m.Key]})
	}
}

func (r *Replica) repeated(client string, call uint64) bool {
	switch {
	case r.is("only-last-call-is-a-repeat"):
		return call == r.lastCall[client]
	case r.is("repeat-known-while-open") && !r.available():
		op := r.operations[client]
		return op != nil && call <= op.request.Call
	}
	return call <= r.lastCall[client]
}

func (r *Replica) write(context *Context, record Value) {
	context.Write(record)
	r.dirty = true
}

func (r *Replica) sync(context *Context) {
	if r.dirty {
		context.Sync()
		r.dirty = false
	}
}

// --- The consistent store ---

func (r *Replica) keepsCopies(context *Context) bool {
	for _, name := range r.config.Replicas {
		if name == context.Self() {
			return true
		}
	}
	return r.is("outsider-votes")
}

func (r *Replica) majority() int {
	if r.is("half-is-enough") {
		return (len(r.config.Replicas) + 1) / 2
	}
	return len(r.config.Replicas)/2 + 1
}

func clientNumber(name string) int {
	number, _ := strconv.Atoi(strings.TrimLeft(name, "cn-"))
	return number
}

func (r *Replica) older(a, b Stamp) bool {
	switch {
	case a.Counter != b.Counter || a.Counter == 0:
		return a.Counter < b.Counter
	case a.Client != b.Client && r.is("clients-as-text"):
		return a.Client < b.Client
	case a.Client != b.Client:
		return clientNumber(a.Client) < clientNumber(b.Client)
	}
	return a.Call < b.Call && !r.is("stamp-without-call")
}

// ask sends the question of the present phase to those who have not answered it.
func (r *Replica) ask(context *Context, client string, op *operation) {
	var question Value = Query{Client: client, Call: op.request.Call, Key: op.request.Key}
	if op.storing {
		question = Store{Client: client, Call: op.request.Call, Key: op.request.Key, Copy: op.copy}
	}
	for _, name := range r.config.Replicas {
		if name != context.Self() && !r.suspected[name] && (!op.answered[name] || r.is("wide-steps")) {
			context.Send(name, question)
		}
	}
}

func (r *Replica) wait(context *Context, client string) {
	if r.knows(2) {
		context.SetTimer(RequestTimeout{Client: client}, r.config.AnswerWithin*waitPercent/100)
	}
}

func (r *Replica) onQueryReply(context *Context, from string, m QueryReply) {
	op := r.operations[m.Client]
	if op == nil || m.Call != op.request.Call && !r.is("old-query-reply-counts") {
		return
	}
	if op.storing {
		if r.is("query-reply-counts-as-stored") {
			r.onStoreReply(context, from, StoreReply{Client: m.Client, Call: m.Call})
		}
		return
	}
	if op.answered[from] {
		return
	}
	newer := r.older(op.copy.Stamp, m.Copy.Stamp)
	differs := newer || r.older(m.Copy.Stamp, op.copy.Stamp)
	if r.is("agree-by-counter") {
		differs = m.Copy.Stamp.Counter != op.copy.Stamp.Counter
	}
	op.differ = op.differ || differs && op.votes > 0
	if newer {
		op.copy = m.Copy
	}
	op.answered[from] = true
	op.votes++
	if op.votes >= r.majority() {
		r.afterQuery(context, m.Client, op)
	}
}

func (r *Replica) afterQuery(context *Context, client string, op *operation) {
	switch {
	case op.request.Action != ActionGet:
		counter := op.copy.Stamp.Counter + 1
		if r.is("wide-steps") {
			counter += 9 + uint64(clientNumber(context.Self()))
		}
		op.copy = Copy{Stamp: Stamp{Counter: counter, Client: client, Call: op.request.Call}, Value: op.request.Value}
	case op.copy.Stamp.Counter == 0 || !op.differ && !r.is("always-write-back"):
		r.finish(context, client, op, OutcomeDone)
		return
	case r.is("repair-in-memory") && r.older(r.copies[op.request.Key].Stamp, op.copy.Stamp):
		r.copies[op.request.Key] = op.copy
	}
	op.storing, op.answered, op.votes = true, map[string]bool{}, 0
	if r.is("time-limit-per-phase") {
		op.waited = 0
		r.wait(context, client)
	}
	r.ask(context, client, op)
	if r.keepsCopies(context) {
		r.keep(context, op.request.Key, op.copy)
		if !r.is("own-copy-unsynced") {
			r.sync(context)
		}
		r.onStoreReply(context, context.Self(), StoreReply{Client: client, Call: op.request.Call})
	}
	if r.is("repair-in-background") && op.request.Action == ActionGet && r.operations[client] == op {
		r.finish(context, client, op, OutcomeDone)
	}
}

func (r *Replica) keep(context *Context, key string, offered Copy) {
	if !r.older(r.copies[key].Stamp, offered.Stamp) {
		return
	}
	r.copies[key] = offered
	if r.knows(3) {
		r.write(context, Stored{Key: key, Copy: offered})
	}
}

func (r *Replica) onStore(context *Context, from string, m Store) {
	if r.is("older-store-unanswered") && r.older(m.Copy.Stamp, r.copies[m.Key].Stamp) {
		return
	}
	r.keep(context, m.Key, m.Copy)
	r.sync(context)
	context.Send(from, StoreReply{Client: m.Client, Call: m.Call})
}

func (r *Replica) onStoreReply(context *Context, from string, m StoreReply) {
	op := r.operations[m.Client]
	if op == nil || !op.storing || m.Call != op.request.Call && !r.is("old-store-reply-counts") {
		return
	}
	if op.answered[from] && !r.is("store-reply-counts-twice") {
		return
	}
	op.answered[from] = true
	op.votes++
	if op.votes >= r.majority() {
		r.finish(context, m.Client, op, OutcomeDone)
	}
}

func (r *Replica) onRequestTimeout(context *Context, client string) {
	op := r.operations[client]
	if op == nil {
		return
	}
	if op.waited++; op.waited < waits {
		r.ask(context, client, op)
		r.wait(context, client)
		return
	}
	if r.is("silent-peers-dropped") {
		for _, name := range r.config.Replicas {
			r.suspected[name] = !op.answered[name]
		}
	}
	outcome := OutcomeUnavailable
	if op.storing && (op.request.Action != ActionGet || r.is("read-ends-unknown")) {
		outcome = OutcomeUnknown
	}
	if r.is("unconfirmed-is-unavailable") && (op.votes == 0 || op.votes == 1 && op.answered[context.Self()]) {
		outcome = OutcomeUnavailable
	}
	if r.is("refused-goes-on") && !op.storing {
		context.Send(client, Reply{Call: op.request.Call, Outcome: outcome})
		return
	}
	r.finish(context, client, op, outcome)
}

func (r *Replica) finish(context *Context, client string, op *operation, outcome Outcome) {
	delete(r.operations, client)
	context.CancelTimer(RequestTimeout{Client: client})
	if r.is("refused-goes-on") && op.waited >= waits && outcome == OutcomeDone {
		return // the client has had its answer
	}
	reply := Reply{Call: op.request.Call, Outcome: outcome}
	if outcome == OutcomeDone && op.request.Action == ActionGet && op.copy.Stamp.Counter > 0 {
		reply.Values = []int64{op.copy.Value}
	}
	context.Send(client, reply)
}

// --- The available store ---

func (r *Replica) origins() []string {
	names := []string{}
	for name := range r.log {
		names = append(names, name)
	}
	sort.Strings(names)
	return names
}

func (r *Replica) seen() []Known {
	seen := []Known{}
	for _, origin := range r.origins() {
		seen = append(seen, Known{Origin: origin, Updates: uint64(len(r.log[origin]))})
	}
	return seen
}

func countOf(seen []Known, origin string) uint64 {
	for _, known := range seen {
		if known.Origin == origin {
			return known.Updates
		}
	}
	return 0
}

func total(seen []Known) (sum uint64) {
	for _, known := range seen {
		sum += known.Updates
	}
	return sum
}

func (r *Replica) has(seen []Known) bool {
	for _, known := range seen {
		if uint64(len(r.log[known.Origin])) < known.Updates {
			return false
		}
	}
	return true
}

func (r *Replica) tellOthers(context *Context, message Value) {
	for _, name := range r.config.Replicas {
		if name != context.Self() {
			context.Send(name, message)
		}
	}
}

func (r *Replica) ready(m Request) bool {
	switch {
	case !r.knows(6), r.is("only-reads-wait") && m.Action != ActionGet:
		return true
	case r.is("after-by-total"):
		return total(r.seen()) >= total(m.After)
	}
	return r.has(m.After)
}

func (r *Replica) admit(context *Context, client string, m Request) {
	if r.ready(m) {
		r.lastCall[client] = m.Call
		r.serve(context, client, m)
		return
	}
	if !r.is("waiting-repeat-kept-twice") {
		r.lastCall[client] = m.Call
	}
	if r.is("one-waiter") {
		r.waiters = nil
	}
	r.waiters = append(r.waiters, waiter{client, m})
	if r.is("eager-push") {
		r.tellOthers(context, Digest{Seen: r.seen()})
	}
}

func (r *Replica) serve(context *Context, client string, m Request) {
	reply := Reply{Call: m.Call, Outcome: OutcomeDone}
	var news []Update
	switch {
	case m.Action == ActionGet:
		reply.Values = r.values(m.Key)
	case r.is("present-item-not-added") && m.Action == ActionAdd && contains(r.values(m.Key), m.Value):
	default:
		news = []Update{{
			Origin: context.Self(), Number: uint64(len(r.log[context.Self()])) + 1,
			Action: m.Action, Key: m.Key, Value: m.Value,
			Seen: r.seen(), Date: time.Duration(context.WallClock().UnixNano()),
		}}
		r.accept(context, news[0])
	}
	if m.Action != ActionGet || !r.is("heard-updates-unsynced") {
		r.sync(context)
	}
	if r.knows(6) {
		reply.Seen = r.seen()
	}
	context.Send(client, reply)
	if r.is("eager-push") && news != nil {
		r.tellOthers(context, Updates{Updates: news})
	}
}

func (r *Replica) accept(context *Context, u Update) {
	r.log[u.Origin] = append(r.log[u.Origin], u)
	if r.knows(5) {
		r.write(context, Accepted{Update: u})
	}
}

func (r *Replica) onDigest(context *Context, from string, m Digest) {
	var missing []Update
	for _, origin := range r.origins() {
		known, have := countOf(m.Seen, origin), uint64(len(r.log[origin]))
		if r.is("updates-sent-once") {
			pair := from + " " + origin
			if r.sent[pair] > known {
				known = r.sent[pair]
			}
			r.sent[pair] = have
		}
		if known < have {
			missing = append(missing, r.log[origin][known:]...)
		}
	}
	if len(missing) == 0 {
		return
	}
	if r.is("late-sync") {
		r.sync(context) // own updates that came back from the disk may be among them
	}
	context.Send(from, Updates{Updates: missing})
}

func (r *Replica) onUpdates(context *Context, m Updates) {
	// An update is taken only after all that it knew; what is left over comes again with a later digest.
	for progress := true; progress; {
		progress = false
		for _, u := range m.Updates {
			if u.Number == uint64(len(r.log[u.Origin]))+1 && r.has(u.Seen) {
				r.accept(context, u)
				progress = true
			}
		}
	}
	if !r.is("late-sync") && !r.is("heard-updates-unsynced") {
		r.sync(context)
	}
	waiters := r.waiters
	r.waiters = nil
	for _, w := range waiters {
		if !r.ready(w.request) {
			r.waiters = append(r.waiters, w)
			continue
		}
		if r.lastCall[w.client] < w.request.Call {
			r.lastCall[w.client] = w.request.Call
		}
		r.serve(context, w.client, w.request)
	}
}

// values works out what a key holds.
func (r *Replica) values(key string) []int64 {
	var updates []Update
	for _, origin := range r.origins() {
		for _, u := range r.log[origin] {
			if u.Key == key {
				updates = append(updates, u)
			}
		}
	}
	if len(updates) == 0 {
		return nil
	}
	if !r.knows(5) {
		return []int64{updates[len(updates)-1].Value} // any choice that all replicas share
	}
	var values []int64
	var sum int64
	for _, u := range updates {
		sum += u.Value
		if u.Action != ActionRemove && !r.undone(u, updates) && !contains(values, u.Value) {
			values = append(values, u.Value)
		}
	}
	if updates[0].Action == ActionIncrement {
		return []int64{sum}
	}
	sort.Slice(values, func(i, j int) bool { return (values[i] < values[j]) != r.is("wide-steps") })
	return values
}

func (r *Replica) undone(u Update, updates []Update) bool {
	for _, other := range updates {
		knew := countOf(other.Seen, u.Origin) >= u.Number
		switch {
		case u.Action == ActionPut && other.Action == ActionPut:
			if knew || r.is("longer-history-wins") && total(other.Seen) > total(u.Seen) {
				return true
			}
		case u.Action == ActionAdd && other.Action == ActionRemove && other.Value == u.Value:
			if r.is("removal-by-date") {
				knew = other.Date > u.Date
			}
			if knew {
				return true
			}
		}
	}
	return false
}

func contains(values []int64, value int64) bool {
	for _, one := range values {
		if one == value {
			return true
		}
	}
	return false
}

func main() {
	variant := "plain"
	if len(os.Args) > 1 {
		variant = os.Args[1]
	}
	Run(func() Node { return &Replica{variant: variant} })
}
