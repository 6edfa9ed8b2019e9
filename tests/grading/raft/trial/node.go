// A Raft server in many variants. The first argument names one: "plain" is right, "stage-N" does what
// the exercise asks up to that stage, and variants.txt describes the others.
package main

import (
	"os"
	"strconv"
	"strings"
	"time"
)

type (
	Term  = uint64 // logical time; at most one leader in each
	Index = uint64 // position in the log, from 1; 0 is before the first
	Round = uint64 // a broadcast of one leader; replies carry it back
)

type Role int

const (
	RoleFollower Role = iota
	RolePreCandidate
	RoleCandidate
	RoleLeader
)

const lastStage = 6

// What a leader knows of one follower.
type progress struct {
	next   Index
	match  Index
	round  Round // the latest that it has answered
	active bool  // it has answered since the last QuorumCheck
}

type session struct {
	serial uint64
	result *int64
}

// A get that waits until a majority has answered its round.
type read struct {
	command Command
	round   Round
}

type Server struct {
	variant string
	stage   int
	config  ServerConfig

	// On disk, before anything that depends on it is said.
	currentTerm Term
	votedFor    *string
	log         []Entry

	// In memory; learned again after a crash.
	role        Role
	leader      *string
	heard       bool // a leader, at heardAt
	heardAt     time.Duration
	lastTerm    Term // of the last entry
	commitIndex Index
	lastApplied Index
	values      map[string]int64
	sessions    map[string]session

	// A candidate's.
	preVotes map[string]bool
	votes    map[string]bool

	// A leader's; new in each of its terms.
	followers  map[string]*progress
	round      Round
	reads      []read
	proposed   map[string]uint64 // for each client, the serial that was appended last
	transferTo string
	beating    bool // the heartbeat timer runs
}

func (s *Server) is(variant string) bool { return s.variant == variant }
func (s *Server) knows(stage int) bool   { return s.stage >= stage }

// --- The three entries ---

func (s *Server) OnStart(context *Context, disk []Value) {
	context.Config(&s.config)
	s.values = map[string]int64{}
	s.sessions = map[string]session{}
	s.votes = map[string]bool{}
	s.proposed = map[string]uint64{}
	for _, record := range disk {
		s.recover(record)
	}
	if !s.is("last-term-not-restored") {
		s.lastTerm = s.termAt(s.lastIndex())
	}
	if s.knows(4) && !s.is("no-sync-at-start") {
		context.Sync() // a crash of the process may have left records that no sync has covered
	}
	s.setElectionTimer(context)
}

func (s *Server) OnTimer(context *Context, timer Value) {
	switch timer.(type) {
	case ElectionTimeout:
		s.onElectionTimeout(context)
	case HeartbeatInterval:
		s.onHeartbeatInterval(context)
	case QuorumCheck:
		s.onQuorumCheck(context)
	}
}

func (s *Server) OnMessage(context *Context, from string, message Value) {
	switch m := message.(type) {
	case RequestVote:
		s.onRequestVote(context, from, m)
	case RequestVoteReply:
		s.onRequestVoteReply(context, from, m)
	case AppendEntries:
		s.onAppendEntries(context, from, m)
	case AppendEntriesReply:
		s.onAppendEntriesReply(context, from, m)
	case ClientRequest:
		s.onClientRequest(context, from, m.Command)
	case PreVote:
		s.onPreVote(context, from, m)
	case PreVoteReply:
		s.onPreVoteReply(context, from, m)
	case TransferLeadership:
		s.onTransferLeadership(context, m)
	case TimeoutNow:
		s.onTimeoutNow(context, m)
	}
}

// --- Terms and roles ---

func (s *Server) setElectionTimer(context *Context) {
	spread := int64(s.config.ElectionTimeoutMax - s.config.ElectionTimeoutMin)
	context.SetTimer(ElectionTimeout{}, s.config.ElectionTimeoutMin+time.Duration(context.Random().Int63n(spread+1)))
}

