// A client of a lock on etcd: one lease and one key for each round, in a queue by create revision.
// The first argument names a variant: "plain", "stage-N", or one of variants.txt.
package main

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

type (
	Revision = int64
	LeaseID  = int64
	Call     = uint64
)

type phase int

const (
	idle phase = iota
	granting
	joining
	looking
	waiting
	reading // from here on the client owns the lock
	working
	writing
)

const (
	watchAgainAfter = time.Second           // a failover ends a watch and tells nobody
	pollAfter       = 30 * time.Millisecond // for stage 1, which has no watches
)

// A request is repeated until it is dropped.
type request struct {
	call    Call
	to      string
	message Value
	due     time.Duration
}

// A release outlives its round: it goes on until the store has answered.
type release struct {
	call  Call
	lease LeaseID
	token Revision // not 0 if Released is still to be emitted
}

type Client struct {
	variant    string
	config     LockConfig
	phase      phase
	roundsDone uint32
	lastCall   Call
	current    Call // the call or watch that the phase waits for
	open       []request
	releases   []release

	// The session.
	lease    LeaseID
	ttl      time.Duration
	deadline time.Duration
	askedAt  time.Duration          // when the latest grant or renewal was first sent
	renewals map[Call]time.Duration // when each unanswered one was sent

	// The queue.
	key         string
	place       Revision
	watch       WatchCreateRequest
	lookedTwice bool

	// As the owner.
	token          Revision
	incrementsDone uint32
	counter        int64
}

func (c *Client) is(name string) bool { return c.variant == name }

func (c *Client) knows(stage int) bool {
	if !strings.HasPrefix(c.variant, "stage-") {
		return true
	}
	reached, _ := strconv.Atoi(strings.TrimPrefix(c.variant, "stage-"))
	return stage <= reached
}

func (c *Client) owns() bool { return c.phase >= reading }

// --- The three entries ---

func (c *Client) OnStart(context *Context, disk []Value) {
	context.Config(&c.config)
	if !c.is("calls-from-one") {
		c.lastCall = Call(context.Now()) // an earlier life made fewer calls than nanoseconds passed
	}
	c.nextRound(context, c.config.FirstAfter)
}

func (c *Client) OnTimer(context *Context, timer Value) {
	c.afterPause(context)
	switch timer.(type) {
	case NextRound:
		c.onNextRound(context)
	case WorkDone:
		c.onWorkDone(context)
	case RenewalInterval:
		c.onRenewalInterval(context)
	case HoldLimit:
		if c.owns() {
			c.giveBack(context, !c.is("hung-round-repeated"))
		}
	case RequestTimeout:
		c.onRequestTimeout(context)
	case SessionDeadline:
		c.onSessionDeadline(context)
	}
}

func (c *Client) OnMessage(context *Context, from string, message Value) {
	c.afterPause(context)
	switch m := message.(type) {
	case LeaseGrantResponse:
		if c.phase == granting && c.answers(context, m.Call) {
			c.onGranted(context, m)
		}
	case TxnResponse:
		if c.phase == joining && c.answers(context, m.Call) {
			c.onJoined(context, m)
		}
	case RangeResponse:
		if c.phase == looking && c.answers(context, m.Call) {
			c.onQueue(context, m.Kvs, m.Revision)
		}
	case WatchResponse:
		if c.phase == waiting && m.WatchID == c.current {
			c.onWatchResponse(context, m)
		}
	case ResourceReply:
		if c.is("any-reply-of-resource") {
			m.Call = c.current
		}
		if (c.phase == reading || c.phase == writing) && c.answers(context, m.Call) {
			c.onResourceReply(context, m)
		}
	case LeaseKeepAliveResponse:
		c.onRenewed(context, m)
	case LeaseRevokeResponse:
		c.onReleased(context, m.Call, true)
	case DeleteRangeResponse:
		c.onReleased(context, m.Call, false)
	}
}

// --- Calls and their repetition ---

func (c *Client) newCall() Call {
	c.lastCall++
	return c.lastCall
}

