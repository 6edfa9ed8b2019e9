// A registry and a caller, in variants. The first argument names one: "plain", "stage-N", or one of
// variants.txt, which says which are right and which are wrong.
package main

import (
	"os"
	"sort"
	"strconv"
	"strings"
	"time"
)

const (
	lastStage = 6
	oneToken  = 100 // the budget is counted in hundredths
)

// A variant says which program this is.
type variant struct {
	name  string
	stage int
}

func variantNamed(name string) variant {
	if stage, err := strconv.Atoi(strings.TrimPrefix(name, "stage-")); err == nil {
		return variant{name, stage}
	}
	return variant{name, lastStage}
}

func (v variant) is(name string) bool  { return v.name == name }
func (v variant) knows(stage int) bool { return v.stage >= stage }

// A Framework hands each event to the half that it plays.
type Framework struct {
	variant
	half Node
}

func (s *Framework) OnStart(c *Context, disk []Value) {
	var config ServiceConfig
	c.Config(&config)
	if config.Role == RoleRegistry {
		s.half = &registry{variant: s.variant, config: config}
	} else if s.knows(3) {
		s.half = &caller{variant: s.variant, config: config}
	} else {
		return
	}
	s.half.OnStart(c, disk)
}

func (s *Framework) OnTimer(c *Context, timer Value) {
	s.half.OnTimer(c, timer)
}

func (s *Framework) OnMessage(c *Context, from string, message Value) {
	if s.half != nil {
		s.half.OnMessage(c, from, message)
	}
}

func main() {
	name := "plain"
	if len(os.Args) > 1 {
		name = os.Args[1]
	}
	Run(func() Node { return &Framework{variant: variantNamed(name)} })
}

// --- The registry ---

// A snapshot has all lists at one revision. It never changes.
type snapshot struct {
	revision uint64
	members  []Registration // in the order of their ids
}

func (p snapshot) list(service string) []Instance {
	var list []Instance
	for _, m := range p.members {
		if m.Service == service {
			list = append(list, m.Instance)
		}
	}
	return list
}

// A watcher holds on to its snapshot, so it can be answered after the history has dropped that.
type watcher struct {
	sender, service string
	since           snapshot
}

type registry struct {
	variant
	config       ServiceConfig
	members      map[string]Registration
	renewedAt    map[string]time.Duration
	deregistered map[string]bool
	history      []snapshot // oldest first
	watchers     []watcher
}

func (s *registry) OnStart(c *Context, disk []Value) {
	s.members = map[string]Registration{}
	s.renewedAt = map[string]time.Duration{}
	s.deregistered = map[string]bool{}
	var life uint64
	if s.knows(2) {
		for _, record := range disk {
			if started, ok := record.(Started); ok {
				life = started.Life
			}
		}
		life++
		c.Write(Started{Life: life})
		if !s.is("life-synced-late") {
			c.Sync()
		}
	}
	if s.is("anew") {
		s.history = []snapshot{{revision: life << 32}}
	} else {
		s.history = []snapshot{{revision: life * 1_000_000}}
	}
}

func (s *registry) OnTimer(c *Context, timer Value) {
	if t, ok := timer.(LeaseEnd); ok {
		if s.is("lease-end-clears-tombstone") {
			delete(s.deregistered, t.ID)
		}
		s.remove(c, t.ID)
	}
}

func (s *registry) OnMessage(c *Context, from string, message Value) {
	switch m := message.(type) {
	case Registration:
		s.register(c, m)
		c.Send(from, Registered{ID: m.Instance.ID})
	case Deregistration:
		s.deregister(c, m.ID)
		c.Send(from, Deregistered{ID: m.ID})
	case Lookup:
		s.onLookup(c, from, m)
	case Watch:
		if s.knows(2) {
			s.onWatch(c, from, m)
		}
	}
}

func (s *registry) register(c *Context, m Registration) {
	id := m.Instance.ID
	if s.deregistered[id] {
		return
	}
	if _, listed := s.members[id]; !listed {
		s.members[id] = m
		s.commit(c)
	} else if s.is("quick-renewal-skipped") && c.Now()-s.renewedAt[id] < s.config.Lease/10 {
		return
	}
	s.renew(c, id)
	if s.is("lease-by-address") {
		for _, other := range s.latest().list(m.Service) {
			if other.Address == m.Instance.Address {
				s.renew(c, other.ID)
			}
		}
	}
}

