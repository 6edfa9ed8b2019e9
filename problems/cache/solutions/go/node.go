// A cache and its application in another style than the reference: a list of keys for LRU, leases
// that end when a row changes, and rendezvous hashing for owners.
//
// What must hold: a row comes in only with the lease that is good now, and only if nothing newer is
// known; an application has one load of a key open, and tells a user what the database has.
package main

import (
	"bytes"
	"crypto/sha256"
	"time"
)

// A row in a cache.
type Copy struct {
	row  Row
	ends time.Duration
	uses uint64
}

type Lease struct {
	number uint64
	until  time.Duration
}

// The latest version of a row that was heard of, and until when it is remembered.
type Known struct {
	version uint64
	until   time.Duration
}

// Who has asked, and with which request.
type User struct {
	name    string
	request uint64
}

// A key that users want.
type Search struct {
	since time.Duration
	users []User
	call  uint64
}

// A load that the database has not answered. Without a lease (0) nothing is filled in.
type OpenLoad struct {
	call  uint64
	cache string
	lease uint64
}

// A row that an application keeps itself.
type OwnRow struct {
	row   Row
	until time.Duration
}

type Write struct {
	user    User
	key     string
	exists  bool
	version uint64 // 0 until the database has it
}

type Server struct {
	config CacheConfig
	number uint64 // the latest lease or call

	// A cache's; the maps are by key.
	copies  map[string]*Copy
	order   []string // the keys of copies, the least recently used first: a map has no order
	leases  map[string]Lease
	gone    map[string]Known
	counted uint64
	tenure  uint64

	// An application's; writes are by call, the other maps by key.
	version  uint64 // of the list of caches
	caches   []Listed
	searches map[string]*Search
	loads    map[string]OpenLoad
	writes   map[uint64]*Write
	own      map[string]OwnRow
}

// --- Start, timers, messages ---

func (s *Server) OnStart(context *Context, disk []Value) {
	context.Config(&s.config)
	// Numbers from before a crash must not come again.
	s.number = uint64(context.Random().Int63n(1<<30)+1) << 20
	s.forgetAll()
	s.caches = s.config.Caches
	s.searches = map[string]*Search{}
	s.loads = map[string]OpenLoad{}
	s.writes = map[uint64]*Write{}
	s.own = map[string]OwnRow{}
	if s.config.Role == RoleCache {
		context.SetTimer(Sweep{}, s.config.TTL)
	}
}

func (s *Server) OnTimer(context *Context, timer Value) {
	switch t := timer.(type) {
	case Sweep:
		s.onSweep(context)
	case AskAgain:
		s.onAskAgain(context, t)
	case CacheTimeout:
		s.onCacheTimeout(context, t)
	case DatabaseTimeout:
		s.onDatabaseTimeout(context, t)
	}
}

func (s *Server) OnMessage(context *Context, from string, message Value) {
	switch m := message.(type) {
	case Get:
		s.onGet(context, from, m)
	case Fill:
		s.onFill(context, m)
	case Invalidate:
		s.onInvalidate(context, from, m)
	case ReadRequest:
		s.onReadRequest(context, from, m)
	case GetReply:
		s.onGetReply(context, from, m)
	case Loaded:
		s.onLoaded(context, m)
	case WriteRequest:
		s.onWriteRequest(context, from, m)
	case Stored:
		s.onStored(context, m)
	case Invalidated:
		s.onInvalidated(context, m)
	case SetCaches:
		s.onSetCaches(context, from, m)
	}
}

func (s *Server) nextNumber() uint64 {
	s.number++
	return s.number
}

// --- A cache ---

func (s *Server) onGet(context *Context, from string, m Get) {
	if m.Tenure > s.tenure {
		if s.tenure != 0 {
			s.forgetAll() // it was out of the list, and has missed invalidations
		}
		s.tenure = m.Tenure
	}
	reply := GetReply{Call: m.Call, Key: m.Key, Outcome: OutcomeWait}
	if cached := s.copies[m.Key]; cached != nil && context.Now() < cached.ends {
		s.use(m.Key)
		s.remember(context, m.Key, cached.row.Version)
		reply.Outcome, reply.Row = OutcomeHit, cached.row
	} else if s.goodLease(context, m.Key) == 0 {
		reply.Outcome, reply.Lease = OutcomeLoad, s.nextNumber()
		s.leases[m.Key] = Lease{reply.Lease, context.Now() + s.config.LeaseTime}
	}
	context.Send(from, reply)
}

func (s *Server) forgetAll() {
	s.copies = map[string]*Copy{}
	s.order = nil
	s.leases = map[string]Lease{}
	s.gone = map[string]Known{}
}

// Its number; 0: there is none.
func (s *Server) goodLease(context *Context, key string) uint64 {
	if lease, found := s.leases[key]; found && context.Now() < lease.until {
		return lease.number
	}
	return 0
}

