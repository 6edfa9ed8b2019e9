// A cache and its application, in variants. The first argument names one: "plain" is right,
// "stage-N" knows the ladder up to N, and variants.txt describes the others.
package main

import (
	"os"
	"sort"
	"strconv"
	"strings"
	"time"
)

type entry struct {
	row             Row
	filled, expires time.Duration
	uses, lastUse   uint64
}

type lease struct {
	number uint64
	until  time.Duration
}

// The highest version that an Invalidate has named, and how long it is remembered.
type notice struct {
	version uint64
	until   time.Duration
}

type user struct {
	name    string
	request uint64
}

type reader struct {
	user
	since time.Duration
}

// All who want one key, while its owner is being asked.
type lookup struct {
	readers []reader
	call    uint64 // of the open Get; 0 during the pause after "wait"
	cache   string
	asked   time.Duration
}

// An open Load. One that only refreshes the cache has no readers.
type load struct {
	readers []reader
	call    uint64
	getCall uint64
	cache   string
	lease   uint64
	asked   time.Duration
}

type write struct {
	user
	key          string
	exists       bool
	call         uint64
	firstOwner   Listed
	version      uint64
	stored, done bool
}

type localRow struct {
	row   Row
	until time.Duration
}

type point struct {
	position uint64
	cache    Listed
}

type Server struct {
	variant             string
	stage               int
	config              CacheConfig
	firstNumber, number uint64

	// A cache's.
	rows      map[string]*entry
	leases    map[string][]lease
	held      map[string]uint64 // the highest version of which there was a copy
	notices   map[string]notice
	tenure    uint64
	hasTenure bool
	useClock  uint64
	counted   uint32

	// An application's.
	caches      []Listed
	ring        []point
	listVersion uint64
	lookups     map[string]*lookup
	loads       map[string]*load
	slotOf      map[uint64]string // by open call
	writes      map[user]*write
	openWrites  []*write
	local       map[string]localRow
}

func (s *Server) is(variant string) bool { return s.variant == variant }

func (s *Server) knows(stage int) bool { return s.stage == 0 || s.stage >= stage }

// --- The three entries ---

func (s *Server) OnStart(c *Context, disk []Value) {
	c.Config(&s.config)
	// Without a disk, only a random start keeps the numbers of two lives apart.
	s.firstNumber = c.Random().Uint64()>>12 + uint64(c.Now())
	s.number = s.firstNumber
	s.forget()
	s.lookups = map[string]*lookup{}
	s.loads = map[string]*load{}
	s.slotOf = map[uint64]string{}
	s.writes = map[user]*write{}
	s.local = map[string]localRow{}
	s.setList(s.config.Caches)
	if s.is("sweeper") && s.config.Role != RoleApplication {
		s.onSweep(c)
	}
}

func (s *Server) OnTimer(c *Context, timer Value) {
	switch t := timer.(type) {
	case Sweep:
		s.onSweep(c)
	case AskAgain:
		if l := s.lookups[t.Key]; l != nil && l.call == 0 {
			s.ask(c, t.Key, l, true)
		}
	case CacheTimeout:
		s.onCacheTimeout(c, t)
	case DatabaseTimeout:
		s.onDatabaseTimeout(c, t)
	}
}

func (s *Server) OnMessage(c *Context, from string, message Value) {
	if s.config.Role == RoleApplication && !s.knows(5) {
		return
	}
	switch m := message.(type) {
	case Get:
		s.onGet(c, from, m)
	case Fill:
		s.onFill(c, m)
	case Invalidate:
		s.onInvalidate(c, from, m)
	case ReadRequest:
		s.onReadRequest(c, from, m)
	case GetReply:
		s.onGetReply(c, m)
	case Loaded:
		s.onLoaded(c, m)
	case WriteRequest:
		s.onWriteRequest(c, from, m)
	case Stored:
		s.onStored(c, m)
	case Invalidated:
		s.onInvalidated(c, m)
	case SetCaches:
		s.onSetCaches(c, from, m)
	}
}

func (s *Server) nextNumber() uint64 {
	s.number++
	return s.number
}

// --- A cache ---

func (s *Server) forget() {
	s.rows = map[string]*entry{}
	s.leases = map[string][]lease{}
	s.held = map[string]uint64{}
	s.notices = map[string]notice{}
	s.counted = 0
}

func (s *Server) noteTenure(tenure uint64) {
	if s.hasTenure && tenure > s.tenure {
		leases := s.leases
		s.forget()
		if s.is("tenure-keeps-leases") {
			s.leases = leases
		}
		if s.is("tenure-restarts-numbers") {
			s.number = s.firstNumber
		}
	}
	if tenure > s.tenure || s.is("tenure-follows-late-get") {
		s.tenure = tenure
	}
	s.hasTenure = true
}

