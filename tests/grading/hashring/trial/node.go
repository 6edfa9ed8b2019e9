// A node with a consistent-hash ring, in variants. The first argument names one: "plain" is right,
// "stage-N" knows the ladder up to N, and variants.txt describes the others.
package main

import (
	"crypto/sha256"
	"encoding/binary"
	"math"
	"os"
	"sort"
	"strconv"
	"strings"
)

type member struct {
	weight  uint32
	address string
}

type point struct {
	position uint64
	name     string
	index    int
}

type RingNode struct {
	variant string
	stage   int
	config  Setup
	pins    map[string]uint64

	// On disk.
	version uint64
	members map[string]member
	values  map[string]int64

	// In memory.
	points   []point
	unsorted bool
	joining  map[string]member
	loads    map[string]uint64
	assigned uint64
	unsynced bool

	// Only variants look at these.
	firstWeight map[string]uint32
	lastRequest uint64
}

func (r *RingNode) is(variant string) bool { return r.variant == variant }

func (r *RingNode) knows(stage int) bool { return r.stage == 0 || r.stage >= stage }

// --- The three entries ---

func (r *RingNode) OnStart(c *Context, disk []Value) {
	c.Config(&r.config)
	r.pins = map[string]uint64{}
	for _, pin := range r.config.Pins {
		r.pins[pin.Text] = pin.Position
	}
	r.members = map[string]member{}
	r.values = map[string]int64{}
	r.joining = map[string]member{}
	r.loads = map[string]uint64{}
	r.firstWeight = map[string]uint32{}
	if !r.knows(3) || len(disk) == 0 {
		return
	}
	for _, record := range disk {
		r.recover(record)
	}
	if r.is("lazy") {
		r.unsynced = true
	} else if !r.is("no-sync-at-start") {
		c.Sync()
	}
}

func (r *RingNode) OnTimer(c *Context, timer Value) {}

func (r *RingNode) OnMessage(c *Context, from string, message Value) {
	if r.unsynced {
		r.unsynced = false
		c.Sync()
	}
	if reply := r.handle(c, message); reply != nil {
		c.Send(from, reply)
	}
}

func (r *RingNode) handle(c *Context, message Value) Value {
	switch m := message.(type) {
	case AddNode:
		r.onAddNode(c, m)
		return MembershipReply{Request: m.Request, Version: r.version}
	case Owners:
		return r.onOwners(m)
	case Points:
		return r.onPoints(m)
	case Positions:
		return PositionsReply{Request: m.Request, Positions: r.positions(m.Keys)}
	}
	if m, ok := message.(RemoveNode); ok && r.knows(2) {
		r.onRemoveNode(c, m)
		return MembershipReply{Request: m.Request, Version: r.version}
	}
	if !r.knows(5) {
		return nil
	}
	switch m := message.(type) {
	case Replicas:
		return r.onReplicas(m)
	case Assign:
		return r.onAssign(m)
	case JoinPart:
		if _, there := r.members[m.Name]; !there {
			r.joining[m.Name] = member{m.Weight, m.Address}
		}
		return MembershipReply{Request: m.Request, Version: r.version}
	case CompleteJoin:
		r.onCompleteJoin(c, m)
		return MembershipReply{Request: m.Request, Version: r.version}
	case Put:
		return PutReply{Request: m.Request, Status: r.onPut(c, m), Version: r.version}
	}
	return nil
}

// --- The circle ---

// The finaliser of MurmurHash3.
func mix(h uint64) uint64 {
	h = (h ^ h>>33) * 0xff51afd7ed558ccd
	h = (h ^ h>>33) * 0xc4ceb9fe1a85ec53
	return h ^ h>>33
}

func (r *RingNode) hash(text string) uint64 {
	seed := r.config.HashSeed
	switch {
	case !r.knows(3):
		seed = 0
	case r.is("seed-made-odd"):
		seed |= 1
	case r.is("sha256"):
		sum := sha256.Sum256([]byte(strconv.FormatUint(seed, 10) + ":" + text))
		return binary.BigEndian.Uint64(sum[:8])
	}
	h := 14695981039346656037 ^ mix(seed)
	for i := 0; i < len(text); i++ {
		h = (h ^ uint64(text[i])) * 1099511628211
	}
	return mix(h)
}

