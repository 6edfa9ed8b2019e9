// A client of a lock on ZooKeeper, in variants that the first argument names: plain, the stages of
// the ladder, other right ones, and wrong ones with one mistake each (see variants.txt).
//
// Handlers only record what they learn. After each event, advance sends what is due, so that a
// lost connection needs no plan of its own for each step.
package main

import (
	"fmt"
	"os"
	"sort"
	"strconv"
	"strings"
	"time"
)

const (
	lastStage    = 5
	digits       = 10
	anyVersion   = -1
	connectLimit = time.Second
	pollInterval = 100 * time.Millisecond
)

type linkState int

const (
	unused linkState = iota
	pausing
	connecting
	connected
)

type phase int

const (
	resting phase = iota
	waiting
	reading // from here on the client owns the lock
	working
	onErrand
	writing
)

type purpose int

const (
	toMakeDirectory purpose = iota
	toEnqueue
	toSync
	toSearch
	toList
	toWatch
	toCheck
	toDelete
	toClose
)

// A claim is one place in the queue of one lock.
type claim struct {
	lock        string
	kind        LockKind
	prefix      string
	path        string
	token       int64
	inDoubt     bool   // a creation was sent, and its outcome is not known
	synced      bool   // the next listing is fresh
	noDirectory bool   // the directory is to be created first
	needsStat   bool   // found in a listing, which does not tell the czxid
	blocker     string // the znode to wait for
	asleep      bool   // until an event, or the next poll
	discarded   bool
}

func (c *claim) directory() string { return "/locks/" + c.lock }

// A request is the one question to the ensemble, pings aside, that is under way.
type request struct {
	call    uint64
	sent    time.Duration
	purpose purpose
	claim   *claim
}

type Client struct {
	variant string
	stage   int
	config  LockConfig

	// The connection.
	link        linkState
	serverIndex int
	failures    int // connections lost or refused in a row
	lastCall    uint64
	openedBy    uint64
	openedAt    time.Duration
	heardAt     time.Duration
	lastZxid    int64
	events      uint64
	pings       map[uint64]time.Duration // when each was sent
	pending     *request
	confirmed   bool // the own znode was seen over this connection

	// The session.
	session   int64
	timeout   time.Duration
	deadline  time.Duration
	mustClose bool

	// The queues.
	main, errand *claim
	litter       []*claim // whose znodes have yet to go
	names        int
	hadDirectory map[string]bool

	// The round.
	phase        phase
	roundsDone   uint32
	pauseIsDue   bool // once the znode has gone
	giveUpAt     time.Duration
	giveUpIsDue  bool
	increments   uint32
	errandDone   bool
	counter      int64
	shownToken   int64
	resourceCall uint64
	mustAsk      bool // the current request to the resource is to be sent
}

func (s *Client) is(variant string) bool { return s.variant == variant }
func (s *Client) knows(stage int) bool   { return s.stage >= stage }
func (s *Client) owns() bool             { return s.phase >= reading }
func (s *Client) server() string         { return s.config.Servers[s.serverIndex] }

// --- The three entries ---

func (s *Client) OnStart(ctx *Context, _ []Value) {
	ctx.Config(&s.config)
	if !s.knows(3) || s.is("all-plain") {
		s.config.Kind = LockKindPlain
	}
	if !s.knows(3) {
		s.config.AcquireTimeout = 0
	}
	if s.knows(4) {
		// A late answer to an earlier life must not fit a call of this one.
		s.resourceCall = uint64(ctx.Now() / time.Microsecond)
	} else {
		s.config.Errand = ""
	}
	if s.config.Rounds > 0 {
		ctx.SetTimer(NextRound{}, s.config.FirstAfter)
	}
	if s.is("eager") {
		s.connect(ctx)
	}
}

func (s *Client) OnTimer(ctx *Context, timer Value) {
	s.checkClock(ctx)
	switch timer.(type) {
	case NextRound:
		s.beginRound(ctx)
	case WorkDone:
		s.finishWork(ctx)
	case AcquireTimeout:
		s.giveUp(ctx)
	case PingInterval:
		s.ping(ctx)
	case ReconnectPause:
		if s.link == pausing {
			s.connect(ctx)
		}
	case ReadTimeout:
		s.disconnect(ctx)
	case SessionDeadline:
		s.lose(ctx)
	case RequestTimeout:
		s.onRequestTimeout(ctx)
	}
	s.advance(ctx)
}