func (s *Server) onGet(c *Context, from string, m Get) {
	if s.knows(3) {
		s.noteTenure(m.Tenure)
	}
	reply := GetReply{Call: m.Call, Key: m.Key}
	e := s.living(c, m.Key)
	leased := s.knows(4) && len(s.goodLeases(c, m.Key)) > 0
	switch {
	case e != nil:
		s.use(e, true)
		reply.Outcome, reply.Row = OutcomeHit, e.row
		if !leased && s.wantsRefresh(c, e) {
			reply.Lease = s.grant(c, m.Key)
		}
	case leased:
		reply.Outcome = OutcomeWait
		if s.is("wait-extends-lease") {
			s.leases[m.Key][0].until = c.Now() + s.config.LeaseTime
		}
	default:
		reply.Outcome, reply.Lease = OutcomeLoad, s.grant(c, m.Key)
	}
	c.Send(from, reply)
}

// The key's entry, unless it has expired.
func (s *Server) living(c *Context, key string) *entry {
	e := s.rows[key]
	if e == nil || !s.knows(2) || c.Now() < e.expires {
		return e
	}
	s.drop(key)
	if s.is("expiry-drops-lease") {
		delete(s.leases, key)
	}
	return nil
}

func (s *Server) drop(key string) {
	delete(s.rows, key)
	if s.is("version-goes-with-row") {
		delete(s.held, key)
	}
}

func (s *Server) wantsRefresh(c *Context, e *entry) bool {
	age := c.Now() - e.filled
	switch {
	case s.stage != 0 || s.is("sweeper"): // no stage asks for it
		return false
	case s.is("eager"):
		return age > s.longestLife(e.row)*11/20
	}
	return age > (e.expires-e.filled)*4/5
}

func (s *Server) longestLife(row Row) time.Duration {
	if row.Exists {
		return s.config.TTL
	}
	return s.config.AbsentTTL
}

func (s *Server) life(c *Context, row Row) time.Duration {
	longest := s.longestLife(row)
	if s.is("no-jitter-for-absent") && !row.Exists {
		return longest
	}
	return longest - time.Duration(c.Random().Int63n(int64(longest/5)+1))
}

func (s *Server) goodLeases(c *Context, key string) []lease {
	var good []lease
	for _, l := range s.leases[key] {
		if c.Now() < l.until {
			good = append(good, l)
		}
	}
	return good
}

func (s *Server) grant(c *Context, key string) uint64 {
	l := lease{s.nextNumber(), c.Now() + s.config.LeaseTime}
	s.leases[key] = []lease{l} // only the latest one counts
	return l.number
}

// Uses a lease up, and says whether it was good.
func (s *Server) redeem(c *Context, key string, number uint64) bool {
	good := s.goodLeases(c, key)
	for i, l := range good {
		if l.number == number {
			s.leases[key] = append(good[:i], good[i+1:]...)
			return true
		}
	}
	if s.is("bad-fill-ends-lease") {
		delete(s.leases, key)
	}
	return false
}

func (s *Server) remembers(c *Context, n notice) bool {
	return c.Now() <= n.until || s.is("cautious")
}

func (s *Server) outdated(c *Context, key string, version uint64) bool {
	n := s.notices[key]
	return version < s.held[key] || version < n.version && s.remembers(c, n)
}

func (s *Server) onFill(c *Context, m Fill) {
	e := s.living(c, m.Key)
	if s.knows(3) && (!s.redeem(c, m.Key, m.Lease) || s.outdated(c, m.Key, m.Row.Version)) {
		return
	}
	if e != nil && e.row == m.Row && s.is("same-version-not-renewed") {
		return
	}
	if e == nil || s.is("refill-evicts") {
		s.makeRoom(c)
	}
	if s.config.Capacity == 0 {
		return
	}
	isNew := e == nil
	if isNew {
		e = &entry{row: m.Row}
	}
	life := s.life(c, m.Row)
	if s.is("refill-keeps-kind-of-ttl") {
		life = s.life(c, e.row)
	}
	e.row, e.filled, e.expires = m.Row, c.Now(), c.Now()+life
	s.rows[m.Key], s.held[m.Key] = e, m.Row.Version
	if isNew || s.is("refill-is-a-use") {
		s.use(e, !s.is("halving-counts-hits-only"))
	}
}

