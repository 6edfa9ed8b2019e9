// A client of a lock on ZooKeeper, after Curator's InterProcessMutex: an ephemeral sequential znode
// with a guid in its name; the lowest number owns, and the czxid is the fencing token.
//
// It does not remember in which step it is, but what it knows: which seats it has or may have in
// which queues, and whether it wants them. After everything that happens, advance asks the next
// question that this knowledge calls for. So a lost connection needs no cases of its own: the
// question under way is forgotten, and asked again where it still matters.
//
// Invariants:
//  1. At most one question to the ensemble is under way, pings aside.
//  2. Nothing is asked of the resource unless isSafe.
package main

import (
	"fmt"
	"path"
	"strconv"
	"strings"
	"time"
)

type (
	Zxid      = int64  // the place of a change in the one order of all changes
	SessionID = int64  // 0: none
	Call      = uint64 // higher with each request; 0: none
)

const (
	numberLength = 10 // the digits that the ensemble appends to a sequential name
	anyVersion   = -1
)

// --- Seats ---

// A place in a queue, or the wish for one.
type Seat struct {
	lock     string
	kind     LockKind
	guid     string
	isWanted bool
	isOwned  bool
	mayExist bool   // its creation left, and no answer came
	isSynced bool   // what is listed now shows whether it exists
	path     string // empty: not known, or not there
	czxid    Zxid   // the fencing token
	blocker  string // whom it watches
}

func newSeat(context *Context, lock string, kind LockKind) *Seat {
	guid := fmt.Sprintf("%012x", context.Random().Int63n(1<<48))
	return &Seat{lock: lock, kind: kind, guid: guid, isWanted: true}
}

func (s *Seat) directory() string {
	return "/locks/" + s.lock
}

func (s *Seat) pathOf(name string) string {
	return s.directory() + "/" + name
}

func (s *Seat) prefix() string {
	if s.kind == LockKindPlain {
		return s.guid + "-lock-"
	}
	return s.guid + "-" + string(s.kind) + "-"
}

func (s *Seat) name() string {
	return path.Base(s.path)
}

func (s *Seat) isAmong(children []string) bool {
	for _, name := range children {
		if name == s.name() {
			return true
		}
	}
	return false
}

// The nearest one in front that has to go first, or "". Readers let readers pass.
func (s *Seat) blockerIn(children []string) string {
	nearest := ""
	for _, name := range children {
		isAhead := numberOf(name) < numberOf(s.name())
		blocks := s.kind != LockKindRead || strings.Contains(name, "-write-")
		if isAhead && blocks && numberOf(name) > numberOf(nearest) {
			nearest = name
		}
	}
	return nearest
}

// The place in the queue; -1 for what stands in none.
func numberOf(name string) int64 {
	if len(name) < numberLength {
		return -1
	}
	number, err := strconv.ParseUint(name[len(name)-numberLength:], 10, 64)
	if err != nil {
		return -1
	}
	return int64(number)
}

// --- State ---

// Why a request was sent: answers of one type mean different things. It is a value and not a
// function to call back, because dsys cannot copy functions when it searches.
type Question int

const (
	QuestionNone            Question = iota
	QuestionVerify                   // connected again: does it still own the lock?
	QuestionCreate                   // its znode
	QuestionCreateDirectory          // of the lock
	QuestionSync                     // its znode may exist: the server must know of that ...
	QuestionFind                     // ... and then it looks for it
	QuestionList                     // who is before it?
	QuestionCzxid                    // of a znode that it has found again
	QuestionWatch                    // tell me when the one before it goes
	QuestionDelete                   // its znode
	QuestionClose                    // its session
)