func (s *Client) OnMessage(ctx *Context, from string, message Value) {
	s.checkClock(ctx)
	if reply, ok := message.(ResourceReply); ok {
		s.onResourceReply(ctx, reply)
	} else if from == s.server() {
		s.onServerMessage(ctx, message)
	}
	s.advance(ctx)
}

func (s *Client) onServerMessage(ctx *Context, message Value) {
	switch m := message.(type) {
	case ConnectResponse:
		s.onConnectResponse(ctx, m)
	case ConnectionClosed:
		if s.knows(4) && m.Call >= s.openedBy {
			s.disconnect(ctx)
		}
	case PingResponse:
		s.onPingResponse(ctx, m)
	case WatchedEvent:
		s.onWatchedEvent(ctx, m)
	case CreateResponse:
		if r := s.answered(ctx, m.Call, m.Zxid, m.Error); r != nil {
			s.onCreated(r, m)
		}
	case SyncResponse:
		if r := s.answered(ctx, m.Call, m.Zxid, ErrorNone); r != nil {
			r.claim.synced = true
		}
	case GetChildrenResponse:
		if r := s.answered(ctx, m.Call, m.Zxid, m.Error); r != nil {
			s.onListed(ctx, r, m)
		}
	case ExistsResponse:
		if r := s.answered(ctx, m.Call, m.Zxid, m.Error); r != nil {
			s.onLooked(ctx, r, m.Error == ErrorNone, m.Stat)
		}
	case GetDataResponse:
		if r := s.answered(ctx, m.Call, m.Zxid, m.Error); r != nil {
			s.onLooked(ctx, r, m.Error == ErrorNone, m.Stat)
		}
	case DeleteResponse:
		if r := s.answered(ctx, m.Call, m.Zxid, m.Error); r != nil {
			if m.Error == ErrorNone || !s.is("no-node-delete-retried") {
				r.claim.path = ""
			}
		}
	case CloseSessionResponse:
		if s.answered(ctx, m.Call, m.Zxid, ErrorNone) != nil {
			s.endSession(ctx)
		}
	}
}

// checkClock does not wait for the timers: after a pause, older events may come before them.
func (s *Client) checkClock(ctx *Context) {
	if !s.knows(4) || s.is("timers-trusted") {
		return
	}
	if ctx.Now() >= s.deadline {
		s.lose(ctx)
	}
	if ctx.Now() >= s.silentAt() {
		s.disconnect(ctx)
	}
}

// advance sends whatever the state calls for.
func (s *Client) advance(ctx *Context) {
	for len(s.litter) > 0 && s.litter[0].path == "" && !s.litter[0].inDoubt {
		s.litter = s.litter[1:]
	}
	tidy := len(s.litter) == 0
	if s.pauseIsDue && (tidy || s.is("eager")) {
		s.pauseIsDue = false
		ctx.SetTimer(NextRound{}, s.config.PauseBetween)
	}
	if s.phase == onErrand && s.errandDone && (tidy || s.is("eager")) {
		s.useCounter(ctx)
	}
	if s.link == unused && s.main != nil {
		s.connect(ctx)
	}
	if s.link == connected && s.giveUpIsDue {
		s.giveUp(ctx)
	}
	if s.link == connected && s.pending == nil {
		s.askEnsemble(ctx)
	}
	if s.mustAsk && s.link == connected && s.confirmed {
		s.askResource(ctx)
	}
	if s.knows(4) && s.link >= connecting {
		ctx.SetTimer(ReadTimeout{}, until(ctx, s.silentAt()))
	}
}

func until(ctx *Context, moment time.Duration) time.Duration {
	if moment < ctx.Now() {
		return 0
	}
	return moment - ctx.Now()
}

// --- Connection and session ---

func (s *Client) nextCall() uint64 {
	s.lastCall++
	return s.lastCall
}

