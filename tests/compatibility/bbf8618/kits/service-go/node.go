// Both halves of a service framework: a registry that keeps its latest states, and a caller that
// takes instances in turns.
package main

import (
	"sort"
	"strconv"
	"time"
)

const (
	revisionsPerLife = 1_000_000 // no life has as many changes
	wholeToken       = 100       // the budget counts hundredths
)

// Who is registered at one revision, by id.
type State map[string]Registration

type Watcher struct {
	name    string
	service string
}

// What a watcher knows. It has its own list, because its revision may be dropped while it waits.
type Known struct {
	revision uint64
	list     []Instance
}

// A request that is not answered yet.
type Work struct {
	sender   string
	call     Call
	due      time.Duration
	tried    []string       // the address of each attempt
	calledAt *time.Duration // nil while no attempt is under way
	inDoubt  bool           // an attempt may have been done
}

func (w *Work) attempts() uint32 { return uint32(len(w.tried)) }

func (w *Work) lastAddress() string { return w.tried[len(w.tried)-1] }

type Framework struct {
	config   ServiceConfig
	revision uint64 // a registry's latest; that of a caller's list, or 0 without one

	// A registry's.
	states  map[uint64]State // by revision
	ended   map[string]bool  // ids that have deregistered
	watches map[Watcher]Known

	// A caller's.
	instances map[string]string        // id: address
	leftAt    map[string]time.Duration // of the addresses that are no longer listed
	turns     []string                 // addresses; the one that was called last is the last
	works     map[uint64]*Work         // by request
	failures  map[string]uint32        // in a row, by address
	openUntil map[string]time.Duration // counts only after enough failures
	budget    uint32
}

// --- Start, timers, messages ---

func (f *Framework) OnStart(context *Context, disk []Value) {
	context.Config(&f.config)
	if f.config.Role == RoleRegistry {
		f.startRegistry(context, uint64(len(disk))+1)
	} else {
		f.startCaller(context)
	}
}

func (f *Framework) OnTimer(context *Context, timer Value) {
	switch t := timer.(type) {
	case LeaseEnd:
		f.onLeaseEnd(context, t)
	case WatchInterval:
		f.onWatchInterval(context)
	case CallTimeout:
		f.onCallTimeout(context, t)
	case RetryPause:
		f.onRetryPause(context, t)
	}
}

func (f *Framework) OnMessage(context *Context, from string, message Value) {
	switch m := message.(type) {
	case Registration:
		f.onRegistration(context, from, m)
	case Deregistration:
		f.onDeregistration(context, from, m)
	case Lookup:
		f.onLookup(context, from, m)
	case Watch:
		f.onWatch(context, from, m)
	case Instances:
		f.onInstances(context, m)
	case Changes:
		f.onChanges(context, m)
	case Compacted:
		f.onCompacted(context, from, m)
	case Call:
		f.onCall(context, from, m)
	case CallReply:
		f.onCallReply(context, from, m)
	}
}

// --- The registry ---

func (f *Framework) startRegistry(context *Context, life uint64) {
	context.Write(Started{Life: life})
	context.Sync() // or the next life might use the same revisions
	f.revision = life * revisionsPerLife
	f.states = map[uint64]State{f.revision: {}}
	f.ended = map[string]bool{}
	f.watches = map[Watcher]Known{}
}

func (f *Framework) onRegistration(context *Context, from string, m Registration) {
	id := m.Instance.ID
	context.Send(from, Registered{ID: id})
	if f.ended[id] {
		return
	}
	context.SetTimer(LeaseEnd{ID: id}, f.config.Lease)
	if !f.isRegistered(id) {
		state := f.copyOfLatest()
		state[id] = m
		f.change(context, state)
	}
}

func (f *Framework) onDeregistration(context *Context, from string, m Deregistration) {
	context.Send(from, Deregistered{ID: m.ID})
	f.ended[m.ID] = true
	f.remove(context, m.ID)
}

func (f *Framework) onLeaseEnd(context *Context, t LeaseEnd) {
	f.remove(context, t.ID)
}

func (f *Framework) remove(context *Context, id string) {
	if f.isRegistered(id) {
		state := f.copyOfLatest()
		delete(state, id)
		f.change(context, state)
	}
}

func (f *Framework) isRegistered(id string) bool {
	_, found := f.states[f.revision][id]
	return found
}

// A revision names the same lists for ever, so a change is made in a copy.
func (f *Framework) copyOfLatest() State {
	state := State{}
	for id, registration := range f.states[f.revision] {
		state[id] = registration
	}
	return state
}

func (f *Framework) change(context *Context, state State) {
	f.revision++
	f.states[f.revision] = state
	delete(f.states, f.revision-uint64(f.config.RevisionsKept))
	f.tell(context)
}

// In the order of the ids.
func (f *Framework) listOf(service string, revision uint64) []Instance {
	var list []Instance
	for _, registration := range f.states[revision] {
		if registration.Service == service {
			list = append(list, registration.Instance)
		}
	}
	sort.Slice(list, func(i, j int) bool { return list[i].ID < list[j].ID })
	return list
}

