// A load balancer: smooth turns, the better of two by load, probes, ejection and retries.
//
// It has no disk. What must hold: a call counts as in flight from the pick to its end, and it ends
// once, by an answer, an error or a time-out.
package main

import (
	"math"
	"reflect"
	"time"
)

type RequestNumber = uint64 // no two requests have the same

// What the balancer knows of a backend.
type Known struct {
	name         string
	weight       int
	state        State
	since        time.Duration // when it joined or came back
	answered     uint64        // the latest probe that counts as answered
	goodProbes   uint32        // in a row, as the next three
	failedProbes uint32
	failedCalls  uint32
	ejections    uint32
	reported     int // requests that it had at its latest probe
}

// A request with a call under way. The last backend that was tried has it now.
type Open struct {
	client     string
	tried      []string
	isAnswered bool // one that was tried before has served it, though late
}

type Balancer struct {
	config   BalancerConfig
	version  uint64
	backends []*Known       // not a map: their order decides between equals, and must not vary
	credit   map[string]int // of each backend, for the next turn
	open     map[RequestNumber]*Open
	inFlight map[string]int // calls; also of a backend that has left the list
	probe    uint64
	requests int
	retries  int
}

// --- Start, timers, messages ---

func (b *Balancer) OnStart(context *Context, disk []Value) {
	context.Config(&b.config)
	b.credit = map[string]int{}
	b.open = map[RequestNumber]*Open{}
	b.inFlight = map[string]int{}
	b.adopt(context, b.config.Backends)
	b.beginRotation(context)
	context.SetTimer(ProbeInterval{}, b.config.ProbeInterval)
}

func (b *Balancer) beginRotation(context *Context) {
	round := uint64(totalWeight(b.backends))
	if round == 0 {
		return
	}
	for turns := b.firstTurn(context) % round; turns > 0; turns-- {
		b.takeTurn(b.backends)
	}
}

func (b *Balancer) firstTurn(context *Context) uint64 {
	if b.config.FirstTurn != nil {
		return *b.config.FirstTurn
	}
	return uint64(context.Random().Intn(1_000_000))
}

func (b *Balancer) OnTimer(context *Context, timer Value) {
	switch t := timer.(type) {
	case ProbeInterval:
		b.onProbeInterval(context)
	case CallTimeout:
		b.onCallTimeout(context, t)
	case EjectionEnd:
		b.onEjectionEnd(context, t)
	}
}

func (b *Balancer) OnMessage(context *Context, from string, message Value) {
	switch m := message.(type) {
	case Request:
		b.onRequest(context, from, m)
	case CallReply:
		b.onCallReply(context, m)
	case SetBackends:
		b.onSetBackends(context, from, m)
	case ProbeReply:
		b.onProbeReply(context, from, m)
	}
}

// --- A request comes, and its call ends ---

func (b *Balancer) onRequest(context *Context, from string, m Request) {
	if b.open[m.Request] != nil {
		return
	}
	b.open[m.Request] = &Open{client: from}
	b.requests++
	b.call(context, m.Request)
}

func (b *Balancer) call(context *Context, request RequestNumber) {
	one := b.open[request]
	known := b.pick(context, one.tried)
	if known == nil {
		b.answer(context, request, StatusUnavailable)
		return
	}
	one.tried = append(one.tried, known.name)
	b.inFlight[known.name]++
	attempt := uint32(len(one.tried))
	context.Send(known.name, Call{request, attempt})
	context.SetTimer(CallTimeout{request, attempt}, b.config.CallTimeout)
}

func (b *Balancer) onCallReply(context *Context, m CallReply) {
	b.endCall(context, m.Request, m.Attempt, m.Status)
	one := b.open[m.Request]
	if one != nil && m.Status == StatusOK && !one.isAnswered {
		one.isAnswered = true // the call that is under way runs to its end
		context.Send(one.client, Response{m.Request, StatusOK})
	}
}