func (s *Server) setHeartbeatTimer(context *Context) {
	interval := s.config.HeartbeatInterval
	if s.is("probing") {
		interval /= 2
	}
	context.SetTimer(HeartbeatInterval{}, interval)
}

// Adopts the term if it is later, and says whether it was.
func (s *Server) adopt(context *Context, term Term) bool {
	if term <= s.currentTerm {
		return false
	}
	s.currentTerm, s.votedFor, s.leader = term, nil, nil
	s.saveHardState(context)
	if s.role == RoleLeader {
		s.resign(context)
		if !s.is("deposed-without-timer") {
			s.setElectionTimer(context)
		}
	}
	s.role = RoleFollower
	return true
}

func (s *Server) resign(context *Context) {
	context.CancelTimer(HeartbeatInterval{})
	context.CancelTimer(QuorumCheck{})
	if !s.is("heartbeats-start-once") {
		s.beating = false
	}
	for _, waiting := range s.reads {
		context.Send(waiting.command.Client, ClientReply{Serial: waiting.command.Serial, Status: StatusNotLeader})
	}
	s.role, s.leader, s.reads, s.transferTo = RoleFollower, nil, nil, ""
}

func isMajority(context *Context, count int) bool { return 2*count > len(context.Nodes()) }

// Whether the leader and the followers of which this holds are a majority.
func (s *Server) majorityHas(context *Context, holds func(*progress) bool) bool {
	count := 1
	for _, peer := range context.Peers() {
		if holds(s.followers[peer]) {
			count++
		}
	}
	return isMajority(context, count)
}

// --- Stage 1: a leader is elected ---

func (s *Server) onElectionTimeout(context *Context) {
	switch {
	case s.role == RoleLeader: // a leader has this timer only during a transfer
		if !s.is("transfer-never-ends") {
			s.transferTo = ""
		}
	case s.knows(6):
		s.askPreVotes(context)
	default:
		s.stand(context)
	}
}

func (s *Server) stand(context *Context) {
	self := context.Self()
	s.currentTerm++
	s.role, s.votedFor, s.leader = RoleCandidate, &self, nil
	if !s.is("ballots-kept") {
		s.votes = map[string]bool{}
	}
	s.saveHardState(context)
	s.setElectionTimer(context)
	s.askVotes(context)
	s.countVote(context, self)
}

func (s *Server) askVotes(context *Context) {
	for _, peer := range context.Peers() {
		if !s.is("probing") || !s.votes[peer] {
			context.Send(peer, RequestVote{Term: s.currentTerm, LastLogIndex: s.lastIndex(), LastLogTerm: s.lastTerm})
		}
	}
	if s.is("probing") {
		s.setHeartbeatTimer(context)
	}
}

func (s *Server) isUpToDate(index Index, term Term) bool {
	return term > s.lastTerm || term == s.lastTerm && index >= s.lastIndex()
}

func (s *Server) onRequestVote(context *Context, from string, m RequestVote) {
	isNewTerm := s.adopt(context, m.Term)
	free := s.votedFor == nil || *s.votedFor == from && !s.is("repeated-request-refused")
	granted := m.Term == s.currentTerm && free && s.isUpToDate(m.LastLogIndex, m.LastLogTerm)
	if granted {
		s.role, s.votedFor = RoleFollower, &from
		if isNewTerm || !s.is("vote-saved-with-term-only") {
			s.saveHardState(context)
		}
		s.setElectionTimer(context)
	}
	context.Send(from, RequestVoteReply{Term: s.currentTerm, Granted: granted})
}

func (s *Server) onRequestVoteReply(context *Context, from string, m RequestVoteReply) {
	s.adopt(context, m.Term)
	if s.role == RoleCandidate && m.Term == s.currentTerm && m.Granted {
		s.countVote(context, from)
	}
}

func (s *Server) countVote(context *Context, voter string) {
	s.votes[voter] = true
	if isMajority(context, len(s.votes)) {
		s.lead(context)
	}
}