// begin enters a phase, and gives up the call of the one before.
func (c *Client) begin(context *Context, next phase) Call {
	if c.phase == waiting && c.knows(2) {
		context.Send(c.config.Store, WatchCancelRequest{WatchID: c.current})
	}
	if !(c.is("retry-outlives-ownership") && c.owns() && next == idle) {
		c.drop(context, c.current)
	}
	c.phase, c.current = next, c.newCall()
	return c.current
}

func (c *Client) send(context *Context, call Call, to string, message Value) {
	context.Send(to, message)
	c.repeat(context, call, to, message, c.config.RequestTimeout)
}

func (c *Client) repeat(context *Context, call Call, to string, message Value, after time.Duration) {
	if c.knows(4) {
		c.drop(context, call)
		c.open = append(c.open, request{call, to, message, context.Now() + after})
		c.setRequestTimeout(context)
	}
}

func (c *Client) drop(context *Context, call Call) {
	for i, r := range c.open {
		if r.call == call {
			c.open = append(c.open[:i:i], c.open[i+1:]...)
			c.setRequestTimeout(context)
			return
		}
	}
}

func (c *Client) answers(context *Context, call Call) bool {
	if call == c.current {
		c.drop(context, call)
	}
	return call == c.current
}

func (c *Client) firstDue() request {
	first := c.open[0]
	for _, r := range c.open {
		if r.due < first.due {
			first = r
		}
	}
	return first
}

func (c *Client) setRequestTimeout(context *Context) {
	if len(c.open) == 0 {
		context.CancelTimer(RequestTimeout{})
		return
	}
	context.SetTimer(RequestTimeout{}, atLeastZero(c.firstDue().due-context.Now()))
}

func atLeastZero(d time.Duration) time.Duration {
	if d < 0 {
		return 0
	}
	return d
}

func (c *Client) onRequestTimeout(context *Context) {
	if len(c.open) == 0 {
		return
	}
	r := c.firstDue()
	current := r.call == c.current
	switch {
	case current && c.phase == waiting && c.is("patient-waiter"):
		c.look(context)
	case current && c.phase == joining && c.is("new-key-on-retry"):
		c.key = fmt.Sprintf("%s/%d-%d", c.config.Lock, c.lease, c.lastCall)
		c.join(context)
	case current && c.phase == writing && c.is("increment-redone-on-timeout"):
		c.read(context)
	case !current && r.to == c.config.Resource:
		context.Send(r.to, r.message)
		c.drop(context, r.call)
	default:
		c.send(context, r.call, r.to, r.message)
	}
}

// --- Rounds ---

func (c *Client) nextRound(context *Context, after time.Duration) {
	if c.roundsDone < c.config.Rounds {
		context.SetTimer(NextRound{}, after)
	}
}

func (c *Client) onNextRound(context *Context) {
	if c.phase == waiting { // the poll of stage 1
		c.join(context)
		return
	}
	if c.is("new-round-drops-release") {
		c.open, c.releases = nil, nil
	}
	context.Emit(Requested{})
	c.grant(context)
}

func (c *Client) giveBack(context *Context, done bool) {
	var late Revision
	if c.is("released-after-answer") {
		late = c.token
	} else {
		context.Emit(Released{Token: c.token})
	}
	if done {
		c.roundsDone++
	}
	c.incrementsDone = 0
	c.endSession(context, late)
}

func (c *Client) lose(context *Context) {
	if c.owns() {
		context.Emit(Lost{Token: c.token})
	}
	if c.is("lost-round-counts") && c.owns() {
		c.roundsDone++
	}
	if !c.is("increments-survive-loss") {
		c.incrementsDone = 0
	}
	c.endSession(context, 0)
}