func (f *Framework) onLookup(context *Context, from string, m Lookup) {
	revision := m.Revision
	if revision == 0 {
		revision = f.revision
	}
	if _, isKept := f.states[revision]; !isKept {
		context.Send(from, Compacted{Service: m.Service, Revision: revision})
		return
	}
	list := f.listOf(m.Service, revision)
	first := sort.Search(len(list), func(i int) bool { return list[i].ID > m.After })
	part := list[first:]
	isLast := m.Limit == 0 || len(part) <= int(m.Limit)
	if !isLast {
		part = part[:m.Limit]
	}
	context.Send(from, Instances{
		Service: m.Service, Revision: revision, Instances: part, IsLast: isLast,
	})
}

func (f *Framework) onWatch(context *Context, from string, m Watch) {
	watcher := Watcher{from, m.Service}
	delete(f.watches, watcher)
	if _, isKept := f.states[m.Revision]; !isKept {
		context.Send(from, Compacted{Service: m.Service, Revision: m.Revision})
		return
	}
	f.watches[watcher] = Known{m.Revision, f.listOf(m.Service, m.Revision)}
	f.tell(context)
}

// Answers the watches whose list differs from the latest.
func (f *Framework) tell(context *Context) {
	for _, watcher := range f.watchers() {
		known := f.watches[watcher]
		latest := f.listOf(watcher.service, f.revision)
		joined, left := without(latest, known.list), without(known.list, latest)
		if len(joined) > 0 || len(left) > 0 {
			delete(f.watches, watcher)
			context.Send(watcher.name, Changes{
				Service: watcher.service, Since: known.revision, Revision: f.revision,
				Joined: joined, Left: idsOf(left),
			})
		}
	}
}

// Sorted, because the order of a map is random and a run must be repeatable.
func (f *Framework) watchers() []Watcher {
	var all []Watcher
	for watcher := range f.watches {
		all = append(all, watcher)
	}
	sort.Slice(all, func(i, j int) bool {
		if all[i].name != all[j].name {
			return all[i].name < all[j].name
		}
		return all[i].service < all[j].service
	})
	return all
}

// --- The caller: who is there ---

func (f *Framework) startCaller(context *Context) {
	f.instances = map[string]string{}
	f.leftAt = map[string]time.Duration{}
	f.works = map[uint64]*Work{}
	f.failures = map[string]uint32{}
	f.openUntil = map[string]time.Duration{}
	f.budget = wholeToken * f.config.RetryBurst
	f.ask(context)
}

func (f *Framework) ask(context *Context) {
	if f.revision == 0 {
		context.Send(f.config.Registry, Lookup{Service: f.config.Service})
	} else {
		context.Send(f.config.Registry, Watch{Service: f.config.Service, Revision: f.revision})
	}
	context.SetTimer(WatchInterval{}, f.config.WatchInterval)
}

func (f *Framework) onWatchInterval(context *Context) {
	f.ask(context)
}

func (f *Framework) onInstances(context *Context, m Instances) {
	if m.Revision > f.revision {
		f.take(context, m.Revision, map[string]string{}, m.Instances)
	}
}

func (f *Framework) onChanges(context *Context, m Changes) {
	if m.Since != f.revision {
		return
	}
	kept := map[string]string{}
	for id, address := range f.instances {
		if !contains(m.Left, id) {
			kept[id] = address
		}
	}
	f.take(context, m.Revision, kept, m.Joined)
}

func (f *Framework) onCompacted(context *Context, from string, m Compacted) {
	if m.Revision == f.revision {
		context.Send(from, Lookup{Service: f.config.Service})
	}
}

func (f *Framework) take(
	context *Context, revision uint64, kept map[string]string, joined []Instance,
) {
	for _, address := range f.instances {
		f.leftAt[address] = context.Now() // taken back below for those that stay
	}
	f.revision, f.instances = revision, kept
	for _, one := range joined {
		f.instances[one.ID] = one.Address
		if !contains(f.turns, one.Address) {
			f.turns = append(f.turns, one.Address)
		}
	}
	for _, address := range f.instances {
		delete(f.leftAt, address)
	}
	f.ask(context)
}

// The addresses that may be called now, in the order of their turns.
func (f *Framework) usable(now time.Duration) []string {
	listed := f.listed(now)
	var usable []string
	for _, address := range f.turns {
		if listed[address] && f.mayCall(address, now) {
			usable = append(usable, address)
		}
	}
	return usable
}

// When most addresses vanish at once, the registry is more likely wrong than they are dead.
func (f *Framework) listed(now time.Duration) map[string]bool {
	listed := map[string]bool{}
	for _, address := range f.instances {
		listed[address] = true
	}
	var missed []string
	for address, leftAt := range f.leftAt {
		if now-leftAt < f.config.Grace {
			missed = append(missed, address)
		}
	}
	if len(missed) > len(listed) {
		for _, address := range missed {
			listed[address] = true
		}
	}
	return listed
}

