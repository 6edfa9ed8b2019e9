// A load balancer in many variants. The first argument names one: "plain", a stage of the ladder,
// or one of variants.txt, which says which are right and which are wrong.
package main

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// A server is all that is known of a backend. It outlives its place in the list, as its calls do.
type server struct {
	name   string
	weight uint64
	listed bool
	marked State // as last emitted

	inFlight      int64
	reported      int64
	reportedProbe uint64

	probe    uint64 // the latest one sent, 0 if none
	answered bool
	misses   uint32
	hits     uint32
	down     bool

	failures  uint32
	ejections uint32
	ejected   bool

	coldUntil time.Duration
	allowance float64 // the picks that it may still get while it is cold
}

func (b *server) state() State {
	switch {
	case b.down:
		return StateDown
	case b.ejected:
		return StateEjected
	}
	return StateAvailable
}

type request struct {
	client  string
	tried   []*server // by attempt
	running bool      // whether the latest call has not ended
	status  Status    // empty until the client has been told
	known   []*server // who was usable when it came
}

type Balancer struct {
	variant string
	stage   int
	config  BalancerConfig

	servers     map[string]*server
	list        []*server
	version     uint64
	lastVersion uint64 // of the list that arrived last

	turn     uint64
	round    []*server
	roundKey string // the backends and weights that the round was made for

	requests map[uint64]*request
	arrived  uint64
	retries  uint64
	probes   uint64
}

func (s *Balancer) is(variant string) bool { return s.variant == variant }
func (s *Balancer) knows(stage int) bool   { return s.stage >= stage }

// --- The three entries ---

func (s *Balancer) OnStart(c *Context, disk []Value) {
	c.Config(&s.config)
	s.servers = map[string]*server{}
	s.requests = map[uint64]*request{}
	for _, entry := range s.config.Backends {
		b := s.server(entry.Name)
		b.weight, b.listed = uint64(entry.Weight), true
		s.list = append(s.list, b)
	}
	s.turn = uint64(c.Random().Int31())
	if first := s.config.FirstTurn; first != nil && !(*first == 0 && s.is("zero-turn-unset")) {
		s.turn = *first
	}
	switch {
	case s.is("lazy"):
		c.SetTimer(ProbeInterval{}, s.config.ProbeInterval)
	case s.knows(3):
		s.onProbeInterval(c)
	}
}

func (s *Balancer) OnTimer(c *Context, timer Value) {
	switch t := timer.(type) {
	case ProbeInterval:
		s.onProbeInterval(c)
	case CallTimeout:
		s.onCallTimeout(c, t)
	case EjectionEnd:
		s.endEjection(c, s.server(t.Backend))
	}
}

func (s *Balancer) OnMessage(c *Context, from string, message Value) {
	switch m := message.(type) {
	case Request:
		s.onRequest(c, from, m)
	case CallReply:
		s.onCallReply(c, m)
	case SetBackends:
		if s.knows(2) {
			s.onSetBackends(c, from, m)
		}
	case ProbeReply:
		s.onProbeReply(c, s.server(from), m)
	}
}

func (s *Balancer) server(name string) *server {
	if s.servers[name] == nil {
		s.servers[name] = &server{name: name, marked: StateAvailable}
	}
	return s.servers[name]
}

// --- Requests and calls ---

func (s *Balancer) onRequest(c *Context, from string, m Request) {
	if r := s.requests[m.Request]; r != nil {
		s.onRequestAgain(c, m.Request, r)
		return
	}
	r := &request{client: from}
	s.requests[m.Request] = r
	s.arrived++
	pool := s.usable()
	if len(pool) == 0 {
		s.respond(c, m.Request, r, StatusUnavailable)
		return
	}
	if s.is("retry-from-old-list") {
		r.known = pool
	}
	s.call(c, m.Request, r, pool)
}

func (s *Balancer) onRequestAgain(c *Context, number uint64, r *request) {
	if s.is("duplicate-takes-turn") {
		s.turn++
	}
	if r.status != "" && !s.is("lazy") || s.is("duplicate-answered-early") {
		c.Send(r.client, Response{Request: number, Status: r.status})
	}
}

func (s *Balancer) call(c *Context, number uint64, r *request, pool []*server) {
	b := s.pick(c, pool, len(r.tried) > 0)
	b.inFlight++
	r.tried, r.running = append(r.tried, b), true
	attempt := uint32(len(r.tried))
	c.Send(b.name, Call{Request: number, Attempt: attempt})
	if s.knows(4) {
		c.SetTimer(CallTimeout{Request: number, Attempt: attempt}, s.config.CallTimeout)
	}
}