func (s *Server) lead(context *Context) {
	self, before := context.Self(), s.followers
	s.role, s.leader, s.round = RoleLeader, &self, 0
	s.votes = map[string]bool{}
	if !s.is("proposals-kept") {
		s.proposed = map[string]uint64{}
	}
	s.followers = map[string]*progress{}
	for _, peer := range context.Peers() {
		s.followers[peer] = &progress{next: s.lastIndex() + 1}
		if before != nil && s.is("match-kept") {
			s.followers[peer].match = before[peer].match
		}
	}
	context.CancelTimer(ElectionTimeout{})
	context.Emit(BecameLeader{Term: s.currentTerm})
	if !s.beating {
		s.beating = true
		s.setHeartbeatTimer(context)
	}
	if s.knows(6) {
		context.SetTimer(QuorumCheck{}, s.config.ElectionTimeoutMax)
	}
	if s.knows(3) {
		s.propose(context, Command{Operation: OperationNoop}, true)
	} else {
		s.broadcast(context)
	}
}

func (s *Server) onHeartbeatInterval(context *Context) {
	switch {
	case s.role == RoleLeader:
		s.broadcast(context)
		s.setHeartbeatTimer(context)
	case s.role == RoleCandidate && s.is("probing"):
		s.askVotes(context)
	}
}

// --- Stage 2: entries are replicated ---

func (s *Server) lastIndex() Index { return Index(len(s.log)) }

func (s *Server) termAt(index Index) Term {
	if index == 0 {
		return 0
	}
	return s.log[index-1].Term
}

func (s *Server) appendEntry(context *Context, entry Entry) {
	s.log, s.lastTerm = append(s.log, entry), entry.Term
	context.Write(AppendEntry{Index: s.lastIndex(), Entry: entry})
}

func (s *Server) onClientRequest(context *Context, from string, command Command) {
	if !s.knows(2) {
		return
	}
	last, repeated := s.remembered(command)
	eager := !s.is("on-the-beat")
	switch {
	case s.role != RoleLeader:
		context.Send(from, ClientReply{Serial: command.Serial, Status: StatusNotLeader, Leader: s.leader})
	case s.transferTo != "":
		context.Send(from, ClientReply{Serial: command.Serial, Status: StatusNotLeader})
	case !s.knows(5) || s.is("all-through-the-log"):
		s.propose(context, command, eager)
	case repeated:
		context.Send(from, ClientReply{Serial: command.Serial, Status: StatusOK, Value: last.result})
	case command.Operation == OperationGet:
		s.beginRead(context, command, eager)
	case s.proposed[from] != command.Serial: // else it is in the log, and answered when it is applied
		s.proposed[from] = command.Serial
		s.propose(context, command, eager)
	}
}

func (s *Server) propose(context *Context, command Command, sendNow bool) {
	s.appendEntry(context, Entry{Term: s.currentTerm, Command: command})
	if s.is("pipelined") { // the leader's copy need be durable only when it is counted (thesis 10.2.1)
		s.broadcast(context)
		context.Sync()
		return
	}
	if s.knows(4) {
		context.Sync()
	}
	if sendNow {
		s.broadcast(context)
	}
}

func (s *Server) broadcast(context *Context) {
	s.round++
	for _, peer := range context.Peers() {
		s.replicate(context, peer)
	}
}

func (s *Server) replicate(context *Context, peer string) {
	follower := s.followers[peer]
	limit := Index(s.config.EntriesMax)
	switch {
	case s.is("batch-one-too-long"):
		limit++
	case s.is("probing") && follower.next != follower.match+1:
		limit = 0 // where the logs agree is not known yet
	}
	previous := follower.next - 1
	end := smaller(s.lastIndex(), previous+limit)
	request := AppendEntries{
		Term: s.currentTerm, PrevLogIndex: previous, PrevLogTerm: s.termAt(previous),
		Entries: s.log[previous:end], LeaderCommit: s.commitIndex,
	}
	if s.knows(5) && !s.is("all-through-the-log") {
		request.Round = s.round
	}
	context.Send(peer, request)
	if s.is("pipelined") {
		follower.next = end + 1
	}
}

