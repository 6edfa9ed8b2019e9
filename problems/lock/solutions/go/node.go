// A client of a lock on etcd, after etcd's own mutex (client/v3/concurrency): a queue of keys, each
// attached to its client's lease. The lowest creation revision owns the lock, and is the fencing
// token.
//
// Each round has a session of its own, and gives the lock back by revoking its lease, which removes
// the key in the same step. Who waits asks two things in one transaction: is my key still there,
// and who is before me?
//
// Invariants: at most one request waits for an answer, renewals aside, and is repeated until one
// comes; once the deadline of a session has passed, nothing is done in its name.
package main

import (
	"fmt"
	"time"
)

type (
	Revision = int64 // of the whole store: each change makes it grow by one
	LeaseID  = int64
	Call     = uint64 // a new one for each call, the same for a retry
)

// --- State ---

type Phase int

const (
	Idle Phase = iota
	Queued
	Owner
	Releasing
)

// What a request is for, and so what is done with its answer.
type Purpose int

const (
	ToGetLease Purpose = iota
	ToEnqueue
	ToLookAhead
	ToWatch
	ToRead
	ToWrite
	ToRelease
)

// A request that waits for its answer.
type Asked struct {
	purpose Purpose
	call    Call
	to      string
	message Value
	sentAt  time.Duration
}

// A lease, and for how long it may be relied on.
type Session struct {
	lease    LeaseID
	ttl      int64                  // as granted, in seconds
	deadline time.Duration          // on this node's clock; only grows
	renewals map[Call]time.Duration // under way: when each was sent
}

type Client struct {
	config     LockConfig
	lastCall   Call
	roundsDone uint32
	asked      *Asked

	// Of one round.
	phase          Phase
	session        *Session
	revision       Revision // at which its key was created
	incrementsDone uint32
	counter        int64 // as last read
}

// --- What happens: first of all a look at the clock ---

func (c *Client) OnMessage(context *Context, from string, message Value) {
	if c.isPastDeadline(context) {
		c.loseSession(context)
		return
	}
	switch m := message.(type) {
	case LeaseGrantResponse:
		c.onLeaseGrantResponse(context, m)
	case TxnResponse:
		c.onTxnResponse(context, m)
	case WatchResponse:
		c.onWatchResponse(context, m)
	case ResourceReply:
		c.onResourceReply(context, m)
	case LeaseRevokeResponse:
		c.onLeaseRevokeResponse(context, m)
	case LeaseKeepAliveResponse:
		c.onLeaseKeepAliveResponse(context, m)
	}
}

func (c *Client) OnTimer(context *Context, timer Value) {
	if c.isPastDeadline(context) {
		c.loseSession(context)
		return
	}
	switch timer.(type) {
	case NextRound:
		c.onNextRound(context)
	case WorkDone:
		c.onWorkDone(context)
	case HoldLimit:
		c.onHoldLimit(context)
	case RenewalInterval:
		c.onRenewalInterval(context)
	case RequestTimeout:
		c.onRequestTimeout(context)
	case SessionDeadline: // it is there for the look above
	}
}

// --- The client starts, and wants the lock ---

func (c *Client) OnStart(context *Context, disk []Value) {
	context.Config(&c.config)
	// An answer to a call from before a crash must fit none of this life.
	c.lastCall = Call(context.Now())
	context.SetTimer(NextRound{}, c.config.FirstAfter)
}

func (c *Client) onNextRound(context *Context) {
	context.Emit(Requested{})
	c.askForLease(context)
}

func (c *Client) askForLease(context *Context) {
	call := c.nextCall()
	request := LeaseGrantRequest{Call: call, TTL: c.config.TTL}
	c.ask(context, ToGetLease, call, c.config.Store, request)
}

func (c *Client) onLeaseGrantResponse(context *Context, answer LeaseGrantResponse) {
	if c.isAnswer(ToGetLease, answer.Call) {
		c.beginSession(context, answer)
	}
}

func (c *Client) beginSession(context *Context, answer LeaseGrantResponse) {
	c.session = &Session{lease: answer.ID, ttl: answer.TTL, renewals: map[Call]time.Duration{}}
	c.relyOnLease(context, c.asked.sentAt, answer.TTL)
	context.SetTimer(RenewalInterval{}, seconds(answer.TTL)/3)
	c.phase = Queued
	c.enqueue(context)
}

// --- The queue ---

// One for the session: who asks again finds what the first request has put.
func (c *Client) key() string {
	return fmt.Sprintf("%s/%x", c.config.Lock, c.session.lease)
}

// Holds if the own key was created at this revision; with 0, if it is absent.
func (c *Client) keyCreatedAt(revision Revision) Compare {
	return Compare{Key: c.key(), Target: CompareTargetCreate, CreateRevision: revision}
}

func (c *Client) firstOfQueue(order SortOrder) RequestOp {
	return RequestOp{
		Request:    RequestKindRange,
		Key:        c.config.Lock + "/",
		RangeEnd:   c.config.Lock + "0", // "0" is the byte after "/"
		Limit:      1,
		SortOrder:  order,
		SortTarget: SortTargetCreate,
	}
}