func (b *Balancer) onCallTimeout(context *Context, t CallTimeout) {
	b.endCall(context, t.Request, t.Attempt, StatusFailed)
}

func (b *Balancer) endCall(context *Context, request RequestNumber, attempt uint32, status Status) {
	one := b.open[request]
	if one == nil || len(one.tried) != int(attempt) {
		return // it had ended before
	}
	context.CancelTimer(CallTimeout{request, attempt})
	name := one.tried[len(one.tried)-1]
	b.inFlight[name]--
	if known := b.find(name); known != nil {
		b.countOutcome(context, known, status)
	}
	switch {
	case status == StatusOK || one.isAnswered:
		b.answer(context, request, StatusOK)
	case b.mayRetry(attempt):
		b.retries++
		b.call(context, request)
	default:
		b.answer(context, request, StatusFailed)
	}
}

func (b *Balancer) mayRetry(attempt uint32) bool {
	budget := int(b.config.RetryPercent)*b.requests + 100*int(b.config.RetryBurst)
	return attempt < b.config.Attempts && 100*b.retries < budget
}

func (b *Balancer) answer(context *Context, request RequestNumber, status Status) {
	one := b.open[request]
	delete(b.open, request)
	if !one.isAnswered {
		context.Send(one.client, Response{request, status})
	}
}

// --- The list ---

func (b *Balancer) onSetBackends(context *Context, from string, m SetBackends) {
	if m.Version > b.version {
		b.version = m.Version
		b.adopt(context, m.Backends)
	}
	context.Send(from, BackendsSet{b.version})
}

func (b *Balancer) adopt(context *Context, backends []Backend) {
	before := b.weights()
	var adopted []*Known
	for _, one := range backends {
		known := b.find(one.Name)
		if known == nil {
			known = &Known{
				name: one.Name, state: StateAvailable, since: context.Now(), answered: b.probe,
			}
		}
		known.weight = int(one.Weight)
		adopted = append(adopted, known)
	}
	b.backends = adopted
	if !reflect.DeepEqual(b.weights(), before) { // else the turns go on
		b.credit = map[string]int{}
	}
}

func (b *Balancer) weights() map[string]int {
	weights := map[string]int{}
	for _, known := range b.backends {
		weights[known.name] = known.weight
	}
	return weights
}

// Nil: it is not in the list.
func (b *Balancer) find(name string) *Known {
	for _, known := range b.backends {
		if known.name == name {
			return known
		}
	}
	return nil
}

// --- Health ---

func (b *Balancer) onProbeInterval(context *Context) {
	for _, known := range b.backends {
		if known.answered == b.probe {
			continue
		}
		known.goodProbes = 0
		known.failedProbes++
		if known.state != StateDown && known.failedProbes >= b.config.DownAfter {
			b.mark(context, known, StateDown)
		}
	}
	b.probe++
	for _, known := range b.backends {
		context.Send(known.name, Probe{b.probe})
	}
	context.SetTimer(ProbeInterval{}, b.config.ProbeInterval)
}

func (b *Balancer) onProbeReply(context *Context, from string, m ProbeReply) {
	known := b.find(from)
	if known == nil || m.Probe != b.probe || known.answered == b.probe {
		return
	}
	known.answered = b.probe
	known.failedProbes = 0
	known.goodProbes++
	known.reported = int(m.Requests)
	if known.state == StateDown && known.goodProbes >= b.config.UpAfter {
		b.mark(context, known, StateAvailable)
	}
}

func (b *Balancer) countOutcome(context *Context, known *Known, status Status) {
	if status == StatusOK {
		known.failedCalls = 0
		known.ejections = 0
		return
	}
	known.failedCalls++
	ejected := len(b.inState(StateEjected))
	hasRoom := ejected == 0 || 100*ejected < int(b.config.EjectedPercent)*len(b.backends)
	isOutlier := known.failedCalls >= b.config.EjectAfter
	if known.state == StateAvailable && isOutlier && hasRoom {
		known.ejections++
		b.mark(context, known, StateEjected)
		duration := b.config.EjectionTime * time.Duration(known.ejections)
		context.SetTimer(EjectionEnd{known.name}, duration)
	}
}