type Client struct {
	config     LockConfig
	lastCall   Call
	roundsDone uint32
	isDone     bool

	// The round.
	seats          []*Seat // the lock's, and behind it the errand's
	roundIsLost    bool
	errandIsDone   bool
	incrementsDone uint32

	// The session.
	session  SessionID
	timeout  time.Duration // as granted
	contact  time.Duration // when the latest answered request was sent
	lastZxid Zxid

	// The connection.
	serverIndex  int
	openedBy     Call // the call of the connection, when there is one
	isPausing    bool // before it tries the next server
	isConnected  bool
	isVerified   bool // it has seen over this connection that it still owns
	events       uint64
	sentAt       map[Call]time.Duration // of what has had no answer
	question     Question
	questionCall Call

	// The resource.
	askedResource Value // nil: nothing is under way
	resourceCall  Call
	counter       int64 // as last read
}

// The lock's seat while it is owned, else nil.
func (c *Client) owner() *Seat {
	if len(c.seats) > 0 && c.seats[0].isOwned {
		return c.seats[0]
	}
	return nil
}

// The seat that questions are about: the errand's while there is one.
func (c *Client) lastSeat() *Seat {
	return c.seats[len(c.seats)-1]
}

func (c *Client) nextCall() Call {
	c.lastCall++
	return c.lastCall
}

// --- What happens: first a look at the clock, at last the next question ---

func (c *Client) OnStart(context *Context, disk []Value) {
	context.Config(&c.config)
	context.SetTimer(NextRound{}, c.config.FirstAfter)
}

func (c *Client) OnTimer(context *Context, timer Value) {
	c.lookAtClock(context)
	switch timer.(type) {
	case NextRound:
		c.onNextRound(context)
	case AcquireTimeout:
		c.onAcquireTimeout(context)
	case WorkDone:
		c.onWorkDone(context)
	case RequestTimeout:
		c.onRequestTimeout(context)
	case ReconnectPause:
		c.onReconnectPause()
	case PingInterval:
		c.onPingInterval(context)
	case ReadTimeout:
		c.onReadTimeout(context)
	case SessionDeadline:
		c.onSessionDeadline()
	}
	c.advance(context)
}

func (c *Client) OnMessage(context *Context, from string, message Value) {
	c.lookAtClock(context)
	if from == c.config.Resource || c.isOfConnection(from, message) {
		c.hear(context, message)
	}
	c.advance(context)
}

// Until the server has accepted the connection, all else that it says is of an earlier one.
func (c *Client) isOfConnection(from string, message Value) bool {
	if from != c.server() || c.openedBy == 0 {
		return false
	}
	switch message.(type) {
	case ConnectResponse, ConnectionClosed:
		return true
	default:
		return c.isConnected
	}
}

func (c *Client) hear(context *Context, message Value) {
	switch m := message.(type) {
	case CreateResponse:
		c.onCreateResponse(context, m)
	case SyncResponse:
		c.onSyncResponse(context, m)
	case GetChildrenResponse:
		c.onGetChildrenResponse(context, m)
	case GetDataResponse:
		c.onGetDataResponse(context, m)
	case WatchedEvent:
		c.onWatchedEvent(m)
	case DeleteResponse:
		c.onDeleteResponse(context, m)
	case ResourceReply:
		c.onResourceReply(context, m)
	case ConnectResponse:
		c.onConnectResponse(context, m)
	case ConnectionClosed:
		c.onConnectionClosed(context, m)
	case PingResponse:
		c.onPingResponse(context, m)
	case CloseSessionResponse:
		c.onCloseSessionResponse(context, m)
	}
}

// --- What to ask next ---

func (c *Client) advance(context *Context) {
	needsEnsemble := c.session != 0 || len(c.seats) > 0
	switch {
	case c.openedBy == 0 && !c.isPausing && needsEnsemble:
		c.connect(context)
	case c.question != QuestionNone || !c.isConnected:
		// It waits for an answer.
	case c.owner() != nil && !c.isVerified:
		c.ask(context, QuestionVerify, GetDataRequest{Call: c.nextCall(), Path: c.owner().path})
	case len(c.seats) > 0:
		c.advanceSeat(context, c.lastSeat())
	case c.isDone:
		c.ask(context, QuestionClose, CloseSessionRequest{Call: c.nextCall()})
	}
}