func (s *Client) connect(ctx *Context) {
	s.link, s.openedBy, s.openedAt = connecting, s.nextCall(), ctx.Now()
	ctx.Send(s.server(), ConnectRequest{
		Call: s.openedBy, Session: s.session, LastZxid: s.lastZxid, Timeout: s.config.SessionTimeout,
	})
}

func (s *Client) onConnectResponse(ctx *Context, m ConnectResponse) {
	if s.link != connecting || m.Call != s.openedBy {
		return
	}
	if m.Session == 0 {
		s.endSession(ctx)
		return
	}
	s.link, s.session, s.timeout, s.failures = connected, m.Session, m.Timeout, 0
	if !s.is("event-count-kept") {
		s.events = 0
	}
	s.renew(ctx, s.openedAt)
	if s.knows(2) {
		ctx.SetTimer(PingInterval{}, s.pingInterval())
	}
	if s.is("ping-confirms") && s.owns() {
		s.ping(ctx)
	}
	if s.is("resume-skips-work") && s.phase == working {
		ctx.CancelTimer(WorkDone{})
		s.finishWork(ctx)
	}
}

// silentAt is when the connection counts as lost. Pings do not vouch for another request.
func (s *Client) silentAt() time.Duration {
	if s.link == connecting {
		return s.openedAt + connectLimit
	}
	since := s.heardAt
	if s.pending != nil && s.pending.sent < since {
		since = s.pending.sent
	}
	return since + s.timeout*2/3*time.Duration(100-s.config.ClockErrorPercent)/100
}

func (s *Client) disconnect(ctx *Context) {
	if s.link < connecting {
		return
	}
	s.forgetConnection(ctx)
	s.link = pausing
	s.serverIndex = (s.serverIndex + 1) % len(s.config.Servers)
	ctx.SetTimer(ReconnectPause{}, s.config.ReconnectPause)
	s.failures++
	if s.is("lost-after-one-lap") && s.failures > len(s.config.Servers) {
		s.lose(ctx)
	}
}

func (s *Client) forgetConnection(ctx *Context) {
	s.pending, s.confirmed, s.pings = nil, false, map[uint64]time.Duration{}
	ctx.CancelTimer(ReadTimeout{})
	ctx.CancelTimer(PingInterval{})
	for _, c := range append(s.liveClaims(), s.litter...) {
		c.synced = false
		if c != s.errand || !s.is("errand-watch-kept") {
			c.blocker, c.asleep = "", false
		}
	}
}

// endSession follows the ensemble's word that the session, and so each of its znodes, has gone.
func (s *Client) endSession(ctx *Context) {
	if s.is("lost-after-released") && s.pauseIsDue && len(s.litter) > 0 && s.shownToken != 0 {
		ctx.Emit(Lost{Lock: s.config.Lock, Token: s.shownToken})
	}
	s.lose(ctx)
	s.forgetConnection(ctx)
	s.link, s.session, s.litter, s.mustClose = unused, 0, nil, false
	if s.phase != waiting {
		return
	}
	old := s.main
	s.main = s.newClaim(s.config.Lock, s.config.Kind)
	switch {
	case s.is("token-survives-requeue"):
		s.main.token = old.token
	case s.is("requeue-requests-again"):
		ctx.Emit(Requested{Lock: s.config.Lock})
	case s.is("requeue-restarts-timeout"):
		s.startAcquireTimeout(ctx)
	}
}

// renew notes that a request of that moment was answered. Both clocks may be wrong, each its way.
func (s *Client) renew(ctx *Context, sent time.Duration) {
	s.heardAt = ctx.Now()
	timeout, wrong := s.timeout, time.Duration(s.config.ClockErrorPercent)
	if s.is("deadline-by-asked") {
		timeout = s.config.SessionTimeout
	}
	if deadline := sent + timeout*(100-wrong)/(100+wrong); deadline > s.deadline {
		s.deadline = deadline
	}
	s.watchDeadline(ctx)
}

func (s *Client) watchDeadline(ctx *Context) {
	if s.knows(4) && s.owns() {
		ctx.SetTimer(SessionDeadline{}, until(ctx, s.deadline))
	}
}