func (c *Client) endSession(context *Context, late Revision) {
	owned := c.owns()
	c.begin(context, idle)
	for _, timer := range []Value{RenewalInterval{}, SessionDeadline{}, HoldLimit{}, WorkDone{}} {
		context.CancelTimer(timer)
	}
	if owned && c.is("delete-then-revoke") {
		call := c.newCall()
		c.releases = append(c.releases, release{call: call, lease: c.lease})
		c.send(context, call, c.config.Store, DeleteRangeRequest{Call: call, Key: c.key})
	} else {
		c.revoke(context, c.lease, late)
	}
	c.lease, c.renewals = 0, nil
	if !c.is("one-thing-at-a-time") && late == 0 {
		c.nextRound(context, c.config.PauseBetween)
	}
}

func (c *Client) revoke(context *Context, lease LeaseID, late Revision) {
	call := c.newCall()
	c.releases = append(c.releases, release{call, lease, late})
	c.send(context, call, c.config.Store, LeaseRevokeRequest{Call: call, ID: lease})
}

func (c *Client) onReleased(context *Context, call Call, revoked bool) {
	for i, r := range c.releases {
		if r.call != call {
			continue
		}
		c.releases = append(c.releases[:i:i], c.releases[i+1:]...)
		c.drop(context, call)
		if !revoked {
			c.revoke(context, r.lease, 0) // a late double of the transaction could put the key again
		}
		if r.token != 0 {
			context.Emit(Released{Token: r.token})
		}
		if c.is("one-thing-at-a-time") || r.token != 0 {
			c.nextRound(context, c.config.PauseBetween)
		}
		return
	}
}

// --- The session ---

func (c *Client) clock(context *Context) time.Duration {
	if c.is("deadline-on-wall-clock") {
		return time.Duration(context.WallClock().UnixNano())
	}
	return context.Now()
}

// certain is how long a lease lives at least, on a clock that is slow while the store's is fast.
func (c *Client) certain() time.Duration {
	percent := time.Duration(c.config.ClockErrorPercent)
	if c.is("one-clock-errs") {
		return c.ttl * (100 - percent) / 100
	}
	return c.ttl*(100-percent)/(100+percent) - time.Microsecond
}

func (c *Client) expired(context *Context) bool {
	return c.knows(5) && c.clock(context) >= c.deadline
}

func (c *Client) mindsDeadline() bool {
	return c.lease != 0 && (c.owns() || !c.is("patient-waiter"))
}

// afterPause comes before each event, since a pause may have kept the deadline's timer from its turn.
func (c *Client) afterPause(context *Context) {
	if c.mindsDeadline() && c.expired(context) && !c.is("deadline-by-timer-alone") {
		c.lose(context)
	}
}

func (c *Client) onSessionDeadline(context *Context) {
	switch {
	case !c.mindsDeadline():
	case c.is("deadline-on-wall-clock") && !c.expired(context):
		c.setDeadline(context, c.deadline)
	default:
		c.lose(context)
	}
}

func (c *Client) setDeadline(context *Context, deadline time.Duration) {
	c.deadline = deadline
	if c.knows(5) {
		context.SetTimer(SessionDeadline{}, atLeastZero(deadline-c.clock(context)))
	}
}

// confirm takes note that the store has counted the TTL anew, no earlier than since.
func (c *Client) confirm(context *Context, since time.Duration) {
	c.setDeadline(context, since+c.certain())
	if c.knows(2) {
		context.SetTimer(RenewalInterval{}, atLeastZero(since+c.renewEvery()-c.clock(context)))
	}
}

func (c *Client) renewEvery() time.Duration {
	if c.is("second-look") {
		return c.ttl / 6
	}
	return c.ttl * 3 / 10
}

func (c *Client) grant(context *Context) {
	call := c.begin(context, granting)
	c.askedAt = c.clock(context)
	c.send(context, call, c.config.Store, LeaseGrantRequest{Call: call, TTL: c.config.TTL})
}