func (f *Framework) mayCall(address string, now time.Duration) bool {
	return f.failures[address] < f.config.OpenAfter || now > f.openUntil[address]
}

// --- The caller: calls ---

func (f *Framework) onCall(context *Context, from string, m Call) {
	if f.works[m.Request] != nil {
		return
	}
	f.budget = smaller(f.budget+f.config.RetryPercent, wholeToken*f.config.RetryBurst)
	work := &Work{sender: from, call: m, due: context.Now() + m.Within}
	f.works[m.Request] = work
	f.attempt(context, work)
}

func (f *Framework) onRetryPause(context *Context, t RetryPause) {
	f.attempt(context, f.works[t.Request])
}

func (f *Framework) attempt(context *Context, work *Work) {
	now := context.Now()
	patience := smaller(f.config.CallTimeout, work.due-now)
	usable := f.usable(now)
	if patience <= f.config.TravelTime || len(usable) == 0 {
		f.giveUp(context, work)
		return
	}
	address := choose(usable, work.tried)
	f.turns = append(without(f.turns, []string{address}), address)
	f.openUntil[address] = now + patience // if this is a probe, it is the only one
	work.tried = append(work.tried, address)
	work.calledAt = &now
	call := work.call
	call.Attempt, call.Within = work.attempts(), patience-f.config.TravelTime
	if call.Key == "" {
		call.Key = strconv.FormatUint(call.Request, 10) // the same in every attempt and caller
	}
	context.Send(address, call)
	context.SetTimer(CallTimeout{Request: call.Request, Attempt: call.Attempt}, patience)
}

func choose(usable, tried []string) string {
	if untried := without(usable, tried); len(untried) > 0 {
		return untried[0]
	}
	return usable[0]
}

func (f *Framework) onCallReply(context *Context, from string, m CallReply) {
	work := f.works[m.Request]
	isWaiting := work != nil && work.calledAt != nil
	if isWaiting && m.Attempt == work.attempts() && from == work.lastAddress() {
		context.CancelTimer(CallTimeout{Request: m.Request, Attempt: m.Attempt})
		f.endedWith(context, work, m.Status)
	}
}

func (f *Framework) onCallTimeout(context *Context, t CallTimeout) {
	f.endedWith(context, f.works[t.Request], StatusTimedOut)
}

func (f *Framework) endedWith(context *Context, work *Work, status Status) {
	address := work.lastAddress()
	context.Emit(Attempted{Series: address, Status: status, Took: context.Now() - *work.calledAt})
	work.calledAt = nil
	if status == StatusOK || status == StatusInvalid {
		delete(f.failures, address)
		f.answer(context, work, status)
		return
	}
	f.failures[address]++
	f.openUntil[address] = context.Now() + f.config.OpenTime
	if status == StatusTimedOut || status == StatusUnknown {
		work.inDoubt = true
	}
	f.retryOrGiveUp(context, work, status)
}

func (f *Framework) retryOrGiveUp(context *Context, work *Work, status Status) {
	isHarmless := work.call.Action != ActionCharge || f.config.KnowsKeys
	mayRepeat := status == StatusRefused || (status == StatusTimedOut && isHarmless)
	canAfford := work.attempts() < f.config.Attempts && f.budget >= wholeToken
	limit := smaller(f.config.Backoff<<(work.attempts()-1), f.config.BackoffMax)
	pause := time.Duration(context.Random().Int63n(int64(limit)))
	if !mayRepeat || !canAfford || context.Now()+pause > work.due {
		f.giveUp(context, work)
		return
	}
	f.budget -= wholeToken
	context.SetTimer(RetryPause{Request: work.call.Request}, pause)
}

func (f *Framework) giveUp(context *Context, work *Work) {
	if work.inDoubt {
		f.answer(context, work, StatusUnknown)
	} else {
		f.answer(context, work, StatusUnavailable)
	}
}

func (f *Framework) answer(context *Context, work *Work, status Status) {
	delete(f.works, work.call.Request)
	context.Send(work.sender, CallReply{
		Request: work.call.Request, Attempt: work.call.Attempt, Status: status,
	})
}

// --- Helpers ---

func idsOf(list []Instance) []string {
	var ids []string
	for _, one := range list {
		ids = append(ids, one.ID)
	}
	return ids
}

func without[T comparable](list, others []T) []T {
	var rest []T
	for _, one := range list {
		if !contains(others, one) {
			rest = append(rest, one)
		}
	}
	return rest
}

func contains[T comparable](list []T, wanted T) bool {
	for _, one := range list {
		if one == wanted {
			return true
		}
	}
	return false
}

func smaller[T uint32 | time.Duration](one, other T) T {
	if one < other {
		return one
	}
	return other
}

func main() {
	Run(func() Node { return &Framework{} })
}