func (s *Client) see(zxid int64) {
	if zxid > s.lastZxid {
		s.lastZxid = zxid
	}
}

func (s *Client) pingInterval() time.Duration {
	if s.is("eager") {
		return s.timeout / 5
	}
	return s.timeout / 3
}

func (s *Client) ping(ctx *Context) {
	if s.link != connected {
		return
	}
	call := s.nextCall()
	s.pings[call] = ctx.Now()
	ctx.Send(s.server(), PingRequest{Call: call})
	ctx.SetTimer(PingInterval{}, s.pingInterval())
}

func (s *Client) onPingResponse(ctx *Context, m PingResponse) {
	sent, known := s.pings[m.Call]
	if !known {
		return
	}
	delete(s.pings, m.Call)
	s.see(m.Zxid)
	s.renew(ctx, sent)
	if s.is("ping-confirms") {
		s.confirmed = true
	}
	if m.Events > s.events {
		s.disconnect(ctx)
	}
}

// open registers a request to the ensemble, and gives its call.
func (s *Client) open(ctx *Context, p purpose, c *claim) uint64 {
	s.pending = &request{call: s.nextCall(), sent: ctx.Now(), purpose: p, claim: c}
	return s.pending.call
}

// answered gives the request that an answer belongs to, or nil if there is nothing more to do.
func (s *Client) answered(ctx *Context, call uint64, zxid int64, err Error) *request {
	r := s.pending
	if r == nil || r.call != call {
		return nil
	}
	s.pending = nil
	if !s.is("zxid-only-from-pings") {
		s.see(zxid)
	}
	if err == ErrorSessionExpired {
		s.endSession(ctx)
		return nil
	}
	s.renew(ctx, r.sent)
	return r
}

// --- The queues ---

func (s *Client) newClaim(lock string, kind LockKind) *claim {
	return &claim{lock: lock, kind: kind, noDirectory: s.is("all-plain")}
}

func (s *Client) liveClaims() []*claim {
	var claims []*claim
	for _, c := range []*claim{s.main, s.errand} {
		if c != nil {
			claims = append(claims, c)
		}
	}
	return claims
}

func (s *Client) discard(c *claim) {
	c.discarded = true
	s.litter = append(s.litter, c)
}

// askEnsemble removes old znodes first, so that no queue ever has two of this client.
func (s *Client) askEnsemble(ctx *Context) {
	switch {
	case s.mustClose:
		ctx.Send(s.server(), CloseSessionRequest{Call: s.open(ctx, toClose, nil)})
	case len(s.litter) > 0:
		s.remove(ctx, s.litter[0])
	case s.owns() && !s.confirmed && !s.is("ping-confirms"):
		s.check(ctx, s.main)
	case s.errand != nil:
		s.pursue(ctx, s.errand)
	case s.phase == waiting:
		s.pursue(ctx, s.main)
	}
}

func (s *Client) remove(ctx *Context, c *claim) {
	if c.inDoubt {
		s.search(ctx, c)
		return
	}
	ctx.Send(s.server(), DeleteRequest{Call: s.open(ctx, toDelete, c), Path: c.path, Version: anyVersion})
}

// pursue takes the next step towards owning a lock.
func (s *Client) pursue(ctx *Context, c *claim) {
	switch {
	case c.asleep:
	case c.inDoubt:
		s.search(ctx, c)
	case c.noDirectory:
		s.makeDirectory(ctx, c)
	case c.path == "":
		s.enqueue(ctx, c)
	case c.needsStat:
		s.check(ctx, c)
	case c.blocker != "":
		s.watch(ctx, c)
	case s.is("cautious") && !c.synced:
		s.sync(ctx, c)
	default:
		ctx.Send(s.server(), GetChildrenRequest{Call: s.open(ctx, toList, c), Path: c.directory()})
	}
}

func (s *Client) makeDirectory(ctx *Context, c *claim) {
	mode := CreateModePersistent
	if s.is("session-per-round") || s.is("directory-made-once") {
		mode = CreateModeContainer
	}
	ctx.Send(s.server(), CreateRequest{Call: s.open(ctx, toMakeDirectory, c), Path: c.directory(), Mode: mode})
}