func (s *Server) onFill(context *Context, m Fill) {
	if m.Lease == 0 || m.Lease != s.goodLease(context, m.Key) {
		return
	}
	delete(s.leases, m.Key)
	cached := s.copies[m.Key]
	isOlderThanCopy := cached != nil && m.Row.Version < cached.row.Version
	if isOlderThanCopy || m.Row.Version < s.gone[m.Key].version {
		return
	}
	ends := context.Now() + s.lifeOf(context, m.Row)
	if cached != nil {
		cached.row, cached.ends = m.Row, ends
		return
	}
	if len(s.copies) >= int(s.config.Capacity) {
		s.evict()
	}
	s.copies[m.Key] = &Copy{row: m.Row, ends: ends}
	s.use(m.Key)
}

// Up to a fifth shorter, so that what was filled in together does not expire together.
func (s *Server) lifeOf(context *Context, row Row) time.Duration {
	life := s.config.AbsentTTL
	if row.Exists {
		life = s.config.TTL
	}
	return life - time.Duration(context.Random().Int63n(int64(life/5)))
}

func (s *Server) evict() {
	victim := s.order[0]
	if s.config.Eviction == EvictionLfu {
		// The first of equals stays the victim: the least recently used.
		for _, key := range s.order {
			if s.copies[key].uses < s.copies[victim].uses {
				victim = key
			}
		}
	}
	s.drop(victim)
}

func (s *Server) drop(key string) {
	delete(s.copies, key)
	s.order = without(s.order, key)
}

func (s *Server) use(key string) {
	s.order = append(without(s.order, key), key)
	s.copies[key].uses++
	s.counted++
	if s.config.HalveAfter != 0 && s.counted%uint64(s.config.HalveAfter) == 0 {
		for _, cached := range s.copies {
			if cached.uses > 1 {
				cached.uses /= 2
			}
		}
	}
}

func without(keys []string, key string) []string {
	for place, one := range keys {
		if one == key {
			return append(keys[:place], keys[place+1:]...)
		}
	}
	return keys
}

func (s *Server) onInvalidate(context *Context, from string, m Invalidate) {
	if cached := s.copies[m.Key]; cached != nil && cached.row.Version < m.Version {
		s.drop(m.Key)
		delete(s.leases, m.Key) // whoever loads it may have the old row
	}
	s.remember(context, m.Key, m.Version)
	context.Send(from, Invalidated{Key: m.Key, Version: m.Version})
}

func (s *Server) remember(context *Context, key string, version uint64) {
	if known := s.gone[key].version; known > version {
		version = known
	}
	s.gone[key] = Known{version, context.Now() + s.config.Memory}
}

func (s *Server) onSweep(context *Context) {
	for key, cached := range s.copies {
		if cached.ends <= context.Now() {
			s.drop(key)
		}
	}
	for key, known := range s.gone {
		if known.until <= context.Now() {
			delete(s.gone, key)
		}
	}
	context.SetTimer(Sweep{}, s.config.TTL)
}

// --- An application: owners ---

// The cache whose name weighs most together with the key: when a cache comes or goes, only its own
// keys move. An empty list has none.
func (s *Server) owner(key string) (owner Listed, found bool) {
	var highest []byte
	for _, cache := range s.caches {
		weight := sha256.Sum256([]byte(cache.Name + "/" + key))
		if bytes.Compare(weight[:], highest) > 0 {
			owner, found, highest = cache, true, weight[:]
		}
	}
	return owner, found
}

func (s *Server) onSetCaches(context *Context, from string, m SetCaches) {
	if m.Version > s.version {
		s.version, s.caches = m.Version, m.Caches
	}
	context.Send(from, CachesSet{Version: s.version})
}

// --- A user reads ---

func (s *Server) onReadRequest(context *Context, from string, m ReadRequest) {
	if own, found := s.own[m.Key]; found && context.Now() < own.until {
		context.Send(from, ReadReply{Request: m.Request, Status: StatusOK, Row: own.row})
		return
	}
	user := User{from, m.Request}
	if search := s.searches[m.Key]; search != nil {
		search.users = append(search.users, user)
		return
	}
	s.searches[m.Key] = &Search{since: context.Now(), users: []User{user}}
	s.ask(context, m.Key)
}

func (s *Server) ask(context *Context, key string) {
	owner, found := s.owner(key)
	if !found {
		s.load(context, key, "", 0)
		return
	}
	search := s.searches[key]
	search.call = s.nextNumber()
	context.Send(owner.Name, Get{Call: search.call, Key: key, Tenure: owner.Tenure})
	context.SetTimer(CacheTimeout{Call: search.call}, s.config.CacheTimeout)
}