func (s *Server) onAppendEntries(context *Context, from string, m AppendEntries) {
	s.adopt(context, m.Term)
	reply := AppendEntriesReply{Term: s.currentTerm}
	if m.Term == s.currentTerm || s.is("round-in-stale-refusal") {
		reply.Round = m.Round
	}
	if m.Term < s.currentTerm {
		context.Send(from, reply)
		return
	}
	if s.role == RoleCandidate && s.is("loser-forgets-its-vote") {
		s.votedFor = nil
	}
	s.role, s.leader, s.heard, s.heardAt = RoleFollower, &from, true, context.Now()
	s.setElectionTimer(context)

	switch {
	case !s.knows(2):
		reply.Success = m.PrevLogIndex == 0 && len(m.Entries) == 0
	case m.PrevLogIndex > s.lastIndex() || s.termAt(m.PrevLogIndex) != m.PrevLogTerm:
		if !s.is("all-through-the-log") {
			reply.ConflictIndex, reply.ConflictTerm = s.conflictAt(m.PrevLogIndex)
		}
	default:
		s.store(context, m)
		verified := m.PrevLogIndex + Index(len(m.Entries))
		reply.Success, reply.MatchIndex = true, verified
		if s.is("match-is-log-end") {
			reply.MatchIndex = s.lastIndex()
		}
		if s.is("commit-to-log-end") && len(m.Entries) > 0 {
			verified = s.lastIndex()
		}
		s.commitIndex = larger(s.commitIndex, smaller(m.LeaderCommit, verified))
		s.applyCommitted(context)
	}
	context.Send(from, reply)
}

func (s *Server) conflictAt(index Index) (Index, Term) {
	if index > s.lastIndex() {
		return s.lastIndex() + 1, 0
	}
	term := s.termAt(index)
	for index > 1 && s.termAt(index-1) == term {
		index--
	}
	return index, term
}

// Makes the entries of a message that fits durable.
func (s *Server) store(context *Context, m AppendEntries) {
	lengthBefore, changed := s.lastIndex(), false
	for i, entry := range m.Entries {
		index := m.PrevLogIndex + Index(i) + 1
		if index <= s.lastIndex() {
			if s.termAt(index) == entry.Term || i > 0 && s.is("first-entry-compared") {
				continue
			}
			s.truncateFrom(context, index)
		}
		s.appendEntry(context, entry)
		changed = true
	}
	end := m.PrevLogIndex + Index(len(m.Entries))
	if s.is("uncommitted-tail-cut") && len(m.Entries) > 0 && end >= s.commitIndex && end < s.lastIndex() {
		s.truncateFrom(context, end+1)
		changed = true
	}
	if s.is("sync-only-when-longer") {
		changed = s.lastIndex() > lengthBefore
	}
	if changed {
		context.Sync()
	}
}

func (s *Server) truncateFrom(context *Context, index Index) {
	s.log, s.lastTerm = s.log[:index-1], s.termAt(index-1)
	context.Write(TruncateFrom{Index: index})
}

func (s *Server) onAppendEntriesReply(context *Context, from string, m AppendEntriesReply) {
	s.adopt(context, m.Term)
	if s.role != RoleLeader || !s.knows(2) {
		return
	}
	follower := s.followers[from]
	if m.Term == s.currentTerm {
		follower.active, follower.round = true, larger(follower.round, m.Round)
	} else if !m.Success || !s.is("success-of-old-term") {
		return
	}
	if m.Success {
		s.confirm(context, from, m.MatchIndex)
	} else {
		s.stepBack(context, from, m.ConflictIndex)
	}
	s.answerReads(context)
}

func (s *Server) confirm(context *Context, peer string, match Index) {
	follower := s.followers[peer]
	if match <= follower.match || match > s.lastIndex() {
		return
	}
	follower.match, follower.next = match, larger(follower.next, match+1)
	s.advanceCommit(context)
	if follower.next <= s.lastIndex() {
		s.replicate(context, peer)
	}
	s.handOver(context, peer)
}