func (s *registry) renew(c *Context, id string) {
	if !s.knows(2) {
		return
	}
	lease := s.config.Lease
	if s.is("cautious") {
		lease += 90 * time.Millisecond
	}
	s.renewedAt[id] = c.Now()
	c.SetTimer(LeaseEnd{ID: id}, lease)
}

func (s *registry) deregister(c *Context, id string) {
	_, seen := s.renewedAt[id]
	_, listed := s.members[id]
	if s.is("expired-leaves-no-tombstone") && seen && !listed {
		return
	}
	s.deregistered[id] = true
	s.remove(c, id)
}

func (s *registry) remove(c *Context, id string) {
	if _, listed := s.members[id]; listed {
		delete(s.members, id)
		s.commit(c)
	}
}

func (s *registry) latest() snapshot { return s.history[len(s.history)-1] }

func (s *registry) at(revision uint64) (snapshot, bool) {
	for _, p := range s.history {
		if p.revision == revision {
			return p, true
		}
	}
	return snapshot{}, false
}

// commit makes a new revision of the members, and tells those who wait for it.
func (s *registry) commit(c *Context) {
	if s.is("life-synced-late") {
		c.Sync()
	}
	next := snapshot{revision: s.latest().revision}
	if s.is("anew") {
		next.revision += 7
	} else if s.knows(2) {
		next.revision++
	}
	for _, id := range sortedKeys(s.members) {
		next.members = append(next.members, s.members[id])
	}
	s.history = append(s.history, next)
	if len(s.history) > 1 && len(s.history) > int(s.config.RevisionsKept) && !s.is("cautious") {
		s.history = s.history[1:]
	}
	var waiting []watcher
	for _, w := range s.watchers {
		if s.is("by-chance") && w.since.revision < s.history[0].revision {
			c.Send(w.sender, Compacted{Service: w.service, Revision: w.since.revision})
		} else if !s.tell(c, w) {
			waiting = append(waiting, w)
		}
	}
	s.watchers = waiting
}

func (s *registry) onLookup(c *Context, from string, m Lookup) {
	p := s.latest()
	if !s.knows(2) {
		c.Send(from, Instances{Service: m.Service, Instances: p.list(m.Service), IsLast: true})
		return
	}
	if m.Revision != 0 {
		var kept bool
		if p, kept = s.at(m.Revision); !kept {
			c.Send(from, Compacted{Service: m.Service, Revision: m.Revision})
			return
		}
	}
	list := p.list(m.Service)
	if !s.is("cursor-must-exist") || hasID(list, m.After) {
		for len(list) > 0 && list[0].ID <= m.After {
			list = list[1:]
		}
	}
	isLast := m.Limit == 0 || len(list) <= int(m.Limit)
	if !isLast {
		list = list[:m.Limit]
	}
	c.Send(from, Instances{Service: m.Service, Revision: p.revision, Instances: list, IsLast: isLast})
}

func (s *registry) onWatch(c *Context, from string, m Watch) {
	since, kept := s.at(m.Revision)
	if s.is("oldest-revision-unwatchable") && len(s.history) >= int(s.config.RevisionsKept) {
		kept = kept && m.Revision > s.history[0].revision
	}
	for i, old := range s.watchers {
		if old.sender != from || old.service != m.Service {
			continue
		}
		if s.is("older-watch-ignored") && kept && m.Revision < old.since.revision {
			return
		}
		if kept || !s.is("compacted-keeps-old-watch") {
			s.watchers = append(s.watchers[:i], s.watchers[i+1:]...)
		}
		break
	}
	if !kept {
		c.Send(from, Compacted{Service: m.Service, Revision: m.Revision})
	} else if w := (watcher{from, m.Service, since}); !s.tell(c, w) {
		s.watchers = append(s.watchers, w)
	}
}