func (c *Client) enqueue(context *Context) {
	put := RequestOp{
		Request: RequestKindPut, Key: c.key(), Value: context.Self(), Lease: c.session.lease}
	get := RequestOp{Request: RequestKindRange, Key: c.key()}
	oldest := c.firstOfQueue(SortOrderAscend)
	call := c.nextCall()
	c.ask(context, ToEnqueue, call, c.config.Store, TxnRequest{
		Call:    call,
		Compare: []Compare{c.keyCreatedAt(0)},
		Success: []RequestOp{put, oldest},
		Failure: []RequestOp{get, oldest},
	})
}

func (c *Client) onTxnResponse(context *Context, answer TxnResponse) {
	switch {
	case c.isAnswer(ToEnqueue, answer.Call):
		c.takePlace(context, answer)
	case c.isAnswer(ToLookAhead, answer.Call):
		c.ownOrWait(context, answer)
	}
}

func (c *Client) takePlace(context *Context, answer TxnResponse) {
	if answer.Error != "" {
		c.loseSession(context) // no such lease any more
		return
	}
	first, oldest := answer.Responses[0], answer.Responses[1]
	if answer.Succeeded {
		c.revision = answer.Revision
	} else {
		c.revision = first.Kvs[0].CreateRevision
	}
	if oldest.Kvs[0].CreateRevision == c.revision {
		c.own(context)
	} else {
		c.lookAhead(context)
	}
}

// If the own key is still there: who is before it?
func (c *Client) lookAhead(context *Context) {
	ahead := c.firstOfQueue(SortOrderDescend)
	ahead.MaxCreateRevision = c.revision - 1
	call := c.nextCall()
	c.ask(context, ToLookAhead, call, c.config.Store, TxnRequest{
		Call:    call,
		Compare: []Compare{c.keyCreatedAt(c.revision)},
		Success: []RequestOp{ahead},
	})
}

func (c *Client) ownOrWait(context *Context, answer TxnResponse) {
	if !answer.Succeeded {
		c.loseSession(context)
		return
	}
	if ahead := answer.Responses[0].Kvs; len(ahead) > 0 {
		c.watch(context, ahead[0].Key, answer.Revision+1)
	} else {
		c.own(context)
	}
}

// Nothing that came after the look is missed.
func (c *Client) watch(context *Context, key string, startRevision Revision) {
	call := c.nextCall()
	request := WatchCreateRequest{WatchID: call, Key: key, StartRevision: startRevision}
	c.ask(context, ToWatch, call, c.config.Store, request)
}

func (c *Client) onWatchResponse(context *Context, news WatchResponse) {
	if !c.isAnswer(ToWatch, news.WatchID) {
		return
	}
	if !hasGone(news.Events) && !news.Canceled {
		return
	}
	context.Send(c.config.Store, WatchCancelRequest{WatchID: news.WatchID})
	c.lookAhead(context)
}

func hasGone(events []WatchEvent) bool {
	for _, one := range events {
		if one.Event == WatchEventTypeRemove {
			return true
		}
	}
	return false
}

// --- The lock is owned ---

func (c *Client) own(context *Context) {
	c.phase = Owner
	context.Note("owns the lock with token %d", c.revision)
	context.Emit(Acquired{Token: c.revision, Lease: c.session.lease})
	context.SetTimer(HoldLimit{}, c.config.HoldMax)
	c.read(context)
}

// It also shows the token, before anything rests on what is there.
func (c *Client) read(context *Context) {
	call := c.nextCall()
	c.ask(context, ToRead, call, c.config.Resource, ReadRequest{Call: call, Token: c.revision})
}

func (c *Client) onResourceReply(context *Context, answer ResourceReply) {
	switch {
	case c.isAnswer(ToRead, answer.Call):
		c.work(context, answer)
	case c.isAnswer(ToWrite, answer.Call):
		c.goOn(context, answer)
	}
}

func (c *Client) work(context *Context, answer ResourceReply) {
	if !answer.Accepted {
		c.loseSession(context) // a later owner was there
		return
	}
	c.counter = answer.Value
	c.stopAsking(context)
	context.SetTimer(WorkDone{}, c.config.Work)
}

func (c *Client) onWorkDone(context *Context) {
	call := c.nextCall()
	request := WriteRequest{Call: call, Token: c.revision, Value: c.counter + 1}
	c.ask(context, ToWrite, call, c.config.Resource, request)
}

func (c *Client) goOn(context *Context, answer ResourceReply) {
	if !answer.Accepted {
		c.loseSession(context)
		return
	}
	c.incrementsDone++
	if c.incrementsDone < c.config.Increments {
		c.read(context)
	} else {
		c.release(context)
	}
}

func (c *Client) onHoldLimit(context *Context) {
	context.Note("its work hangs")
	c.release(context)
}

// --- It is given back ---