func (r *RingNode) position(text string) uint64 {
	if pin, ok := r.pins[text]; ok && (pin != 0 || !r.is("pin-at-zero-ignored")) {
		return pin
	}
	return r.hash(text)
}

func (r *RingNode) positions(keys Keys) []uint64 {
	var positions []uint64
	for _, text := range keys.List {
		positions = append(positions, r.position(text))
	}
	for i := uint64(0); i < keys.Count; i++ {
		text := keys.Prefix + strconv.FormatUint(keys.First+i, 10)
		if r.is("numbered-keys-skip-pins") {
			positions = append(positions, r.hash(text))
		} else {
			positions = append(positions, r.position(text))
		}
	}
	return positions
}

func (r *RingNode) pointsOf(name string, weight uint32) []point {
	var points []point
	taken := map[uint64]bool{}
	for i := 0; i < int(r.config.VirtualNodes)*int(weight); i++ {
		label := i
		if r.is("labels-repeat-with-weight") {
			label %= int(r.config.VirtualNodes)
		}
		position := r.position(name + "#" + strconv.Itoa(label))
		if r.is("own-collisions-merged") {
			if taken[position] {
				continue
			}
			taken[position] = true
		}
		points = append(points, point{position, name, i})
	}
	return points
}

func (r *RingNode) before(a, b point) bool {
	switch {
	case a.position != b.position || !r.knows(3):
		return a.position < b.position
	case len(a.name) != len(b.name) && r.is("ties-in-natural-order"):
		return len(a.name) < len(b.name)
	case a.name != b.name:
		return a.name < b.name
	}
	return a.index < b.index
}

// The points in order. They are sorted when they are needed, so that many joins cost one sort.
func (r *RingNode) ring() []point {
	if r.unsorted {
		sort.Slice(r.points, func(i, j int) bool { return r.before(r.points[i], r.points[j]) })
		r.unsorted = false
	}
	return r.points
}

// The place of the point that owns a position; 0 on an empty ring.
func (r *RingNode) successor(position uint64) int {
	ring := r.ring()
	low, high := 0, len(ring)
	for low < high {
		middle := (low + high) / 2
		at := ring[middle].position
		if at == position && r.is("search-stops-at-equal") {
			return middle
		}
		less := at < position
		if r.is("search-in-floats") {
			less = float64(at) < float64(position)
		}
		if less {
			low = middle + 1
		} else {
			high = middle
		}
	}
	if low == len(ring) {
		return 0
	}
	return low
}

func (r *RingNode) owner(position uint64) *string {
	if len(r.points) == 0 {
		return nil
	}
	name := r.ring()[r.successor(position)].name
	return &name
}

// Goes once round the ring, clockwise from a position, until visit says that it is done.
func (r *RingNode) walk(position uint64, visit func(name string) (done bool)) {
	ring, start := r.ring(), r.successor(position)
	for step := range ring {
		at := (start + step) % len(ring)
		if step > 0 && at > 0 && ring[at].position == ring[at-1].position && r.is("walk-skips-ties") {
			continue
		}
		if visit(ring[at].name) {
			return
		}
	}
}

// --- The membership ---

func (r *RingNode) join(name string, m member) {
	if _, known := r.firstWeight[name]; !known {
		r.firstWeight[name] = m.weight
	}
	weight := m.weight
	if r.is("returns-with-old-points") {
		weight = r.firstWeight[name]
	}
	r.members[name] = m
	r.points, r.unsorted = append(r.points, r.pointsOf(name, weight)...), true
	if !r.is("parts-outlive-join") {
		delete(r.joining, name)
	}
}