// tell answers a watcher if its list differs, and says whether it did.
func (s *registry) tell(c *Context, w watcher) bool {
	then, now := w.since.list(w.service), s.latest().list(w.service)
	changes := Changes{Service: w.service, Since: w.since.revision, Revision: s.latest().revision}
	for _, instance := range now {
		if !hasID(then, instance.ID) {
			changes.Joined = append(changes.Joined, instance)
		}
	}
	if s.is("left-has-passers-by") {
		for _, p := range s.history {
			for _, instance := range p.list(w.service) {
				if p.revision > w.since.revision && !hasID(then, instance.ID) {
					then = append(then, instance)
				}
			}
		}
	}
	for _, instance := range then {
		if !hasID(now, instance.ID) {
			changes.Left = append(changes.Left, instance.ID)
		}
	}
	if len(changes.Joined)+len(changes.Left) == 0 {
		return false
	}
	c.Send(w.sender, changes)
	return true
}

// --- The caller ---

type breaker struct {
	failures  uint32 // in a row
	open      bool
	openUntil time.Duration
	probing   bool
	openings  int // tells the attempts that were under way when it opened
	underWay  int
}

type attempt struct {
	address  string
	sentAt   time.Duration
	breaker  *breaker
	openings int
	isProbe  bool
}

type request struct {
	from      string
	call      Call
	due       time.Duration
	visited   []string // the address of each attempt
	current   *attempt
	mayBeDone bool
	answer    Status // empty while it is worked on

	// What two wrong variants settle before the pause.
	plannedAddress string
	plannedWait    time.Duration
}

type caller struct {
	variant
	config ServiceConfig

	list         []Instance
	revision     uint64 // 0 until there is a list
	askedForList bool
	leftAt       map[string]time.Duration // by address
	doubted      bool                     // at the last change of the list

	requests map[uint64]*request
	breakers map[string]*breaker
	busy     map[string]int
	lastTurn string
	budget   int
}

func (s *caller) OnStart(c *Context, _ []Value) {
	s.leftAt = map[string]time.Duration{}
	s.requests = map[uint64]*request{}
	s.breakers = map[string]*breaker{}
	s.busy = map[string]int{}
	s.budget = int(s.config.RetryBurst) * oneToken
	s.ask(c, true)
}

func (s *caller) OnTimer(c *Context, timer Value) {
	switch t := timer.(type) {
	case WatchInterval:
		s.ask(c, s.revision == 0 || s.askedForList && !s.is("cautious"))
	case CallTimeout:
		s.endAttempt(c, s.requests[t.Request], StatusTimedOut)
	case RetryPause:
		s.afterPause(c, s.requests[t.Request])
	}
}

func (s *caller) OnMessage(c *Context, from string, message Value) {
	if s.is("stale-answer-delays-asking") && from == s.config.Registry {
		c.SetTimer(WatchInterval{}, s.config.WatchInterval)
	}
	switch m := message.(type) {
	case Instances:
		s.onInstances(c, m)
	case Changes:
		s.onChanges(c, m)
	case Compacted:
		s.onCompacted(c, m)
	case Call:
		s.onCall(c, from, m)
	case CallReply:
		s.onCallReply(c, from, m)
	}
}

// --- Its list ---

func (s *caller) ask(c *Context, forList bool) {
	s.askedForList = forList
	if forList {
		c.Send(s.config.Registry, Lookup{Service: s.config.Service})
	} else {
		c.Send(s.config.Registry, Watch{Service: s.config.Service, Revision: s.revision})
	}
	c.SetTimer(WatchInterval{}, s.config.WatchInterval)
}

func (s *caller) onInstances(c *Context, m Instances) {
	if m.Revision < s.revision || !s.askedForList && (m.Revision == s.revision || s.is("cautious")) {
		return
	}
	if s.is("relist-resets-breakers") {
		s.breakers = map[string]*breaker{}
	}
	s.take(c, m.Revision, m.Instances)
}

func (s *caller) onChanges(c *Context, m Changes) {
	if s.revision == 0 || m.Since != s.revision || m.Revision < s.revision || s.askedForList && s.is("cautious") {
		return
	}
	var list []Instance
	for _, instance := range s.list {
		if !contains(m.Left, instance.ID) {
			list = append(list, instance)
		}
	}
	for _, instance := range m.Joined {
		if !s.is("known-address-not-added") || !contains(addressesOf(list), instance.Address) {
			list = append(list, instance)
		}
	}
	s.take(c, m.Revision, list)
}