func (c *Client) release(context *Context) {
	c.phase = Releasing
	context.Emit(Released{Token: c.revision})
	context.CancelTimer(WorkDone{})
	context.CancelTimer(HoldLimit{})
	context.CancelTimer(RenewalInterval{})
	call := c.nextCall()
	request := LeaseRevokeRequest{Call: call, ID: c.session.lease}
	c.ask(context, ToRelease, call, c.config.Store, request)
}

func (c *Client) onLeaseRevokeResponse(context *Context, answer LeaseRevokeResponse) {
	if c.isAnswer(ToRelease, answer.Call) {
		c.endRound(context)
	}
}

func (c *Client) endRound(context *Context) {
	c.forgetSession(context)
	c.roundsDone++
	if c.roundsDone < c.config.Rounds {
		context.SetTimer(NextRound{}, c.config.PauseBetween)
	}
}

// --- The session lives on, or does not ---

func (c *Client) onRenewalInterval(context *Context) {
	call := c.nextCall()
	c.session.renewals[call] = context.Now()
	context.Send(c.config.Store, LeaseKeepAliveRequest{Call: call, ID: c.session.lease})
	context.SetTimer(RenewalInterval{}, seconds(c.session.ttl)/3)
}

func (c *Client) onLeaseKeepAliveResponse(context *Context, answer LeaseKeepAliveResponse) {
	if c.session == nil {
		return
	}
	sentAt, isUnderWay := c.session.renewals[answer.Call]
	if !isUnderWay {
		return
	}
	if answer.TTL == 0 {
		c.loseSession(context)
		return
	}
	for call := range c.session.renewals {
		if call <= answer.Call {
			delete(c.session.renewals, call) // an earlier one can add nothing any more
		}
	}
	c.relyOnLease(context, sentAt, answer.TTL)
}

// The store began to count no earlier than the request left; one of the two clocks may be fast, and
// the other slow.
func (c *Client) relyOnLease(context *Context, sentAt time.Duration, ttl int64) {
	trusted := seconds(ttl) * time.Duration(100-2*c.config.ClockErrorPercent) / 100
	c.session.deadline = max(c.session.deadline, sentAt+trusted)
	context.SetTimer(SessionDeadline{}, max(0, c.session.deadline-context.Now()))
}

func (c *Client) isPastDeadline(context *Context) bool {
	return c.session != nil && context.Now() >= c.session.deadline
}

// A later answer does not bring it back. What is left of it at the store goes, so that nobody waits
// for it.
func (c *Client) loseSession(context *Context) {
	context.Send(c.config.Store, LeaseRevokeRequest{Call: c.nextCall(), ID: c.session.lease})
	if c.phase == Releasing {
		c.endRound(context)
		return
	}
	if c.phase == Owner {
		context.Note("must take the lock for lost")
		context.Emit(Lost{Token: c.revision})
	}
	c.forgetSession(context)
	context.SetTimer(NextRound{}, c.config.PauseBetween)
}

func (c *Client) forgetSession(context *Context) {
	c.phase = Idle
	c.session = nil
	c.revision = 0
	c.incrementsDone = 0
	c.counter = 0
	c.stopAsking(context)
	for _, timer := range []Value{RenewalInterval{}, SessionDeadline{}, WorkDone{}, HoldLimit{}} {
		context.CancelTimer(timer)
	}
}

// --- Asking ---

func (c *Client) ask(context *Context, purpose Purpose, call Call, to string, message Value) {
	c.asked = &Asked{purpose: purpose, call: call, to: to, message: message, sentAt: context.Now()}
	c.askAgain(context)
}

func (c *Client) askAgain(context *Context) {
	context.Send(c.asked.to, c.asked.message)
	context.SetTimer(RequestTimeout{}, c.patience())
}

// A watch may rightly be silent for long. But it dies when the store fails over, so it too is asked
// for again now and then.
func (c *Client) patience() time.Duration {
	if c.asked.purpose == ToWatch {
		return 4 * c.config.RequestTimeout
	}
	return c.config.RequestTimeout
}

// No answer means that nothing is known. Only a lease is asked for anew: its time counts from the
// sending, and one that was granted unseen ends by itself.
func (c *Client) onRequestTimeout(context *Context) {
	if c.session == nil {
		c.askForLease(context)
	} else {
		c.askAgain(context)
	}
}

// The number alone does not tell: a watch of an earlier life may have that of a call of this one.
func (c *Client) isAnswer(purpose Purpose, call Call) bool {
	return c.asked != nil && c.asked.purpose == purpose && c.asked.call == call
}

func (c *Client) stopAsking(context *Context) {
	c.asked = nil
	context.CancelTimer(RequestTimeout{})
}

func (c *Client) nextCall() Call {
	c.lastCall++
	return c.lastCall
}

// --- Small ---

func seconds(count int64) time.Duration { return time.Duration(count) * time.Second }

func max(a, b time.Duration) time.Duration {
	if a > b {
		return a
	}
	return b
}

func main() {
	Run(func() Node { return &Client{} })
}