func (r *RingNode) leave(name string) {
	gone, there := r.members[name]
	if !there {
		return
	}
	var kept []point
	if r.is("removes-first-at-position") {
		due := map[uint64]int{}
		for _, p := range r.pointsOf(name, gone.weight) {
			due[p.position]++
		}
		for _, p := range r.ring() {
			if due[p.position]--; due[p.position] < 0 {
				kept = append(kept, p)
			}
		}
	} else {
		for _, p := range r.points {
			if p.name != name {
				kept = append(kept, p)
			}
		}
	}
	r.points = kept
	if !r.is("leave-keeps-total-load") {
		r.assigned -= r.loads[name]
	}
	delete(r.loads, name)
	delete(r.members, name)
	if r.is("leave-drops-all-parts") {
		r.joining = map[string]member{}
	}
}

// Takes a version in, and says whether it was higher.
func (r *RingNode) raise(version uint64) bool {
	if version <= r.version {
		return false
	}
	r.version = version
	return true
}

// Whether a change has to be written, given what it did to the members and to the version.
func (r *RingNode) mustWrite(changed, raised bool) bool {
	switch {
	case r.is("lazy"):
		return changed
	case r.is("writes-always"):
		return true
	case r.is("writes-only-higher-versions"):
		return raised
	}
	return changed || raised
}

func (r *RingNode) recordedVersion(carried uint64) uint64 {
	if r.is("records-own-version") {
		return r.version
	}
	return carried
}

func persist(c *Context, record Value) {
	c.Write(record)
	c.Sync()
}

func (r *RingNode) joined(name string, version uint64) Joined {
	m := r.members[name]
	return Joined{Name: name, Weight: m.weight, Address: m.address, Version: r.recordedVersion(version)}
}

func (r *RingNode) looksRepeated(request uint64) bool {
	repeated := request != 0 && request == r.lastRequest
	r.lastRequest = request
	return repeated && r.is("repeats-by-number-alone")
}

func (r *RingNode) onAddNode(c *Context, m AddNode) {
	if r.looksRepeated(m.Request) {
		return
	}
	_, there := r.members[m.Name]
	if parts, ok := r.joining[m.Name]; ok && r.is("add-takes-weight-of-parts") {
		m.Weight = parts.weight
	}
	if !there {
		r.join(m.Name, member{m.Weight, m.Address})
	} else if r.is("repeated-add-resets-load") {
		r.assigned -= r.loads[m.Name]
		r.loads[m.Name] = 0
	}
	if r.mustWrite(!there, r.raise(m.Version)) {
		record := r.joined(m.Name, m.Version)
		if r.is("repeated-add-records-new-weight") {
			record.Weight = m.Weight
		}
		persist(c, record)
	}
}

func (r *RingNode) onRemoveNode(c *Context, m RemoveNode) {
	_, there := r.members[m.Name]
	if r.looksRepeated(m.Request) ||
		m.Version < r.version && r.is("old-remove-ignored") ||
		!there && r.is("idle-remove-keeps-version") {
		return
	}
	r.leave(m.Name)
	if r.mustWrite(there, r.raise(m.Version)) {
		persist(c, Left{Name: m.Name, Version: r.recordedVersion(m.Version)})
	}
}

func (r *RingNode) onCompleteJoin(c *Context, m CompleteJoin) {
	_, there := r.members[m.Name]
	if !there {
		parts, ok := r.joining[m.Name]
		if !ok {
			if r.is("partless-complete-takes-version") {
				r.raise(m.Version)
			}
			return
		}
		r.join(m.Name, parts)
	}
	if r.mustWrite(!there, r.raise(m.Version)) {
		record := r.joined(m.Name, m.Version)
		if r.is("complete-records-weight-one") {
			record.Weight = 1
		}
		persist(c, record)
	}
}

func (r *RingNode) recover(record Value) {
	switch m := record.(type) {
	case Joined:
		if old, there := r.members[m.Name]; !there || old.weight != m.Weight {
			r.leave(m.Name)
			r.join(m.Name, member{m.Weight, m.Address})
		}
		r.recoverVersion(m.Version)
	case Left:
		r.leave(m.Name)
		r.recoverVersion(m.Version)
	case Stored:
		r.values[m.Key] = m.Value
	}
}