func (s *Server) stepBack(context *Context, peer string, hint Index) {
	follower := s.followers[peer]
	next := follower.next - 1
	if hint > 0 {
		if hint > next && !s.is("step-back-without-floor") {
			return // the answer to an older attempt
		}
		next = smaller(next, hint)
	}
	if !s.is("step-back-without-floor") {
		next = larger(next, follower.match+1)
	}
	if next < follower.next {
		follower.next = next
		s.replicate(context, peer)
	}
}

// --- Stage 3: commitment ---

func (s *Server) advanceCommit(context *Context) {
	for index := s.lastIndex(); index > s.commitIndex; index-- {
		term := s.termAt(index)
		if s.is("own-term-of-last-entry") {
			term = s.lastTerm
		}
		if s.knows(3) && term != s.currentTerm {
			return
		}
		if s.majorityHas(context, func(p *progress) bool { return p.match >= index }) {
			s.commitIndex = index
			s.applyCommitted(context)
			if s.is("pipelined") {
				s.broadcast(context)
			}
			return
		}
	}
}

func (s *Server) applyCommitted(context *Context) {
	for s.lastApplied < s.commitIndex {
		entry := s.log[s.lastApplied]
		s.lastApplied++
		command := entry.Command
		result := s.execute(command)
		context.Emit(Applied{Index: s.lastApplied, Term: entry.Term, Command: command, Result: result})
		if s.role == RoleLeader && hasClient(command) {
			context.Send(command.Client, ClientReply{Serial: command.Serial, Status: StatusOK, Value: result})
		}
	}
}

// --- Stage 4: crashes and the disk ---

func (s *Server) saveHardState(context *Context) {
	context.Write(HardState{Term: s.currentTerm, VotedFor: s.votedFor})
	context.Sync()
}

func (s *Server) recover(record Value) {
	switch r := record.(type) {
	case HardState:
		s.currentTerm, s.votedFor = r.Term, r.VotedFor
	case AppendEntry:
		if r.Index <= s.lastIndex() {
			s.log[r.Index-1] = r.Entry
		} else {
			s.log = append(s.log, r.Entry)
		}
	case TruncateFrom:
		if !s.is("replay-only-overwrites") {
			s.log = s.log[:r.Index-1]
		}
	}
}

// --- Stage 5: clients ---

func hasClient(command Command) bool { return command.Client != "" && command.Client != "-" }

// The client's session, and whether the command has had its effect already.
func (s *Server) remembered(command Command) (session, bool) {
	last, known := s.sessions[command.Client]
	if s.is("only-equal-serial-repeats") {
		return last, known && command.Serial == last.serial
	}
	return last, known && command.Serial <= last.serial
}

func (s *Server) execute(command Command) *int64 {
	if last, repeated := s.remembered(command); repeated {
		return last.result
	}
	var result *int64
	switch command.Operation {
	case OperationPut:
		s.values[command.Key] = command.Value
	case OperationAdd:
		s.values[command.Key] += command.Value
	}
	if hasClient(command) && command.Operation != OperationNoop {
		result = s.valueOf(command.Key)
	}
	if hasClient(command) && s.knows(5) {
		s.sessions[command.Client] = session{command.Serial, result}
	}
	return result
}

func (s *Server) valueOf(key string) *int64 {
	if value, known := s.values[key]; known {
		return &value
	}
	return nil
}

func (s *Server) beginRead(context *Context, command Command, sendNow bool) {
	round := s.round + 1
	if s.is("read-joins-running-round") && len(s.reads) > 0 {
		round, sendNow = s.reads[len(s.reads)-1].round, false
	}
	s.reads = append(s.reads, read{command, round})
	if sendNow {
		s.broadcast(context)
	}
}