func (c *Client) advanceSeat(context *Context, seat *Seat) {
	switch {
	case seat.path == "" && seat.mayExist:
		c.find(context, seat)
	case !seat.isWanted:
		c.leave(context, seat)
	case seat.isOwned || seat.blocker != "":
		// It works, or waits.
	case seat.path == "":
		c.take(context, seat)
	default:
		c.ask(context, QuestionList, GetChildrenRequest{Call: c.nextCall(), Path: seat.directory()})
	}
}

// The request must carry the latest call.
func (c *Client) ask(context *Context, question Question, request Value) {
	c.question, c.questionCall = question, c.lastCall
	c.sentAt[c.lastCall] = context.Now()
	context.Send(c.server(), request)
	c.watchClock(context)
}

// Takes an answer in, and tells which question it settles: none, if that is not under way.
func (c *Client) settle(context *Context, call Call, zxid Zxid) Question {
	c.seeZxid(zxid)
	c.hearAnswer(context, call)
	if call != c.questionCall {
		return QuestionNone
	}
	question := c.question
	c.question = QuestionNone
	return question
}

// --- Taking a seat ---

func (c *Client) onNextRound(context *Context) {
	context.Emit(Requested{Lock: c.config.Lock})
	c.incrementsDone = 0
	c.errandIsDone = c.config.Errand == ""
	c.roundIsLost = false
	c.seats = []*Seat{newSeat(context, c.config.Lock, c.config.Kind)}
	if c.config.AcquireTimeout > 0 {
		context.SetTimer(AcquireTimeout{}, c.config.AcquireTimeout)
	}
}

func (c *Client) take(context *Context, seat *Seat) {
	seat.mayExist = true
	seat.isSynced = false
	c.ask(context, QuestionCreate, CreateRequest{
		Call: c.nextCall(),
		Path: seat.pathOf(seat.prefix()),
		Data: context.Self(),
		Mode: CreateModeEphemeralSequential,
	})
}

// The answer for the directory needs no look: there is one now, whoever made it.
func (c *Client) onCreateResponse(context *Context, m CreateResponse) {
	if c.settle(context, m.Call, m.Zxid) != QuestionCreate {
		return
	}
	seat := c.lastSeat()
	seat.mayExist = false
	switch m.Error {
	case ErrorNoNode:
		c.ask(context, QuestionCreateDirectory,
			CreateRequest{Call: c.nextCall(), Path: seat.directory(), Mode: CreateModeContainer})
	case ErrorNone:
		seat.path, seat.czxid = m.Path, m.Stat.Czxid
	default:
		c.disconnect(context) // the session is about to end
	}
}

// Was it created? A server that lags behind must not answer that from what it knew.
func (c *Client) find(context *Context, seat *Seat) {
	if seat.isSynced {
		c.ask(context, QuestionFind, GetChildrenRequest{Call: c.nextCall(), Path: seat.directory()})
	} else {
		c.ask(context, QuestionSync, SyncRequest{Call: c.nextCall(), Path: seat.directory()})
	}
}

func (c *Client) onSyncResponse(context *Context, m SyncResponse) {
	if c.settle(context, m.Call, m.Zxid) == QuestionSync {
		c.lastSeat().isSynced = true
	}
}

func (c *Client) onGetChildrenResponse(context *Context, m GetChildrenResponse) {
	switch c.settle(context, m.Call, m.Zxid) {
	case QuestionFind:
		c.found(context, m.Children)
	case QuestionList:
		c.ownOrWait(context, m.Children)
	}
}

func (c *Client) found(context *Context, children []string) {
	seat := c.lastSeat()
	seat.mayExist = false
	for _, name := range children {
		if strings.HasPrefix(name, seat.prefix()) {
			context.Note("finds its znode %s", name)
			seat.path = seat.pathOf(name)
		}
	}
}

// --- Waiting ---