func (s *Client) enqueue(ctx *Context, c *claim) {
	if c.prefix == "" {
		c.prefix = s.newPrefix(ctx, c.kind)
	}
	c.inDoubt, c.synced = s.knows(3), false
	ctx.Send(s.server(), CreateRequest{
		Call: s.open(ctx, toEnqueue, c), Path: c.directory() + "/" + c.prefix, Mode: CreateModeEphemeralSequential,
	})
}

func (s *Client) newPrefix(ctx *Context, kind LockKind) string {
	s.names++
	switch {
	case !s.knows(4):
		return fmt.Sprintf("%s-%s-", ctx.Self(), kind)
	case s.is("name-without-session"):
		return fmt.Sprintf("%s-%d-%s-", ctx.Self(), s.names, kind)
	}
	return fmt.Sprintf("s%d-%d-%s-", s.session, s.names, kind)
}

func (s *Client) sync(ctx *Context, c *claim) {
	ctx.Send(s.server(), SyncRequest{Call: s.open(ctx, toSync, c), Path: c.directory()})
}

// search looks for a znode whose creation got no answer. A lagging server would not show it.
func (s *Client) search(ctx *Context, c *claim) {
	if !c.synced {
		s.sync(ctx, c)
		return
	}
	if s.is("doubt-cleared-early") && !c.discarded {
		c.inDoubt = false
	}
	ctx.Send(s.server(), GetChildrenRequest{Call: s.open(ctx, toSearch, c), Path: c.directory()})
}

func (s *Client) check(ctx *Context, c *claim) {
	ctx.Send(s.server(), ExistsRequest{Call: s.open(ctx, toCheck, c), Path: c.path})
}

func (s *Client) watch(ctx *Context, c *claim) {
	call := s.open(ctx, toWatch, c)
	if s.is("all-plain") {
		ctx.Send(s.server(), ExistsRequest{Call: call, Path: c.blocker, Watch: true})
	} else {
		ctx.Send(s.server(), GetDataRequest{Call: call, Path: c.blocker, Watch: true})
	}
}

func (s *Client) onCreated(r *request, m CreateResponse) {
	c := r.claim
	if r.purpose == toMakeDirectory {
		c.noDirectory = false
		return
	}
	c.inDoubt = false
	if m.Error != ErrorNone {
		c.noDirectory = !(s.is("directory-made-once") && s.hadDirectory[c.lock])
		return
	}
	s.hadDirectory[c.lock] = true
	c.path = m.Path
	if c.token == 0 || !s.is("token-survives-requeue") {
		c.token = m.Stat.Czxid
	}
}

func (s *Client) onListed(ctx *Context, r *request, m GetChildrenResponse) {
	c := r.claim
	c.synced = false
	queue := append([]string{}, m.Children...)
	sort.Slice(queue, func(i, j int) bool { return number(queue[i]) < number(queue[j]) })
	switch {
	case r.purpose == toSearch:
		s.adopt(c, queue)
	case !c.discarded:
		if s.is("all-plain") {
			// Whoever owns next has seen this znode go, which comes later than this listing.
			c.token = m.Zxid
		}
		s.takePlace(ctx, c, queue)
	}
}

// number is the sequence number of a name. It has a fixed width, so text compares as numbers do.
func number(name string) string { return name[len(name)-digits:] }

func isReader(name string) bool { return strings.Contains(name, "-read-") }

func (s *Client) adopt(c *claim, queue []string) {
	c.inDoubt = false
	for _, name := range queue {
		if strings.HasPrefix(name, c.prefix) {
			c.path, c.needsStat = c.directory()+"/"+name, !s.is("found-without-token")
			return
		}
	}
}

func (s *Client) takePlace(ctx *Context, c *claim, queue []string) {
	for place, name := range queue {
		if c.directory()+"/"+name != c.path {
			continue
		}
		switch blocker := s.blockerOf(c, queue, place); {
		case blocker == "":
			s.acquire(ctx, c)
		case s.knows(2):
			c.blocker = c.directory() + "/" + blocker
		default:
			c.asleep = true
			ctx.SetTimer(RequestTimeout{}, pollInterval)
		}
		return
	}
	c.path = ""
}