func (s *caller) onCompacted(c *Context, m Compacted) {
	if m.Revision != s.revision {
		return
	}
	if s.is("compacted-forgets-revision") {
		s.revision = 0
	}
	s.ask(c, true)
}

func (s *caller) take(c *Context, revision uint64, list []Instance) {
	listed := addressesOf(list)
	for _, address := range addressesOf(s.list) {
		_, leftBefore := s.leftAt[address]
		if !contains(listed, address) && !(leftBefore && s.is("first-leaving-counts")) {
			s.leftAt[address] = c.Now()
		}
	}
	if s.is("anew") {
		for _, instance := range list {
			if !hasID(s.list, instance.ID) {
				delete(s.breakers, instance.Address)
			}
		}
	}
	s.list, s.revision = list, revision
	s.doubted = len(s.missed(c, listed)) > len(listed)
	s.ask(c, false)
}

func (s *caller) missed(c *Context, listed []string) []string {
	var missed []string
	for _, address := range sortedKeys(s.leftAt) {
		if !contains(listed, address) && c.Now()-s.leftAt[address] < s.config.Grace {
			missed = append(missed, address)
		}
	}
	return missed
}

// callable gives the addresses that may be called now, in their order.
func (s *caller) callable(c *Context) []string {
	addresses := addressesOf(s.list)
	missed := s.missed(c, addresses)
	doubts := len(missed) > len(addresses)
	if s.is("doubt-only-on-change") {
		doubts = s.doubted
	}
	if doubts && s.knows(6) {
		addresses = append(addresses, missed...)
		sort.Strings(addresses)
	}
	return filter(addresses, func(address string) bool { return s.admits(c, s.breakerOf(address)) })
}

// choose gives the address for the next attempt, or "" if there is none.
func (s *caller) choose(c *Context, r *request) string {
	choice := s.callable(c)
	if len(choice) == 0 {
		return ""
	}
	if fresh := filter(choice, func(a string) bool { return !contains(r.visited, a) }); len(fresh) > 0 {
		choice = fresh
	}
	if s.is("least-busy") {
		least := s.busy[choice[0]]
		for _, address := range choice {
			if s.busy[address] < least {
				least = s.busy[address]
			}
		}
		choice = filter(choice, func(a string) bool { return s.busy[a] == least })
	}
	// Retries take no turn: that would skew the shares of the first attempts.
	if len(r.visited) > 0 || s.is("by-chance") || s.is("least-busy") {
		return choice[c.Random().Intn(len(choice))]
	}
	if behind := filter(choice, func(a string) bool { return a > s.lastTurn }); len(behind) > 0 {
		choice = behind
	}
	s.lastTurn = choice[0]
	return s.lastTurn
}

// --- Its calls ---

func (s *caller) onCall(c *Context, from string, m Call) {
	if r := s.requests[m.Request]; r != nil && !s.takesAsNew(r) {
		s.onCallAgain(c, from, m, r)
		return
	}
	s.earn()
	r := &request{from: from, call: m, due: c.Now() + m.Within}
	s.requests[m.Request] = r
	s.beginAttempt(c, r)
}

func (s *caller) takesAsNew(r *request) bool {
	return s.is("by-chance") && r.answer != "" && (s.isRepeatable(r) || r.answer == StatusUnavailable)
}

func (s *caller) isRepeatable(r *request) bool {
	return !s.knows(4) || s.config.KnowsKeys || r.call.Action != ActionCharge
}

func (s *caller) onCallAgain(c *Context, from string, m Call, r *request) {
	if s.is("duplicates-earn-tokens") {
		s.earn()
	}
	switch {
	case r.answer == "":
		if s.is("duplicate-extends-deadline") {
			r.due = c.Now() + m.Within
		}
	case s.is("repeats-old-attempt"):
		c.Send(from, CallReply{Request: m.Request, Attempt: r.call.Attempt, Status: r.answer})
	case !s.is("cautious"):
		c.Send(from, CallReply{Request: m.Request, Attempt: m.Attempt, Status: r.answer})
	}
}