func (s *Server) use(e *entry, counts bool) {
	s.useClock++
	e.uses, e.lastUse = e.uses+1, s.useClock
	if !counts || s.config.HalveAfter == 0 {
		return
	}
	if s.counted++; s.counted < s.config.HalveAfter {
		return
	}
	s.counted = 0
	for _, other := range s.rows {
		if other.uses > 1 || s.is("halves-to-zero") {
			other.uses /= 2
		}
	}
}

func (s *Server) dropExpired(c *Context) {
	for key := range s.rows {
		s.living(c, key)
	}
}

func (s *Server) makeRoom(c *Context) {
	if len(s.rows) >= int(s.config.Capacity) {
		s.dropExpired(c)
	}
	if len(s.rows) < int(s.config.Capacity) {
		return
	}
	// No two rows have the same last use, so the order of the map decides nothing.
	var victim *entry
	victimKey := ""
	for key, e := range s.rows {
		if victim == nil || s.goesBefore(e, victim) {
			victim, victimKey = e, key
		}
	}
	s.drop(victimKey)
}

func (s *Server) goesBefore(a, b *entry) bool {
	if s.config.Eviction == EvictionLfu && a.uses != b.uses {
		return a.uses < b.uses
	}
	return a.lastUse < b.lastUse
}

func (s *Server) onInvalidate(c *Context, from string, m Invalidate) {
	if !s.knows(3) {
		return
	}
	e := s.living(c, m.Key)
	if e != nil || len(s.goodLeases(c, m.Key)) > 0 || !s.is("unknown-key-not-remembered") {
		s.remember(c, m)
	}
	if e != nil {
		older := e.row.Version < m.Version || e.row.Version == m.Version && s.is("invalidate-drops-equal")
		if older && (e.row.Exists || !s.is("invalidate-spares-absent")) {
			s.drop(m.Key)
		}
	}
	c.Send(from, Invalidated{Key: m.Key, Version: m.Version})
}

func (s *Server) remember(c *Context, m Invalidate) {
	n, known := s.notices[m.Key]
	known = known && s.remembers(c, n)
	if !known || m.Version > n.version || s.is("late-invalidate-lowers") {
		n.version = m.Version
	}
	if !known || !s.is("memory-from-first-invalidate") {
		n.until = c.Now() + s.config.Memory
	}
	s.notices[m.Key] = n
}

func (s *Server) onSweep(c *Context) {
	s.dropExpired(c)
	for key, n := range s.notices {
		if !s.remembers(c, n) {
			delete(s.notices, key)
		}
	}
	c.SetTimer(Sweep{}, 100*time.Millisecond)
}

// --- An application: owners ---

// FNV-1a with the finaliser of MurmurHash3.
func hash(text string) uint64 {
	h := uint64(14695981039346656037)
	for i := 0; i < len(text); i++ {
		h = (h ^ uint64(text[i])) * 1099511628211
	}
	h = (h ^ h>>33) * 0xff51afd7ed558ccd
	h = (h ^ h>>33) * 0xc4ceb9fe1a85ec53
	return h ^ h>>33
}

func (s *Server) setList(caches []Listed) {
	s.caches, s.ring = caches, nil
	if !s.is("ring") {
		return
	}
	for _, cache := range caches {
		for i := 0; i < 200; i++ {
			s.ring = append(s.ring, point{hash(cache.Name + "#" + strconv.Itoa(i)), cache})
		}
	}
	sort.Slice(s.ring, func(i, j int) bool { return s.ring[i].position < s.ring[j].position })
}

// The owner has no name if the list is empty.
func (s *Server) owner(key string) (owner Listed) {
	if len(s.ring) > 0 {
		position := hash(key)
		i := sort.Search(len(s.ring), func(i int) bool { return s.ring[i].position >= position })
		return s.ring[i%len(s.ring)].cache
	}
	var best uint64
	for _, cache := range s.caches {
		if score := hash(cache.Name + "/" + key); score >= best {
			owner, best = cache, score
		}
	}
	return owner
}

func names(caches []Listed) string {
	var all []string
	for _, cache := range caches {
		all = append(all, cache.Name)
	}
	sort.Strings(all)
	return strings.Join(all, " ")
}

func (s *Server) onSetCaches(c *Context, from string, m SetCaches) {
	if m.Version > s.listVersion {
		s.listVersion = m.Version
		if !s.is("same-names-no-update") || names(m.Caches) != names(s.caches) {
			s.setList(m.Caches)
		}
	}
	reply := CachesSet{Version: s.listVersion}
	if s.is("echoes-list-version") {
		reply.Version = m.Version
	}
	c.Send(from, reply)
}