func (s *Server) onGetReply(context *Context, from string, m GetReply) {
	if search := s.searches[m.Key]; search == nil || search.call != m.Call {
		return
	}
	context.CancelTimer(CacheTimeout{Call: m.Call})
	if m.Outcome == OutcomeWait {
		context.SetTimer(AskAgain{Key: m.Key}, s.config.WaitTime)
		return
	}
	if m.Outcome == OutcomeHit {
		s.answer(context, m.Key, StatusOK, m.Row)
	}
	if m.Lease != 0 {
		s.load(context, m.Key, from, m.Lease)
	}
}

func (s *Server) onAskAgain(context *Context, t AskAgain) {
	if s.searches[t.Key] != nil {
		s.ask(context, t.Key)
	}
}

func (s *Server) load(context *Context, key, cache string, lease uint64) {
	if _, isOpen := s.loads[key]; isOpen {
		return
	}
	if len(s.loads) >= int(s.config.LoadsMax) {
		s.answer(context, key, StatusBusy, Row{})
		return
	}
	call := s.nextNumber()
	s.loads[key] = OpenLoad{call, cache, lease}
	s.sendLoad(context, call, key)
}

func (s *Server) sendLoad(context *Context, call uint64, key string) {
	context.Send(s.config.Database, Load{Call: call, Key: key, Replica: false})
	context.SetTimer(DatabaseTimeout{Call: call}, s.config.DatabaseTimeout)
}

func (s *Server) onLoaded(context *Context, m Loaded) {
	load, isOpen := s.loads[m.Key]
	if !isOpen || load.call != m.Call {
		return
	}
	delete(s.loads, m.Key)
	context.CancelTimer(DatabaseTimeout{Call: m.Call})
	if load.lease != 0 {
		context.Send(load.cache, Fill{Key: m.Key, Row: m.Row, Lease: load.lease})
	}
	s.answer(context, m.Key, StatusOK, m.Row)
}

func (s *Server) answer(context *Context, key string, status Status, row Row) {
	search := s.searches[key]
	if search == nil {
		return
	}
	delete(s.searches, key)
	context.CancelTimer(AskAgain{Key: key})
	for _, user := range search.users {
		context.Send(user.name, ReadReply{Request: user.request, Status: status, Row: row})
	}
	if status == StatusOK {
		s.own[key] = OwnRow{row, search.since + s.config.LocalTime}
	}
}

// --- A user writes ---

func (s *Server) onWriteRequest(context *Context, from string, m WriteRequest) {
	call := s.nextNumber()
	s.writes[call] = &Write{user: User{from, m.Request}, key: m.Key, exists: m.Exists}
	s.sendStore(context, call)
}

func (s *Server) sendStore(context *Context, call uint64) {
	write := s.writes[call]
	context.Send(s.config.Database, Store{Call: call, Key: write.key, Exists: write.exists})
	context.SetTimer(DatabaseTimeout{Call: call}, s.config.DatabaseTimeout)
}

func (s *Server) onStored(context *Context, m Stored) {
	write := s.writes[m.Call]
	if write == nil || write.version != 0 {
		return
	}
	context.CancelTimer(DatabaseTimeout{Call: m.Call})
	write.version = m.Version
	delete(s.own, write.key)
	owner, found := s.owner(write.key)
	if !found {
		s.end(context, m.Call)
		return
	}
	context.Send(owner.Name, Invalidate{Key: write.key, Version: write.version})
	context.SetTimer(CacheTimeout{Call: m.Call}, s.config.CacheTimeout)
}

func (s *Server) onInvalidated(context *Context, m Invalidated) {
	// Only one write has this version of the key, so the map's random order does no harm.
	for call, write := range s.writes {
		if write.key == m.Key && write.version == m.Version {
			s.end(context, call)
			return
		}
	}
}

func (s *Server) end(context *Context, call uint64) {
	write := s.writes[call]
	delete(s.writes, call)
	context.CancelTimer(CacheTimeout{Call: call})
	context.Send(write.user.name, WriteReply{Request: write.user.request, Version: write.version})
}

// --- Somebody is silent ---

// No number is used twice: a call is that of one write, one search or one load.

func (s *Server) onCacheTimeout(context *Context, t CacheTimeout) {
	if s.writes[t.Call] != nil {
		s.end(context, t.Call)
		return
	}
	for key, search := range s.searches {
		if search.call == t.Call {
			s.load(context, key, "", 0)
			return
		}
	}
}

func (s *Server) onDatabaseTimeout(context *Context, t DatabaseTimeout) {
	if s.writes[t.Call] != nil {
		s.sendStore(context, t.Call)
	}
	for key, load := range s.loads {
		if load.call == t.Call {
			s.sendLoad(context, t.Call, key)
		}
	}
}

func main() {
	Run(func() Node { return &Server{} })
}