func (c *Client) onGranted(context *Context, m LeaseGrantResponse) {
	c.ttl = time.Duration(m.TTL) * time.Second
	if c.knows(5) && c.clock(context) >= c.askedAt+c.certain() {
		c.grant(context) // nothing is certain of this lease, and it has no key
		return
	}
	c.lease, c.renewals, c.place, c.lookedTwice = m.ID, map[Call]time.Duration{}, 0, false
	c.confirm(context, c.askedAt)
	switch {
	case !c.knows(3):
		c.key = c.config.Lock + "/owner"
	case c.is("key-named-after-node"):
		c.key = c.config.Lock + "/" + context.Self()
	default:
		c.key = fmt.Sprintf("%s/%d", c.config.Lock, c.lease)
	}
	c.join(context)
}

func (c *Client) onRenewalInterval(context *Context) {
	if c.lease == 0 {
		return
	}
	if c.is("three-misses-end-session") && len(c.renewals) >= 3 {
		c.lose(context)
		return
	}
	// Each try is a call of its own, so that its answer says from when the TTL counts.
	call := c.newCall()
	c.askedAt = c.clock(context)
	c.renewals[call] = c.askedAt
	context.Send(c.config.Store, LeaseKeepAliveRequest{Call: call, ID: c.lease})
	next := c.renewEvery()
	if c.knows(4) && c.config.RequestTimeout < next {
		next = c.config.RequestTimeout
	}
	if !c.is("renewal-waits-for-answer") {
		context.SetTimer(RenewalInterval{}, next)
	}
}

func (c *Client) onRenewed(context *Context, m LeaseKeepAliveResponse) {
	since, asked := c.renewals[m.Call]
	if m.TTL == 0 && c.lease != 0 && (asked || c.is("old-lease-ends-new-session")) {
		c.lose(context)
		return
	}
	if !asked {
		return
	}
	for call := range c.renewals {
		if call <= m.Call {
			delete(c.renewals, call)
		}
	}
	if c.is("renewal-counted-from-last-try") {
		since = c.askedAt
	}
	c.confirm(context, since)
}

// --- The queue ---

func (c *Client) join(context *Context) {
	call := c.begin(context, joining)
	put := RequestOp{Request: RequestKindPut, Key: c.key, Value: context.Self(), Lease: c.lease}
	all := RequestOp{Request: RequestKindRange, Key: c.config.Lock + "/", RangeEnd: c.config.Lock + "0"}
	txn := TxnRequest{
		Call:    call,
		Compare: []Compare{{Key: c.key, Target: CompareTargetCreate, Result: CompareResultEqual}},
		Success: []RequestOp{put, all},
		Failure: []RequestOp{all},
	}
	if c.is("put-again-moves-place") {
		txn.Compare = nil
	}
	c.send(context, call, c.config.Store, txn)
}

func (c *Client) onJoined(context *Context, m TxnResponse) {
	switch {
	case m.Error != "":
		c.lose(context)
	case c.knows(3):
		if c.is("place-from-answer") {
			c.place = m.Revision
		}
		c.onQueue(context, m.Responses[len(m.Responses)-1].Kvs, m.Revision)
	case m.Succeeded:
		c.place = m.Revision
		c.acquire(context)
	case c.knows(2):
		c.await(context, c.key, m.Revision+1)
	default:
		c.begin(context, waiting)
		context.SetTimer(NextRound{}, pollAfter)
	}
}

func (c *Client) look(context *Context) {
	if !c.knows(3) {
		c.join(context)
		return
	}
	call := c.begin(context, looking)
	look := RangeRequest{Call: call, Key: c.config.Lock + "/", RangeEnd: c.config.Lock + "0"}
	if c.is("one-thing-at-a-time") {
		look.SortOrder, look.SortTarget = SortOrderDescend, SortTargetCreate
		look.MaxCreateRevision, look.Limit = c.place, 2
	}
	c.send(context, call, c.config.Store, look)
}

func (c *Client) rank(kv KeyValue) Revision {
	switch {
	case c.is("put-again-moves-place"):
		return kv.ModRevision
	case c.is("queue-by-lease"):
		return kv.Lease
	}
	return kv.CreateRevision
}