func (s *caller) waitFor(c *Context, r *request) time.Duration {
	if left := r.due - c.Now(); s.knows(4) && left < s.config.CallTimeout {
		return left
	}
	return s.config.CallTimeout
}

func (s *caller) keyFor(r *request) string {
	key := r.call.Key
	if s.is("retry-replaces-key") && len(r.visited) > 1 {
		key = ""
	}
	switch {
	case !s.knows(4):
		return ""
	case key != "" || r.call.Action != ActionCharge:
		return key
	case s.is("key-has-upper-attempt"):
		return strconv.FormatUint(r.call.Request, 10) + "/" + strconv.Itoa(int(r.call.Attempt))
	case s.is("anew"):
		return "request-" + strconv.FormatUint(r.call.Request, 16)
	}
	return strconv.FormatUint(r.call.Request, 10)
}

func (s *caller) beginAttempt(c *Context, r *request) {
	if s.knows(4) && r.due-c.Now() <= s.config.TravelTime {
		s.giveUp(c, r)
		return
	}
	address := r.plannedAddress
	if address == "" {
		address = s.choose(c, r)
	}
	if address == "" {
		s.giveUp(c, r)
		return
	}
	wait := r.plannedWait
	if wait == 0 {
		wait = s.waitFor(c, r)
	}
	within := wait
	if s.knows(4) {
		within -= s.config.TravelTime
	}
	r.visited = append(r.visited, address)
	number := uint32(len(r.visited))
	b := s.breakerOf(address)
	r.current = &attempt{address: address, sentAt: c.Now(), breaker: b, openings: b.openings, isProbe: b.open}
	if b.open && !(s.is("retry-takes-no-probe-slot") && number > 1) {
		b.probing = true
	}
	b.underWay++
	s.busy[address]++
	c.Send(address, Call{
		Request: r.call.Request, Attempt: number, Action: r.call.Action, Key: s.keyFor(r), Within: within,
	})
	c.SetTimer(CallTimeout{Request: r.call.Request, Attempt: number}, wait)
}

func (s *caller) onCallReply(c *Context, from string, m CallReply) {
	r := s.requests[m.Request]
	if r == nil || m.Attempt == 0 || int(m.Attempt) > len(r.visited) || r.visited[m.Attempt-1] != from {
		return
	}
	switch {
	case r.current != nil && int(m.Attempt) == len(r.visited):
		c.CancelTimer(CallTimeout{Request: m.Request, Attempt: m.Attempt})
		s.endAttempt(c, r, m.Status)
	case s.is("least-busy") && m.Status == StatusOK && r.answer == "":
		// An attempt that is still under way is counted at its end.
		c.CancelTimer(RetryPause{Request: m.Request})
		s.finish(c, r, StatusOK)
	case s.is("late-refusal-clears-doubt") && m.Status == StatusRefused:
		r.mayBeDone = false
	case s.is("late-ok-clears-count") && m.Status == StatusOK:
		s.breakerOf(from).failures = 0
	}
}

func (s *caller) endAttempt(c *Context, r *request, status Status) {
	a := r.current
	r.current = nil
	a.breaker.underWay--
	s.busy[a.address]--
	if s.knows(5) {
		s.count(c, a, status)
		s.measure(c, r, a, status)
	}
	if r.answer != "" {
		return
	}
	if status == StatusTimedOut || status == StatusUnknown {
		r.mayBeDone = true
	}
	switch status {
	case StatusOK, StatusInvalid:
		s.finish(c, r, status)
	case StatusRefused, StatusTimedOut:
		s.retry(c, r)
	default:
		s.giveUp(c, r)
	}
}

func (s *caller) retry(c *Context, r *request) {
	if len(r.visited) >= int(s.config.Attempts) || r.mayBeDone && !s.isRepeatable(r) {
		s.giveUp(c, r)
		return
	}
	if !s.knows(5) {
		s.beginAttempt(c, r)
		return
	}
	pause := s.drawPause(c, len(r.visited))
	tooLate := r.due-c.Now()-pause <= s.config.TravelTime
	nobody := s.is("least-busy") && len(s.callable(c)) == 0
	if tooLate || nobody || !s.is("by-chance") && !s.pay() {
		s.giveUp(c, r)
		return
	}
	if s.is("target-before-pause") {
		r.plannedAddress = s.choose(c, r)
	}
	if s.is("wait-from-before-pause") {
		r.plannedWait = s.waitFor(c, r)
	}
	c.SetTimer(RetryPause{Request: r.call.Request}, pause)
}