// --- An application: reads ---

func (s *Server) onReadRequest(c *Context, from string, m ReadRequest) {
	readers := []reader{{user{from, m.Request}, c.Now()}}
	if kept, ok := s.local[m.Key]; ok && c.Now() < kept.until {
		answer(c, readers, StatusOK, kept.row)
		return
	}
	// Before stage 6 nothing is shared: each read has a slot of its own.
	slot := m.Key
	if !s.knows(6) {
		slot += "\x00" + strconv.FormatUint(s.nextNumber(), 10)
	}
	s.read(c, slot, readers)
}

func keyIn(slot string) string {
	key, _, _ := strings.Cut(slot, "\x00")
	return key
}

func (s *Server) read(c *Context, slot string, readers []reader) {
	if l := s.lookups[slot]; l != nil {
		l.readers = append(l.readers, readers...)
	} else if l := s.loads[slot]; l != nil && len(l.readers) > 0 {
		l.readers = append(l.readers, readers...)
	} else if s.is("busy-before-asking") && s.full() {
		answer(c, readers, StatusBusy, Row{})
	} else {
		s.lookups[slot] = &lookup{readers: readers}
		s.ask(c, slot, s.lookups[slot], false)
	}
}

func answer(c *Context, readers []reader, status Status, row Row) {
	for _, r := range readers {
		c.Send(r.name, ReadReply{Request: r.request, Status: status, Row: row})
	}
}

func (s *Server) full() bool {
	return s.knows(6) && len(s.loads) >= int(s.config.LoadsMax)
}

func (s *Server) ask(c *Context, slot string, l *lookup, again bool) {
	owner := s.owner(keyIn(slot))
	l.call, l.cache, l.asked = s.nextNumber(), owner.Name, c.Now()
	if owner.Name == "" {
		s.startLoad(c, slot, l, 0)
		return
	}
	s.slotOf[l.call] = slot
	c.Send(owner.Name, Get{Call: l.call, Key: keyIn(slot), Tenure: owner.Tenure})
	if !again || !s.is("no-timeout-after-wait") {
		c.SetTimer(CacheTimeout{Call: l.call}, s.config.CacheTimeout)
	}
}

// Closes a Get. The lookup is nil if this call is not open.
func (s *Server) closeGet(call uint64) (string, *lookup) {
	slot := s.slotOf[call]
	l := s.lookups[slot]
	if l == nil || l.call != call {
		return "", nil
	}
	delete(s.slotOf, call)
	return slot, l
}

func (s *Server) onGetReply(c *Context, m GetReply) {
	slot, l := s.closeGet(m.Call)
	if l == nil {
		if open := s.loads[m.Key]; open != nil && open.getCall == m.Call && s.is("late-lease-adopted") {
			open.lease = m.Lease
		}
		return
	}
	c.CancelTimer(CacheTimeout{Call: m.Call})
	switch m.Outcome {
	case OutcomeWait:
		l.call = 0
		c.SetTimer(AskAgain{Key: slot}, s.config.WaitTime)
	case OutcomeLoad:
		s.startLoad(c, slot, l, m.Lease)
	default:
		delete(s.lookups, slot)
		s.keep(c, m.Key, m.Row, l.asked)
		answer(c, l.readers, StatusOK, m.Row)
		if l.readers = nil; m.Lease != 0 {
			s.startLoad(c, slot, l, m.Lease)
		}
	}
}

func (s *Server) keep(c *Context, key string, row Row, asked time.Duration) {
	if !s.knows(6) || !row.Exists && s.is("absent-not-kept-locally") {
		return
	}
	if s.is("local-time-from-answer") {
		asked = c.Now()
	}
	s.local[key] = localRow{row, asked + s.config.LocalTime}
}

func (s *Server) startLoad(c *Context, slot string, l *lookup, lease uint64) {
	delete(s.lookups, slot)
	if open := s.loads[slot]; open != nil {
		// The new lease stays unused: this load began before it was given.
		open.readers = append(open.readers, l.readers...)
		return
	}
	if s.full() && (len(l.readers) > 0 || !s.is("refresh-ignores-limit")) {
		answer(c, l.readers, StatusBusy, Row{})
		return
	}
	call := s.nextNumber()
	s.loads[slot] = &load{readers: l.readers, call: call, getCall: l.call, cache: l.cache, lease: lease, asked: c.Now()}
	s.slotOf[call] = slot
	s.callDatabase(c, call, Load{Call: call, Key: keyIn(slot)})
}