func (s *Balancer) respond(c *Context, number uint64, r *request, status Status) {
	if r.status == "" {
		r.status = status
		c.Send(r.client, Response{Request: number, Status: status})
	}
}

func (s *Balancer) onCallReply(c *Context, m CallReply) {
	r := s.requests[m.Request]
	if r == nil || m.Attempt == 0 || int(m.Attempt) > len(r.tried) {
		return // of an earlier life
	}
	current := int(m.Attempt) == len(r.tried)
	if s.is("old-failure-ends-retry") && m.Status != StatusOK {
		current = true
	}
	switch {
	case r.running && current:
		if s.knows(4) && !s.is("lazy") {
			c.CancelTimer(CallTimeout{Request: m.Request, Attempt: uint32(len(r.tried))})
		}
		s.endCall(c, m.Request, r, m.Status == StatusOK, false)
	case s.is("late-reply-ends-twice"):
		r.tried[m.Attempt-1].inFlight--
	}
	if m.Status == StatusOK && s.knows(5) && !s.is("late-ok-dropped") {
		s.respond(c, m.Request, r, StatusOK)
	}
}

func (s *Balancer) onCallTimeout(c *Context, t CallTimeout) {
	if r := s.requests[t.Request]; r != nil && r.running && int(t.Attempt) == len(r.tried) {
		s.endCall(c, t.Request, r, false, true)
	}
}

func (s *Balancer) endCall(c *Context, number uint64, r *request, ok, timedOut bool) {
	b := r.tried[len(r.tried)-1]
	r.running = false
	if b.inFlight > 0 {
		b.inFlight--
	}
	if s.knows(4) && !(timedOut && s.is("timeouts-never-eject")) {
		s.recordOutcome(c, b, ok)
	}
	if ok {
		s.respond(c, number, r, StatusOK)
	} else if r.status == "" && !s.retry(c, number, r) {
		s.respond(c, number, r, StatusFailed)
	}
}

// retry asks another backend if it may, and says whether it did.
func (s *Balancer) retry(c *Context, number uint64, r *request) bool {
	budget := s.arrived*uint64(s.config.RetryPercent)/100 + uint64(s.config.RetryBurst)
	if !s.knows(5) || s.retries >= budget {
		return false
	}
	pool := s.usable()
	if s.is("retry-from-old-list") {
		pool = r.known
	}
	pool = filter(pool, func(b *server) bool { return !contains(r.tried, b) })
	if len(pool) == 0 || len(r.tried) >= int(s.config.Attempts) {
		if s.is("budget-spent-on-nothing") {
			s.retries++
		}
		return false
	}
	s.retries++
	s.call(c, number, r, pool)
	return true
}

// --- Picking ---

// usable has those who may get a call now.
func (s *Balancer) usable() []*server {
	panics := s.panics()
	return filter(s.list, func(b *server) bool {
		if panics {
			return b.weight > 0 || s.is("panic-uses-drained")
		}
		return b.weight > 0 && b.state() == StateAvailable
	})
}

func (s *Balancer) panics() bool {
	available := len(filter(s.list, func(b *server) bool {
		return !b.down && (!b.ejected || s.is("panic-overlooks-ejected"))
	}))
	needed := len(s.list) * int(s.config.PanicPercent)
	if s.is("panic-rounds-down") {
		return available < needed/100
	}
	return available*100 < needed
}

func (s *Balancer) pick(c *Context, pool []*server, again bool) *server {
	policy := s.config.Policy
	if policy == PolicyLeastRequests && s.knows(4) || policy == PolicyLeastReported && s.knows(5) {
		return s.pickByLoad(c, pool)
	}
	if again {
		// A retry takes no turn, so that first attempts keep their order.
		return pool[c.Random().Intn(len(pool))]
	}
	return s.pickInTurn(c, pool)
}

func (s *Balancer) pickInTurn(c *Context, pool []*server) *server {
	key := ""
	for _, b := range pool {
		key += b.name + " "
		if !s.is("new-weights-ignored") {
			key += fmt.Sprint(b.weight, " ")
		}
	}
	if key != s.roundKey {
		if s.is("fresh-start") && s.round != nil {
			s.turn = uint64(c.Random().Int31())
		}
		s.round, s.roundKey = spread(pool), key
	}
	turn := s.turn
	s.turn++
	if s.is("absolute-of-int32") {
		signed := int64(int32(turn))
		if signed < 0 {
			signed = -signed
		}
		turn = uint64(signed)
	}
	return s.round[turn%uint64(len(s.round))]
}