func (s *caller) afterPause(c *Context, r *request) {
	if s.is("by-chance") && (len(s.callable(c)) == 0 || !s.pay()) {
		s.giveUp(c, r)
		return
	}
	s.beginAttempt(c, r)
}

func (s *caller) giveUp(c *Context, r *request) {
	if r.mayBeDone {
		s.finish(c, r, StatusUnknown)
	} else {
		s.finish(c, r, StatusUnavailable)
	}
}

func (s *caller) finish(c *Context, r *request, status Status) {
	r.answer = status
	c.Send(r.from, CallReply{Request: r.call.Request, Attempt: r.call.Attempt, Status: status})
}

// --- Its limits ---

func (s *caller) earn() {
	s.budget += int(s.config.RetryPercent)
	if most := int(s.config.RetryBurst) * oneToken; s.budget > most {
		s.budget = most
	}
}

func (s *caller) pay() bool {
	if s.budget < oneToken {
		return false
	}
	s.budget -= oneToken
	return true
}

// drawPause draws the pause before a retry; the first one is number 1.
func (s *caller) drawPause(c *Context, retry int) time.Duration {
	limit, most := s.config.Backoff, s.config.BackoffMax
	for i := 1; i < retry && limit < time.Hour; i++ {
		limit *= 2
	}
	if limit > most && !s.is("jitter-before-cap") {
		limit = most
	}
	var least time.Duration
	if s.is("by-chance") || s.is("cautious") {
		least = limit / 2
	}
	if pause := least + time.Duration(c.Random().Int63n(int64(limit-least)+1)); pause < most {
		return pause
	}
	return most
}

func (s *caller) breakerOf(address string) *breaker {
	if s.breakers[address] == nil {
		s.breakers[address] = &breaker{}
	}
	return s.breakers[address]
}

func (s *caller) admits(c *Context, b *breaker) bool {
	holdsBack := b.underWay > 0 && (s.is("cautious") || s.is("anew"))
	return !b.open || c.Now() >= b.openUntil && !b.probing && !holdsBack
}

// count tells a breaker how an attempt has ended.
func (s *caller) count(c *Context, a *attempt, status Status) {
	b := a.breaker
	if a.openings != b.openings && !s.is("anew") {
		return
	}
	if s.is("invalid-keeps-probe") && a.isProbe && status == StatusInvalid {
		return
	}
	b.probing = false
	if status == StatusOK || status == StatusInvalid {
		if !(s.is("count-survives-probe") && a.isProbe) {
			b.failures = 0
		}
		b.open = false
		return
	}
	b.failures++
	if b.open || b.failures >= s.config.OpenAfter {
		b.open, b.openUntil = true, c.Now()+s.config.OpenTime
		b.openings++
	}
}

func (s *caller) measure(c *Context, r *request, a *attempt, status Status) {
	metric := Attempted{Series: s.config.Service, Status: status, Took: c.Now() - a.sentAt}
	if s.is("anew") {
		metric.Series += "/" + string(r.call.Action)
	}
	if s.is("took-is-call-timeout") && status == StatusTimedOut {
		metric.Took = s.config.CallTimeout
	}
	c.Emit(metric)
}

// --- Lists ---

func sortedKeys[V any](m map[string]V) []string {
	keys := make([]string, 0, len(m))
	for key := range m {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	return keys
}

func addressesOf(list []Instance) []string {
	set := map[string]bool{}
	for _, instance := range list {
		set[instance.Address] = true
	}
	return sortedKeys(set)
}

func hasID(list []Instance, id string) bool {
	for _, instance := range list {
		if instance.ID == id {
			return true
		}
	}
	return false
}

func contains(list []string, wanted string) bool {
	for _, item := range list {
		if item == wanted {
			return true
		}
	}
	return false
}

func filter(list []string, keeps func(string) bool) []string {
	var kept []string
	for _, item := range list {
		if keeps(item) {
			kept = append(kept, item)
		}
	}
	return kept
}