// What is committed is applied at once, so a read need not wait for the state machine.
func (s *Server) answerReads(context *Context) {
	ready := s.termAt(s.commitIndex) == s.currentTerm
	if s.is("read-after-any-commit") {
		ready = s.commitIndex > 0
	}
	for ready && len(s.reads) > 0 {
		first := s.reads[0]
		if !s.majorityHas(context, func(p *progress) bool { return p.round >= first.round }) {
			return
		}
		s.reads = s.reads[1:]
		context.Send(first.command.Client,
			ClientReply{Serial: first.command.Serial, Status: StatusOK, Value: s.valueOf(first.command.Key)})
	}
}

// --- Stage 6: no needless disruption ---

func (s *Server) askPreVotes(context *Context) {
	s.role, s.leader, s.heard = RolePreCandidate, nil, false
	s.preVotes = map[string]bool{context.Self(): true}
	s.setElectionTimer(context)
	for _, peer := range context.Peers() {
		context.Send(peer, PreVote{Term: s.currentTerm + 1, LastLogIndex: s.lastIndex(), LastLogTerm: s.lastTerm})
	}
}

func (s *Server) onPreVote(context *Context, from string, m PreVote) {
	if !s.knows(6) {
		return
	}
	led := s.heard && context.Now()-s.heardAt < s.config.ElectionTimeoutMin
	if s.role == RoleLeader && !s.is("leader-grants-prevote") {
		led = true
	}
	granted := !led && m.Term > s.currentTerm && s.isUpToDate(m.LastLogIndex, m.LastLogTerm)
	context.Send(from, PreVoteReply{Term: s.currentTerm, AskedTerm: m.Term, Granted: granted})
}

func (s *Server) onPreVoteReply(context *Context, from string, m PreVoteReply) {
	if !s.knows(6) {
		return
	}
	if !s.is("prevote-reply-term-ignored") {
		s.adopt(context, m.Term)
	}
	switch {
	case !m.Granted:
	case s.role == RolePreCandidate && m.AskedTerm == s.currentTerm+1:
		s.preVotes[from] = true
		if isMajority(context, len(s.preVotes)) {
			s.stand(context)
		}
	case s.role == RoleCandidate && m.AskedTerm == s.currentTerm && s.is("late-prevote-is-a-vote"):
		s.countVote(context, from)
	}
}

func (s *Server) onQuorumCheck(context *Context) {
	if s.role != RoleLeader {
		return
	}
	if !s.majorityHas(context, func(p *progress) bool { return p.active }) {
		s.resign(context)
		s.setElectionTimer(context)
		return
	}
	if !s.is("activity-never-cleared") {
		for _, peer := range context.Peers() {
			s.followers[peer].active = false
		}
	}
	context.SetTimer(QuorumCheck{}, s.config.ElectionTimeoutMax)
}

// --- An operator moves the leadership ---

func (s *Server) onTransferLeadership(context *Context, m TransferLeadership) {
	if !s.knows(6) || s.is("all-through-the-log") {
		return
	}
	if s.role != RoleLeader || s.followers[m.To] == nil || s.transferTo != "" {
		return
	}
	s.transferTo = m.To
	s.setElectionTimer(context)
	s.replicate(context, m.To)
	s.handOver(context, m.To)
}

func (s *Server) handOver(context *Context, peer string) {
	if peer == s.transferTo && s.followers[peer].match == s.lastIndex() {
		context.Send(peer, TimeoutNow{Term: s.currentTerm})
	}
}

func (s *Server) onTimeoutNow(context *Context, m TimeoutNow) {
	if !s.knows(6) {
		return
	}
	s.adopt(context, m.Term)
	if s.role != RoleLeader && (m.Term == s.currentTerm || s.is("stale-timeout-now")) {
		s.stand(context)
	}
}

func smaller(a, b uint64) uint64 {
	if a < b {
		return a
	}
	return b
}

func larger(a, b uint64) uint64 {
	if a > b {
		return a
	}
	return b
}

func main() {
	variant, stage := "plain", lastStage
	if len(os.Args) > 1 {
		variant = os.Args[1]
	}
	if number, err := strconv.Atoi(strings.TrimPrefix(variant, "stage-")); err == nil {
		stage = number
	}
	Run(func() Node { return &Server{variant: variant, stage: stage} })
}