func (s *Client) blockerOf(c *claim, queue []string, place int) string {
	rivals := queue[:place]
	if c.kind == LockKindRead {
		switch {
		case s.is("reader-waits-for-later"):
			rivals = queue
		case s.is("reader-checks-neighbour") && place > 0:
			rivals = queue[place-1 : place]
		}
	}
	for i := len(rivals) - 1; i >= 0; i-- {
		if c.kind != LockKindRead || !isReader(rivals[i]) {
			return rivals[i]
		}
	}
	return ""
}

func (s *Client) onLooked(ctx *Context, r *request, there bool, stat Stat) {
	c := r.claim
	switch {
	case c.discarded:
	case r.purpose == toWatch && there:
		c.asleep = c.blocker != ""
	case r.purpose == toWatch:
		c.blocker = ""
		if s.is("missing-predecessor-owns") {
			s.acquire(ctx, c)
		}
	case c == s.main && s.owns():
		s.confirmed = there
		if !there {
			s.lose(ctx)
		}
	case there:
		c.token, c.needsStat = stat.Czxid, false
	default:
		c.path, c.needsStat = "", false
	}
}

func (s *Client) onWatchedEvent(ctx *Context, m WatchedEvent) {
	if s.link != connected {
		return
	}
	s.events++
	for _, c := range s.liveClaims() {
		if c.blocker == m.Path {
			c.blocker, c.asleep = "", false
		}
	}
}

// --- The round ---

func (s *Client) beginRound(ctx *Context) {
	ctx.Emit(Requested{Lock: s.config.Lock})
	s.phase, s.main, s.shownToken = waiting, s.newClaim(s.config.Lock, s.config.Kind), 0
	s.startAcquireTimeout(ctx)
}

func (s *Client) startAcquireTimeout(ctx *Context) {
	if s.config.AcquireTimeout > 0 {
		s.giveUpAt = ctx.Now() + s.config.AcquireTimeout
		ctx.SetTimer(AcquireTimeout{}, s.config.AcquireTimeout)
	}
}

func (s *Client) giveUp(ctx *Context) {
	if s.phase != waiting {
		return
	}
	s.giveUpIsDue = s.is("timeout-waits-for-connection") && s.link != connected
	if s.giveUpIsDue {
		return
	}
	ctx.Emit(GaveUp{Lock: s.config.Lock})
	if s.is("give-up-forgets-create") {
		s.main.inDoubt = false
	}
	s.leave(ctx)
	if s.countRound() {
		ctx.SetTimer(NextRound{}, s.config.PauseBetween)
	}
}

func (s *Client) acquire(ctx *Context, c *claim) {
	if c == s.main && s.config.AcquireTimeout > 0 && ctx.Now() >= s.giveUpAt {
		s.giveUp(ctx)
		return
	}
	if !s.knows(5) {
		c.token = 0
	}
	ctx.Emit(Acquired{Lock: c.lock, Token: c.token, Session: s.session, Kind: c.kind})
	if c == s.errand {
		ctx.Emit(Released{Lock: c.lock, Token: c.token})
		s.discard(c)
		s.errand, s.errandDone = nil, true
		if s.is("errand-token-shown") {
			s.shownToken = c.token
		}
		return
	}
	ctx.CancelTimer(AcquireTimeout{})
	s.confirmed = true
	if c.kind != LockKindRead {
		s.shownToken = c.token
	}
	if s.is("resource-calls-restart") {
		s.resourceCall = 0
	}
	if s.config.Increments == 0 {
		s.beginWork(ctx)
	} else {
		s.beginRequest(reading)
	}
	s.watchDeadline(ctx)
}

func (s *Client) beginWork(ctx *Context) {
	s.phase = working
	ctx.SetTimer(WorkDone{}, s.config.Work)
}

func (s *Client) finishWork(ctx *Context) {
	switch {
	case s.phase != working:
	case s.config.Errand != "" && !s.errandDone:
		s.phase, s.errand = onErrand, s.newClaim(s.config.Errand, LockKindPlain)
	default:
		s.useCounter(ctx)
	}
}