// spread makes a full round. Each place goes to the one that is due first among those not ahead of
// their share. So none is ever a whole request off, nor two when counted from any other place.
func spread(pool []*server) []*server {
	total := uint64(0)
	for _, b := range pool {
		total += size(b)
	}
	round := make([]*server, 0, total)
	got := make([]uint64, len(pool))
	for place := uint64(1); place <= total; place++ {
		best := -1
		for i, b := range pool {
			if got[i]*total >= place*size(b) {
				continue
			}
			if best < 0 || (got[i]+1)*size(pool[best]) < (got[best]+1)*size(b) {
				best = i
			}
		}
		got[best]++
		round = append(round, pool[best])
	}
	return round
}

func (s *Balancer) pickByLoad(c *Context, pool []*server) *server {
	choice := filter(pool, func(b *server) bool { return !s.hasTheMost(b, pool) })
	warm := filter(choice, func(b *server) bool { return c.Now() >= b.coldUntil || b.allowance >= 1 })
	if len(warm) > 0 {
		choice = warm
	}
	c.Random().Shuffle(len(choice), func(i, j int) { choice[i], choice[j] = choice[j], choice[i] })
	if s.config.Policy == PolicyLeastReported {
		// The better of two out of three would be the same one for two thirds of all balancers,
		// and by chance for more than three quarters.
		if len(choice) >= 4 {
			choice = choice[:2]
		} else {
			choice = choice[:1]
		}
	} else if s.is("two-choices") && len(choice) > 2 {
		choice = choice[:2]
	}
	best := choice[0]
	for _, b := range choice[1:] {
		if s.lighter(b, best) {
			best = b
		}
	}
	s.chargeCold(c, pool, best)
	return best
}

// chargeCold lets each cold backend earn its part of this pick, and the picked one pay for it.
func (s *Balancer) chargeCold(c *Context, pool []*server, picked *server) {
	share := 1 / float64(len(pool))
	if s.is("two-choices") {
		share *= 1.4
	}
	for _, b := range pool {
		if c.Now() < b.coldUntil {
			if b.allowance < 1 {
				b.allowance += share
			}
			if b == picked {
				b.allowance--
			}
		}
	}
}

func (s *Balancer) hasTheMost(b *server, pool []*server) bool {
	return len(pool) > 1 && len(filter(pool, func(o *server) bool { return s.lighter(o, b) })) == len(pool)-1
}

func (s *Balancer) lighter(a, b *server) bool {
	if s.config.Policy == PolicyLeastRequests {
		return a.inFlight*int64(size(b)) < b.inFlight*int64(size(a))
	}
	if s.is("reports-ignore-weight") {
		return a.reported < b.reported
	}
	return a.reported*int64(size(b)) < b.reported*int64(size(a))
}

func (s *Balancer) makeCold(c *Context, b *server) {
	b.coldUntil, b.allowance = c.Now()+s.config.SlowStart, 0
}

// --- The list ---

func (s *Balancer) onSetBackends(c *Context, from string, m SetBackends) {
	newer := m.Version > s.version
	if s.is("compares-with-last-list") {
		newer = m.Version > s.lastVersion
		s.lastVersion = m.Version
	}
	if m.Version > s.version {
		s.version = m.Version
	}
	if newer {
		s.replaceList(c, m.Backends)
	}
	c.Send(from, BackendsSet{Version: s.version})
}

func (s *Balancer) replaceList(c *Context, entries []Backend) {
	old := s.list
	s.list = nil
	for _, entry := range entries {
		b := s.server(entry.Name)
		if !b.listed || b.weight == 0 {
			s.makeCold(c, b)
		}
		b.weight = uint64(entry.Weight)
		if !b.listed {
			s.join(c, b)
		}
		if s.is("list-clears-probe-counts") {
			b.misses, b.hits = 0, 0
		}
		s.list = append(s.list, b)
	}
	for _, b := range old {
		b.listed = contains(s.list, b)
	}
	if s.is("list-restarts-round") {
		s.turn = 0
	}
	// A shorter list allows fewer ejections.
	for out := s.ejectedOnes(); len(out) > s.ejectionLimit(); out = out[1:] {
		s.endEjection(c, out[0])
	}
}

func (s *Balancer) join(c *Context, b *server) {
	b.listed = true
	b.probe, b.misses, b.hits = 0, 0, 0
	if s.is("rejoin-zeroes-load") {
		b.inFlight = 0
	}
	if s.is("fresh-start") {
		b.down, b.ejected, b.failures, b.ejections = false, false, 0, 0
		c.CancelTimer(EjectionEnd{Backend: b.name})
	}
	s.announce(c, b)
}