func (c *Client) ownOrWait(context *Context, children []string) {
	seat := c.lastSeat()
	if !seat.isWanted {
		return // it has given up in between
	}
	if !seat.isAmong(children) {
		c.seats[len(c.seats)-1] = newSeat(context, seat.lock, seat.kind) // it has gone: once more
		return
	}
	switch blocker := seat.blockerIn(children); {
	case blocker != "":
		c.watch(context, seat, blocker)
	case seat.czxid != 0:
		c.own(context, seat)
	default: // it was found again, and not seen when it was created
		c.ask(context, QuestionCzxid, GetDataRequest{Call: c.nextCall(), Path: seat.path})
	}
}

// With getData nothing is watched that is not there: then it looks again at once.
func (c *Client) watch(context *Context, seat *Seat, blocker string) {
	seat.blocker = seat.pathOf(blocker)
	c.ask(context, QuestionWatch,
		GetDataRequest{Call: c.nextCall(), Path: seat.blocker, Watch: true})
}

func (c *Client) onGetDataResponse(context *Context, m GetDataResponse) {
	question := c.settle(context, m.Call, m.Zxid)
	isThere := m.Error == ErrorNone
	switch {
	case question == QuestionWatch && !isThere:
		c.lastSeat().blocker = ""
	case question == QuestionCzxid && isThere:
		c.lastSeat().czxid = m.Stat.Czxid
	case question == QuestionVerify && c.owner() != nil:
		c.verify(context, isThere)
	}
}

func (c *Client) onWatchedEvent(m WatchedEvent) {
	c.seeZxid(m.Zxid)
	c.events++
	for _, seat := range c.seats {
		if seat.blocker == m.Path {
			seat.blocker = ""
		}
	}
}

// --- Leaving ---

func (c *Client) onAcquireTimeout(context *Context) {
	if len(c.seats) == 0 || !c.seats[0].isWanted || c.owner() != nil {
		return
	}
	context.Emit(GaveUp{Lock: c.config.Lock})
	c.seats[0].isWanted = false
}

func (c *Client) leave(context *Context, seat *Seat) {
	if seat.path == "" {
		c.left(context)
		c.advance(context)
		return
	}
	c.ask(context, QuestionDelete,
		DeleteRequest{Call: c.nextCall(), Path: seat.path, Version: anyVersion})
}

// That it is there no more is as good as having removed it.
func (c *Client) onDeleteResponse(context *Context, m DeleteResponse) {
	if c.settle(context, m.Call, m.Zxid) == QuestionDelete {
		c.left(context)
	}
}

func (c *Client) left(context *Context) {
	c.seats = c.seats[:len(c.seats)-1]
	if c.owner() != nil {
		c.errandIsDone = true
		c.writeCounter(context)
	} else if len(c.seats) == 0 {
		c.endRound(context)
	}
}

func (c *Client) endRound(context *Context) {
	context.CancelTimer(AcquireTimeout{})
	if !c.roundIsLost {
		c.roundsDone++
	}
	c.isDone = c.roundsDone >= c.config.Rounds
	if !c.isDone {
		context.SetTimer(NextRound{}, c.config.PauseBetween)
	}
}

// --- The lock is owned ---

func (c *Client) own(context *Context, seat *Seat) {
	context.Emit(Acquired{Lock: seat.lock, Token: seat.czxid, Session: c.session, Kind: seat.kind})
	seat.isOwned = true
	if isErrand := seat != c.seats[0]; isErrand {
		c.release(context, seat)
		return
	}
	c.isVerified = true
	context.CancelTimer(AcquireTimeout{})
	if c.config.Increments > 0 {
		c.readCounter(context)
	} else {
		context.SetTimer(WorkDone{}, c.config.Work)
	}
}

// It shows the token before anything rests on what is there. Readers show none.
func (c *Client) readCounter(context *Context) {
	token := c.owner().czxid
	if c.owner().kind == LockKindRead {
		token = 0
	}
	c.askResource(context, ReadRequest{Call: c.nextCall(), Token: token})
}

func (c *Client) writeCounter(context *Context) {
	seat := c.owner()
	if seat.kind == LockKindRead || c.config.Increments == 0 {
		c.release(context, seat)
		return
	}
	c.askResource(context,
		WriteRequest{Call: c.nextCall(), Token: seat.czxid, Value: c.counter + 1})
}