func (r *RingNode) recoverVersion(version uint64) {
	if !r.raise(version) && r.is("replay-takes-last-version") {
		r.version = version
	}
}

// --- Questions ---

func (r *RingNode) onOwners(m Owners) OwnersReply {
	reply := OwnersReply{Request: m.Request, Version: r.version}
	for _, position := range r.positions(m.Keys) {
		reply.Owners = append(reply.Owners, r.owner(position))
	}
	return reply
}

func (r *RingNode) onPoints(m Points) PointsReply {
	reply := PointsReply{Request: m.Request}
	for _, p := range r.ring() {
		reply.Points = append(reply.Points, PlacedPoint{Position: p.position, Node: p.name})
	}
	return reply
}

func (r *RingNode) onReplicas(m Replicas) ReplicasReply {
	reply := ReplicasReply{Request: m.Request}
	for _, position := range r.positions(m.Keys) {
		var names []string
		met := map[string]bool{}
		r.walk(position, func(name string) bool {
			if len(names) > 1 && name == names[0] && r.is("replicas-stop-at-owner") {
				return true
			}
			if !met[name] && len(names) < int(m.Count) {
				met[name], names = true, append(names, name)
			}
			return len(names) == int(m.Count) || len(names) == len(r.members)
		})
		reply.Nodes = append(reply.Nodes, names)
	}
	return reply
}

func (r *RingNode) totalWeight() (total uint64) {
	for _, m := range r.members {
		total += uint64(m.weight)
	}
	if r.is("joining-weight-counted") {
		for _, m := range r.joining {
			total += uint64(m.weight)
		}
	}
	return total
}

func (r *RingNode) hasRoom(name string, totalWeight uint64) bool {
	percent, m, weight := uint64(r.config.LoadPercent), r.assigned+1, uint64(r.members[name].weight)
	if r.is("room-in-floats") {
		return float64(r.loads[name]) < math.Ceil(float64(percent)/100*float64(m)*float64(weight)/float64(totalWeight))
	}
	// A whole number is below the ceiling of a fraction exactly if it is below the fraction.
	return r.loads[name]*100*totalWeight < percent*m*weight
}

func (r *RingNode) onAssign(m Assign) AssignReply {
	reply := AssignReply{Request: m.Request}
	totalWeight := r.totalWeight()
	for _, position := range r.positions(m.Keys) {
		taker := r.owner(position) // stays if nobody has room
		r.walk(position, func(name string) bool {
			room := r.hasRoom(name, totalWeight)
			if room {
				taker = &name
			}
			return room
		})
		if taker != nil {
			r.loads[*taker]++
			r.assigned++
		}
		reply.Nodes = append(reply.Nodes, taker)
	}
	return reply
}

func (r *RingNode) onPut(c *Context, m Put) PutStatus {
	owner := r.owner(r.position(m.Key))
	mine := owner != nil && *owner == c.Self()
	old, has := r.values[m.Key]
	unchanged := has && old == m.Value
	switch {
	case unchanged && r.is("repeated-put-unchecked"):
		return PutStatusAccepted
	case m.Version != r.version:
		return PutStatusOtherVersion
	case !mine:
		return PutStatusNotOwner
	case old == m.Value && r.is("zero-put-unwritten"):
		return PutStatusAccepted
	}
	r.values[m.Key] = m.Value
	persist(c, Stored{Key: m.Key, Value: m.Value})
	return PutStatusAccepted
}

func main() {
	variant, stage := "plain", 0
	if len(os.Args) > 1 {
		variant = os.Args[1]
	}
	if strings.HasPrefix(variant, "stage-") {
		stage, _ = strconv.Atoi(strings.TrimPrefix(variant, "stage-"))
	}
	Run(func() Node { return &RingNode{variant: variant, stage: stage} })
}