func (s *Server) callDatabase(c *Context, call uint64, message Value) {
	c.Send(s.config.Database, message)
	c.SetTimer(DatabaseTimeout{Call: call}, s.config.DatabaseTimeout)
}

func (s *Server) onLoaded(c *Context, m Loaded) {
	slot := s.slotOf[m.Call]
	l := s.loads[slot]
	if l == nil || l.call != m.Call {
		return
	}
	delete(s.loads, slot)
	delete(s.slotOf, m.Call)
	c.CancelTimer(DatabaseTimeout{Call: m.Call})
	if l.lease != 0 {
		c.Send(l.cache, Fill{Key: m.Key, Row: m.Row, Lease: l.lease})
	}
	s.keep(c, m.Key, m.Row, l.asked)
	var late []reader
	for _, r := range l.readers {
		if s.is("cautious") && r.since > l.asked+100*time.Millisecond {
			late = append(late, r)
		} else {
			answer(c, []reader{r}, StatusOK, m.Row)
		}
	}
	if len(late) > 0 {
		s.read(c, slot, late)
	}
}

// --- An application: writes ---

func (s *Server) onWriteRequest(c *Context, from string, m WriteRequest) {
	who := user{from, m.Request}
	if w := s.writes[who]; w != nil {
		if w.done {
			c.Send(from, WriteReply{Request: m.Request, Version: w.version})
		}
		return
	}
	w := &write{user: who, key: m.Key, exists: m.Exists, call: s.nextNumber(), firstOwner: s.owner(m.Key)}
	s.writes[who] = w
	s.openWrites = append(s.openWrites, w)
	s.callDatabase(c, w.call, Store{Call: w.call, Key: w.key, Exists: w.exists})
}

func (s *Server) openWrite(call uint64) *write {
	for _, w := range s.openWrites {
		if w.call == call {
			return w
		}
	}
	return nil
}

func (s *Server) onStored(c *Context, m Stored) {
	w := s.openWrite(m.Call)
	if w == nil || w.stored {
		return
	}
	c.CancelTimer(DatabaseTimeout{Call: m.Call})
	w.stored, w.version = true, m.Version
	delete(s.local, w.key)
	owner := s.owner(w.key)
	if s.is("invalidates-former-owner") {
		owner = w.firstOwner
	}
	if owner.Name == "" {
		s.finish(c, w)
		return
	}
	c.Send(owner.Name, Invalidate{Key: w.key, Version: w.version})
	if s.is("eager") {
		c.Send(owner.Name, Invalidate{Key: w.key, Version: w.version})
	}
	c.SetTimer(CacheTimeout{Call: w.call}, s.config.CacheTimeout)
}

func (s *Server) onInvalidated(c *Context, m Invalidated) {
	for _, w := range s.openWrites {
		if w.stored && w.key == m.Key && w.version == m.Version {
			c.CancelTimer(CacheTimeout{Call: w.call})
			s.finish(c, w)
			return
		}
	}
}

func (s *Server) finish(c *Context, w *write) {
	var open []*write
	for _, other := range s.openWrites {
		if other != w {
			open = append(open, other)
		}
	}
	s.openWrites, w.done = open, true
	c.Send(w.name, WriteReply{Request: w.request, Version: w.version})
}

// --- An application: silence ---

func (s *Server) onCacheTimeout(c *Context, t CacheTimeout) {
	if slot, l := s.closeGet(t.Call); l != nil {
		s.startLoad(c, slot, l, 0)
	} else if w := s.openWrite(t.Call); w != nil && w.stored {
		s.finish(c, w)
	}
}

func (s *Server) onDatabaseTimeout(c *Context, t DatabaseTimeout) {
	slot := s.slotOf[t.Call]
	if l := s.loads[slot]; l != nil && l.call == t.Call {
		again := Load{Call: l.call, Key: keyIn(slot)}
		if s.is("load-repeated-once") {
			c.Send(s.config.Database, again)
		} else {
			s.callDatabase(c, l.call, again)
		}
	} else if w := s.openWrite(t.Call); w != nil && !w.stored {
		again := Store{Call: w.call, Key: w.key, Exists: w.exists || s.is("repeated-delete-writes")}
		s.callDatabase(c, w.call, again)
	}
}

func main() {
	variant, stage := "plain", 0
	if len(os.Args) > 1 {
		variant = os.Args[1]
	}
	if strings.HasPrefix(variant, "stage-") {
		stage, _ = strconv.Atoi(strings.TrimPrefix(variant, "stage-"))
	}
	Run(func() Node { return &Server{variant: variant, stage: stage} })
}