// --- Probes ---

func (s *Balancer) onProbeInterval(c *Context) {
	for _, b := range s.list {
		if b.probe != 0 && !b.answered {
			s.recordMiss(c, b)
		}
		s.probes++
		b.probe, b.answered = s.probes, false
		c.Send(b.name, Probe{Probe: b.probe})
	}
	c.SetTimer(ProbeInterval{}, s.config.ProbeInterval)
}

func (s *Balancer) recordMiss(c *Context, b *server) {
	b.misses++
	if !(b.down && s.is("miss-keeps-hits")) {
		b.hits = 0
	}
	if !b.down && b.misses >= s.config.DownAfter {
		b.down = true
		s.announce(c, b)
	}
}

func (s *Balancer) onProbeReply(c *Context, b *server, m ProbeReply) {
	if m.Probe > s.probes {
		return // of an earlier life
	}
	if m.Probe > b.reportedProbe && !(m.Requests == 0 && s.is("zero-report-ignored")) {
		b.reported, b.reportedProbe = int64(m.Requests), m.Probe
	}
	if !b.listed || m.Probe != b.probe && !s.is("late-probe-counts") {
		return
	}
	if b.answered && !s.is("doubled-probe-counts") {
		return
	}
	b.answered, b.misses = true, 0
	b.hits++
	if !b.down || b.hits < s.config.UpAfter {
		return
	}
	b.down = false
	if s.is("weight-lost-on-recovery") && b.weight > 0 {
		b.weight = 1
	}
	if !s.is("warm-after-down") {
		s.makeCold(c, b)
	}
	s.announce(c, b)
}

func (s *Balancer) announce(c *Context, b *server) {
	if b.listed && b.marked != b.state() {
		b.marked = b.state()
		c.Emit(Marked{Backend: b.name, State: b.marked})
	}
}

// --- Ejection ---

func (s *Balancer) recordOutcome(c *Context, b *server, ok bool) {
	if b.ejected && (ok && s.is("deaf-while-ejected") || !ok && !s.is("stragglers-eject-again")) {
		return // what was under way belongs to the failures that it is out for
	}
	if ok {
		b.failures = 0
		if !s.is("ejections-never-forgiven") {
			b.ejections = 0
		}
		return
	}
	b.failures++
	due := b.failures >= s.config.EjectAfter
	if s.is("ejects-only-at-threshold") {
		due = b.failures == s.config.EjectAfter
	}
	if !due || !b.listed || b.down || !b.ejected && len(s.ejectedOnes()) >= s.ejectionLimit() {
		return
	}
	b.ejected, b.failures = true, 0
	b.ejections++
	c.SetTimer(EjectionEnd{Backend: b.name}, s.config.EjectionTime*time.Duration(b.ejections))
	s.announce(c, b)
}

func (s *Balancer) endEjection(c *Context, b *server) {
	if !b.ejected {
		return
	}
	b.ejected = false
	if s.is("ejection-end-clears-down") {
		b.down, b.misses = false, 0
	}
	if !s.is("warm-after-ejection") {
		s.makeCold(c, b)
	}
	s.announce(c, b)
}

func (s *Balancer) ejectedOnes() []*server {
	return filter(s.list, func(b *server) bool { return b.ejected })
}

func (s *Balancer) ejectionLimit() int {
	all := len(s.list)
	if s.is("limit-counts-removed") {
		all = len(s.servers)
	}
	if limit := (all*int(s.config.EjectedPercent) + 99) / 100; limit > 1 {
		return limit
	}
	return 1
}

// --- Helpers ---

// size is the weight as something that one can divide by.
func size(b *server) uint64 {
	if b.weight == 0 {
		return 1
	}
	return b.weight
}

func filter(all []*server, keep func(*server) bool) []*server {
	kept := []*server{}
	for _, b := range all {
		if keep(b) {
			kept = append(kept, b)
		}
	}
	return kept
}

func contains(all []*server, wanted *server) bool {
	return len(filter(all, func(b *server) bool { return b == wanted })) > 0
}

func main() {
	variant, stage := "plain", 5
	if len(os.Args) > 1 {
		variant = os.Args[1]
	}
	if number, err := strconv.Atoi(strings.TrimPrefix(variant, "stage-")); err == nil {
		stage = number
	}
	Run(func() Node { return &Balancer{variant: variant, stage: stage} })
}