func (c *Client) onQueue(context *Context, kvs []KeyValue, revision Revision) {
	var own, before *KeyValue
	for i := range kvs {
		if kvs[i].Key == c.key {
			own = &kvs[i]
		}
	}
	if own == nil {
		c.lose(context)
		return
	}
	rank := c.rank(*own)
	if c.is("place-from-answer") {
		rank = c.place + 1 // all that was there at that revision
	} else {
		c.place = own.CreateRevision
	}
	for i, kv := range kvs {
		if kv.Key != c.key && c.rank(kv) < rank && (before == nil || c.rank(kv) > c.rank(*before)) {
			before = &kvs[i]
		}
	}
	switch {
	case before != nil:
		c.await(context, before.Key, revision+1)
	case c.is("second-look") && !c.lookedTwice:
		c.lookedTwice = true
		c.look(context)
	case c.is("patient-waiter") && c.expired(context):
		c.lose(context)
	default:
		c.acquire(context)
	}
}

func (c *Client) await(context *Context, key string, from Revision) {
	if c.is("watch-from-now") {
		from = 0
	}
	c.watch = WatchCreateRequest{WatchID: c.begin(context, waiting), Key: key, StartRevision: from}
	c.send(context, c.current, c.config.Store, c.watch)
}

func (c *Client) onWatchResponse(context *Context, m WatchResponse) {
	gone := false
	for _, event := range m.Events {
		gone = gone || event.Event == WatchEventTypeRemove
	}
	switch {
	case gone && c.is("enters-when-woken"):
		c.acquire(context)
	case m.Canceled && c.is("compacted-watch-resumed"):
		c.await(context, c.watch.Key, m.CompactRevision)
	case gone || m.Canceled:
		c.look(context)
	case m.Created && c.is("created-watch-trusted"):
		c.drop(context, c.current)
	case m.Created:
		if c.is("watch-resumed-from-header") {
			c.watch.StartRevision = m.Revision + 1
		}
		c.repeat(context, c.current, c.config.Store, c.watch, watchAgainAfter)
	}
}

// --- As the owner ---

func (c *Client) acquire(context *Context) {
	c.token = c.place
	if c.is("lease-as-token") {
		c.token = c.lease
	}
	context.Emit(Acquired{Token: c.token, Lease: c.lease})
	if c.is("deadline-anew-on-entry") {
		c.setDeadline(context, c.clock(context)+c.certain())
	} else if c.is("patient-waiter") {
		c.setDeadline(context, c.deadline)
	}
	if c.knows(2) {
		context.SetTimer(HoldLimit{}, c.config.HoldMax)
	}
	c.nextIncrement(context)
}

func (c *Client) nextIncrement(context *Context) {
	if c.incrementsDone < c.config.Increments {
		c.read(context)
		return
	}
	c.begin(context, working)
	c.giveBack(context, true)
}

func (c *Client) shownToken() Revision {
	if !c.knows(5) {
		return 0
	}
	return c.token
}

func (c *Client) read(context *Context) {
	read := ReadRequest{Call: c.begin(context, reading), Token: c.shownToken()}
	if c.is("read-without-token") {
		read.Token = 0
	}
	c.send(context, read.Call, c.config.Resource, read)
}

func (c *Client) onResourceReply(context *Context, m ResourceReply) {
	switch {
	case !m.Accepted:
		c.lose(context)
	case c.phase == reading:
		c.counter = m.Value
		c.begin(context, working)
		context.SetTimer(WorkDone{}, c.config.Work)
	default:
		c.incrementsDone++
		if c.is("hold-limit-per-increment") {
			context.SetTimer(HoldLimit{}, c.config.HoldMax)
		}
		c.nextIncrement(context)
	}
}

func (c *Client) onWorkDone(context *Context) {
	if c.phase == working {
		call := c.begin(context, writing)
		c.send(context, call, c.config.Resource, WriteRequest{Call: call, Token: c.shownToken(), Value: c.counter + 1})
	}
}

func main() {
	variant := "plain"
	if len(os.Args) > 1 {
		variant = os.Args[1]
	}
	Run(func() Node { return &Client{variant: variant} })
}