func (s *Client) useCounter(ctx *Context) {
	if s.config.Increments == 0 || s.config.Kind == LockKindRead {
		s.finishIncrement(ctx)
		return
	}
	s.beginRequest(writing)
	if s.is("cautious") {
		s.confirmed = false
	}
}

func (s *Client) finishIncrement(ctx *Context) {
	s.increments++
	if s.increments < s.config.Increments {
		s.beginRequest(reading)
		return
	}
	ctx.Emit(Released{Lock: s.config.Lock, Token: s.main.token})
	s.increments, s.errandDone = 0, false
	s.leave(ctx)
	s.pauseIsDue = s.countRound()
}

// lose ends an ownership, if there is one, that may not be relied on any more.
func (s *Client) lose(ctx *Context) {
	if !s.owns() {
		return
	}
	ctx.Emit(Lost{Lock: s.config.Lock, Token: s.main.token})
	if !s.is("increments-survive-lost") {
		s.increments = 0
	}
	if !s.is("errand-survives-lost") {
		s.errandDone = false
	}
	s.leave(ctx)
	ctx.SetTimer(NextRound{}, s.config.PauseBetween)
}

// leave gives up the places in all queues, and whatever was under way for them.
func (s *Client) leave(ctx *Context) {
	if s.is("lost-forgets-errand") && s.errand != nil {
		s.errand.discarded, s.errand = true, nil
	}
	for _, c := range s.liveClaims() {
		s.discard(c)
	}
	s.phase, s.main, s.errand, s.mustAsk = resting, nil, nil, false
	if s.is("session-per-round") && s.session != 0 {
		s.mustClose = true
	}
	for _, timer := range []Value{AcquireTimeout{}, WorkDone{}, RequestTimeout{}, SessionDeadline{}} {
		ctx.CancelTimer(timer)
	}
}

// countRound tells whether another round follows.
func (s *Client) countRound() bool {
	s.roundsDone++
	more := s.roundsDone < s.config.Rounds
	if !more && s.is("cautious") && s.session != 0 {
		s.mustClose = true
	}
	return more
}

// --- The resource ---

func (s *Client) beginRequest(p phase) {
	s.phase, s.mustAsk = p, true
	s.resourceCall++
}

func (s *Client) askResource(ctx *Context) {
	s.mustAsk = false
	if s.phase == reading {
		ctx.Send(s.config.Resource, ReadRequest{Call: s.resourceCall, Token: s.shownToken})
	} else {
		ctx.Send(s.config.Resource, WriteRequest{Call: s.resourceCall, Token: s.shownToken, Value: s.counter + 1})
	}
	if s.knows(4) {
		ctx.SetTimer(RequestTimeout{}, s.config.RequestTimeout)
	}
}

func (s *Client) awaitsResource() bool { return s.phase == reading || s.phase == writing }

func (s *Client) onRequestTimeout(ctx *Context) {
	switch {
	case s.phase == waiting && !s.knows(2):
		s.main.asleep = false // stage 1 polls with this timer
	case !s.awaitsResource():
	case s.is("retry-while-suspect"):
		s.askResource(ctx)
	default:
		s.mustAsk = true
	}
}

func (s *Client) onResourceReply(ctx *Context, m ResourceReply) {
	if s.is("resource-counts-as-heard") {
		s.heardAt = ctx.Now()
	}
	if !s.awaitsResource() || m.Call != s.resourceCall && !s.is("reply-unmatched") {
		return
	}
	s.mustAsk = false
	ctx.CancelTimer(RequestTimeout{})
	switch {
	case !m.Accepted:
		s.lose(ctx)
	case s.phase == reading:
		s.counter = m.Value
		s.beginWork(ctx)
	default:
		s.finishIncrement(ctx)
	}
}

func main() {
	variant, stage := "plain", lastStage
	if len(os.Args) > 1 {
		variant = os.Args[1]
	}
	if n, err := strconv.Atoi(strings.TrimPrefix(variant, "stage-")); err == nil {
		stage = n
	}
	Run(func() Node {
		return &Client{
			variant: variant, stage: stage, pings: map[uint64]time.Duration{}, hadDirectory: map[string]bool{},
		}
	})
}