func (c *Client) onResourceReply(context *Context, m ResourceReply) {
	if c.askedResource == nil || m.Call != c.resourceCall || c.owner() == nil {
		return
	}
	_, wasRead := c.askedResource.(ReadRequest)
	c.forgetResource(context)
	if !m.Accepted {
		c.lose(context)
		return
	}
	c.counter = m.Value
	if wasRead {
		context.SetTimer(WorkDone{}, c.config.Work)
		return
	}
	c.incrementsDone++
	if c.incrementsDone < c.config.Increments {
		c.readCounter(context)
	} else {
		c.release(context, c.owner())
	}
}

func (c *Client) onWorkDone(context *Context) {
	if c.owner() == nil {
		return
	}
	if c.errandIsDone {
		c.writeCounter(context)
	} else {
		c.seats = append(c.seats, newSeat(context, c.config.Errand, LockKindPlain))
	}
}

func (c *Client) release(context *Context, seat *Seat) {
	context.Emit(Released{Lock: seat.lock, Token: seat.czxid})
	seat.isOwned, seat.isWanted = false, false
}

// What is left of its znodes goes as soon as it can, so that nobody waits for them.
func (c *Client) lose(context *Context) {
	context.Note("must take the lock for lost")
	c.roundIsLost = true
	for _, seat := range c.seats {
		if seat.isOwned {
			context.Emit(Lost{Lock: seat.lock, Token: seat.czxid})
		}
		seat.isOwned, seat.isWanted = false, false
	}
	c.forgetResource(context)
	context.CancelTimer(WorkDone{})
}

// --- The resource ---

// It is connected, and has seen its znode over this connection.
func (c *Client) isSafe() bool {
	return c.isConnected && c.isVerified && c.owner() != nil
}

// The request must carry the latest call.
func (c *Client) askResource(context *Context, request Value) {
	c.askedResource, c.resourceCall = request, c.lastCall
	c.repeatRequest(context)
}

func (c *Client) onRequestTimeout(context *Context) {
	c.repeatRequest(context)
}

func (c *Client) repeatRequest(context *Context) {
	if c.askedResource != nil && c.isSafe() {
		context.Send(c.config.Resource, c.askedResource)
		context.SetTimer(RequestTimeout{}, c.config.RequestTimeout)
	}
}

func (c *Client) forgetResource(context *Context) {
	c.askedResource = nil
	context.CancelTimer(RequestTimeout{})
}

// --- The connection ---

func (c *Client) server() string {
	return c.config.Servers[c.serverIndex]
}

func (c *Client) connect(context *Context) {
	c.openedBy = c.nextCall()
	c.sentAt = map[Call]time.Duration{c.openedBy: context.Now()}
	context.Send(c.server(), ConnectRequest{
		Call:     c.openedBy,
		Session:  c.session,
		LastZxid: c.lastZxid,
		Timeout:  c.config.SessionTimeout,
	})
	context.SetTimer(ReadTimeout{}, time.Second)
}

func (c *Client) onConnectResponse(context *Context, m ConnectResponse) {
	if c.isConnected || m.Call != c.openedBy {
		return
	}
	if m.Session == 0 {
		c.loseSession(context)
		return
	}
	c.session, c.timeout = m.Session, m.Timeout
	c.isConnected = true
	c.events = 0
	c.hearAnswer(context, m.Call)
	context.SetTimer(PingInterval{}, c.timeout/3)
}

func (c *Client) verify(context *Context, isThere bool) {
	if !isThere {
		c.lose(context)
		return
	}
	c.isVerified = true
	context.Note("still owns the lock")
	c.repeatRequest(context)
}

// The next server must not be behind what this one has shown.
func (c *Client) seeZxid(zxid Zxid) {
	if zxid > c.lastZxid {
		c.lastZxid = zxid
	}
}

func (c *Client) onConnectionClosed(context *Context, m ConnectionClosed) {
	if m.Call >= c.openedBy {
		c.disconnect(context)
	}
}