func (b *Balancer) onEjectionEnd(context *Context, t EjectionEnd) {
	if known := b.find(t.Backend); known != nil && known.state == StateEjected {
		b.mark(context, known, StateAvailable)
	}
}

func (b *Balancer) mark(context *Context, known *Known, state State) {
	known.state = state
	if state == StateAvailable {
		known.since = context.Now()
		known.failedCalls = 0
	}
	b.credit = map[string]int{}
	context.Emit(Marked{known.name, state})
}

func (b *Balancer) inState(state State) []*Known {
	return filter(b.backends, func(known *Known) bool { return known.state == state })
}

// --- Who gets it? ---

func (b *Balancer) usable() []*Known {
	available := b.inState(StateAvailable)
	if 100*len(available) < int(b.config.PanicPercent)*len(b.backends) {
		available = b.backends
	}
	return filter(available, func(known *Known) bool { return known.weight > 0 })
}

// Nil: there is no backend.
func (b *Balancer) pick(context *Context, tried []string) *Known {
	usable := b.usable()
	if len(usable) == 0 {
		return nil
	}
	fresh := freshest(usable, tried)
	if b.config.Policy != PolicyRoundRobin {
		return b.betterOfTwo(context, fresh)
	}
	for {
		if known := b.takeTurn(usable); contains(fresh, known) {
			return known
		}
	}
}

// Those that were not asked yet; else all but the one that has just failed; else that one.
func freshest(usable []*Known, tried []string) []*Known {
	unasked := filter(usable, func(known *Known) bool { return !contains(tried, known.name) })
	if len(unasked) > 0 {
		return unasked
	}
	others := filter(usable, func(known *Known) bool { return known.name != tried[len(tried)-1] })
	if len(others) > 0 {
		return others
	}
	return usable
}

// Each has its weight in credit; the richest is picked, and pays for all.
func (b *Balancer) takeTurn(usable []*Known) *Known {
	richest := usable[0]
	for _, known := range usable {
		b.credit[known.name] += known.weight
		if b.credit[known.name] > b.credit[richest.name] {
			richest = known
		}
	}
	b.credit[richest.name] -= totalWeight(usable)
	return richest
}

// Not the best of all: balancers that know the same would all pick the same.
func (b *Balancer) betterOfTwo(context *Context, fresh []*Known) *Known {
	if len(fresh) == 1 {
		return fresh[0]
	}
	order := context.Random().Perm(len(fresh))
	one, other := fresh[order[0]], fresh[order[1]]
	if b.load(context, other) < b.load(context, one) {
		return other
	}
	return one
}

func (b *Balancer) load(context *Context, known *Known) float64 {
	requests := known.reported
	if b.config.Policy == PolicyLeastRequests {
		requests = b.inFlight[known.name]
	}
	warmth := 1.0
	if age := context.Now() - known.since; age < b.config.SlowStart {
		warmth = math.Max(0.1, float64(age)/float64(b.config.SlowStart))
	}
	return float64(requests+1) / (float64(known.weight) * warmth)
}

// --- Slices ---

func totalWeight(backends []*Known) int {
	total := 0
	for _, known := range backends {
		total += known.weight
	}
	return total
}

func filter(backends []*Known, keeps func(*Known) bool) []*Known {
	var kept []*Known
	for _, known := range backends {
		if keeps(known) {
			kept = append(kept, known)
		}
	}
	return kept
}

func contains[Element comparable](elements []Element, wanted Element) bool {
	for _, one := range elements {
		if one == wanted {
			return true
		}
	}
	return false
}

func main() {
	Run(func() Node { return &Balancer{} })
}