// Of the session nothing is known, and of the last question neither.
func (c *Client) disconnect(context *Context) {
	c.serverIndex = (c.serverIndex + 1) % len(c.config.Servers)
	c.hangUp(context)
	c.isPausing = true
	context.SetTimer(ReconnectPause{}, c.config.ReconnectPause)
}

func (c *Client) hangUp(context *Context) {
	c.openedBy = 0
	c.isConnected, c.isVerified = false, false
	c.question = QuestionNone
	c.sentAt = nil
	for _, seat := range c.seats {
		seat.isSynced = false
		seat.blocker = "" // watches live on the connection
	}
	context.CancelTimer(PingInterval{})
	context.CancelTimer(ReadTimeout{})
}

func (c *Client) onReconnectPause() {
	c.isPausing = false
}

func (c *Client) onPingInterval(context *Context) {
	if !c.isConnected {
		return // the look at the clock has just ended the connection
	}
	call := c.nextCall()
	c.sentAt[call] = context.Now()
	context.Send(c.server(), PingRequest{Call: call})
	context.SetTimer(PingInterval{}, c.timeout/3)
}

func (c *Client) onPingResponse(context *Context, m PingResponse) {
	c.seeZxid(m.Zxid)
	c.hearAnswer(context, m.Call)
	if m.Events > c.events {
		c.disconnect(context) // one was lost
	}
}

// --- The session ---

// The ensemble heard of the session no earlier than the request was sent.
func (c *Client) hearAnswer(context *Context, call Call) {
	sentAt, isUnderWay := c.sentAt[call]
	if !isUnderWay {
		return
	}
	delete(c.sentAt, call)
	if sentAt > c.contact {
		c.contact = sentAt
	}
	c.watchClock(context)
}

// The ensemble's clock may be fast, and this one slow.
func (c *Client) deadline() time.Duration {
	return c.contact + c.timeout*time.Duration(100-2*c.config.ClockErrorPercent)/100
}

// Any question that has been under way for so long counts as silence.
func (c *Client) silentFrom() time.Duration {
	since := c.contact
	for _, sentAt := range c.sentAt { // the earliest is the same in any order
		if sentAt < since {
			since = sentAt
		}
	}
	return since + c.timeout*2/3
}

func (c *Client) watchClock(context *Context) {
	context.SetTimer(ReadTimeout{}, timeUntil(context, c.silentFrom()))
	context.SetTimer(SessionDeadline{}, timeUntil(context, c.deadline()))
}

func timeUntil(context *Context, moment time.Duration) time.Duration {
	if moment < context.Now() {
		return 0
	}
	return moment - context.Now()
}

func (c *Client) lookAtClock(context *Context) {
	if c.isConnected && context.Now() >= c.silentFrom() {
		c.disconnect(context)
	}
	if c.owner() != nil && context.Now() >= c.deadline() {
		c.lose(context)
	}
}

func (c *Client) onReadTimeout(context *Context) {
	if c.openedBy != 0 && !c.isConnected {
		c.disconnect(context)
	}
}

func (c *Client) onSessionDeadline() {
	// OnTimer has looked at the clock.
}

// Its znodes have gone with it. Who only waited stands in the queue again.
func (c *Client) loseSession(context *Context) {
	context.Note("learns that its session has ended")
	c.hangUp(context)
	c.session = 0
	if c.owner() != nil {
		c.lose(context)
	}
	if len(c.seats) == 0 {
		return
	}
	if c.seats[0].isWanted {
		c.seats = []*Seat{newSeat(context, c.config.Lock, c.config.Kind)}
	} else {
		c.seats = nil
		c.endRound(context)
	}
}

func (c *Client) onCloseSessionResponse(context *Context, m CloseSessionResponse) {
	if c.settle(context, m.Call, m.Zxid) != QuestionClose {
		return
	}
	c.hangUp(context)
	c.session = 0
	context.CancelTimer(SessionDeadline{})
}

func main() {
	Run(func() Node { return &Client{} })
}
