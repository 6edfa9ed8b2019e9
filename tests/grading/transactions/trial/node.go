// A server of the bank: the coordinator, a participant, or the orchestrator of sagas.
//
// The first argument names a variant: "plain" (the default), "stage-N" for a program that knows only
// the ladder up to stage N, or one of the right and wrong programs that variants.txt describes.
package main

import (
	"os"
	"sort"
	"strconv"
	"strings"
)

type (
	TransactionID = uint64
	Amount        = int64
)

const (
	lastStage  = 6
	seriesSize = 1000000 // the numbers that one life of the coordinator can give
	letters    = "letters"
)

type call struct {
	client string
	number uint64
}

// A ballot is a transaction whose votes are being collected.
type ballot struct {
	client       string
	participants []string
	changes      []Change
	votes        map[string][]Balance // of those who have voted yes
}

// A delivery is a commit that not all have acknowledged.
type delivery struct {
	client       string
	participants []string
	acknowledged map[string]bool
	count        int
}

type lock struct {
	holder TransactionID
	writes bool
}

type saga struct {
	client   string
	steps    []Change
	balances []Amount // one for each step that is made
	verdict  Verdict  // empty while both ways are open
	refused  bool
	undone   int // compensations that are answered
}

type Server struct {
	variant       string
	stage         int
	config        BankConfig
	isCoordinator bool

	// The coordinator.
	series     uint64
	seriesOpen bool
	given      uint64
	numbers    map[call]TransactionID
	unused     map[TransactionID]bool // given in this life, and not asked for yet
	ballots    map[TransactionID]*ballot
	deliveries map[TransactionID]*delivery
	answers    map[TransactionID]TransferReply // outlive Forgotten: a client may ask at any time
	latest     map[string]TransactionID        // by client
	sagas      map[TransactionID]*saga

	// A participant.
	balances     map[string]Amount
	prepared     map[TransactionID]Prepared
	locks        map[string][]lock
	waiting      []Prepare
	outcomes     map[TransactionID]Verdict
	highestEnded TransactionID
	askedPeers   map[TransactionID]bool
}

func newServer(variant string) *Server {
	stage := lastStage
	if n, err := strconv.Atoi(strings.TrimPrefix(variant, "stage-")); err == nil {
		stage = n
	}
	return &Server{
		variant:    variant,
		stage:      stage,
		numbers:    map[call]TransactionID{},
		unused:     map[TransactionID]bool{},
		ballots:    map[TransactionID]*ballot{},
		deliveries: map[TransactionID]*delivery{},
		answers:    map[TransactionID]TransferReply{},
		latest:     map[string]TransactionID{},
		sagas:      map[TransactionID]*saga{},
		balances:   map[string]Amount{},
		prepared:   map[TransactionID]Prepared{},
		locks:      map[string][]lock{},
		outcomes:   map[TransactionID]Verdict{},
		askedPeers: map[TransactionID]bool{},
	}
}

func (s *Server) is(variant string) bool { return s.variant == variant }
func (s *Server) knows(stage int) bool   { return s.stage >= stage }

// store writes a record, if the program has reached the stage that teaches it.
func (s *Server) store(context *Context, stage int, record Value, sync bool) {
	if !s.knows(stage) {
		return
	}
	context.Write(record)
	if sync {
		context.Sync()
	}
}

func sortedIDs[V any](table map[TransactionID]V) []TransactionID {
	ids := make([]TransactionID, 0, len(table))
	for id := range table {
		ids = append(ids, id)
	}
	sort.Slice(ids, func(i, j int) bool { return ids[i] < ids[j] })
	return ids
}

// --- The three entries ---

func (s *Server) OnStart(context *Context, disk []Value) {
	context.Config(&s.config)
	s.isCoordinator = context.Self() == s.config.Coordinator
	if !s.knows(3) {
		return
	}
	for _, record := range disk {
		s.recover(record)
	}
	if s.isCoordinator {
		s.resumeCoordinator(context)
	} else {
		s.resumeParticipant(context, disk)
	}
}

func (s *Server) OnTimer(context *Context, timer Value) {
	switch t := timer.(type) {
	case VoteTimeout:
		s.onVoteTimeout(context, t.Transaction)
	case DecisionInterval:
		s.onDecisionInterval(context, t.Transaction)
	case InquiryInterval:
		s.inquire(context, t.Transaction)
	case StepInterval:
		s.askForStep(context, t.Transaction)
	case StepTimeout:
		s.onStepTimeout(context, t.Transaction)
	}
}

func (s *Server) OnMessage(context *Context, from string, message Value) {
	switch m := message.(type) {
	case BeginRequest:
		s.onBeginRequest(context, from, m)
	case TransferRequest:
		s.onTransferRequest(context, from, m)
	case VoteReply:
		s.onVoteReply(context, from, m)
	case Prepare:
		s.onPrepare(context, m)
	case Decision:
		s.onDecision(context, m)
	case Acknowledgement:
		s.onAcknowledgement(context, from, m.Transaction)
	case Inquiry:
		s.onInquiry(context, from, m.Transaction)
	case StandingReply:
		s.onStandingReply(context, m)
	case StepReply:
		s.onStepReply(context, m)
	}
}

// --- The coordinator ---

func (s *Server) onBeginRequest(context *Context, from string, m BeginRequest) {
	key := call{from, m.Call}
	if _, known := s.numbers[key]; !known {
		if s.is("last-call-only") {
			for other := range s.numbers {
				if other.client == from {
					delete(s.numbers, other)
				}
			}
		}
		s.numbers[key] = s.newNumber(context)
	}
	context.Send(from, BeginReply{m.Call, s.numbers[key]})
}

func (s *Server) newNumber(context *Context) TransactionID {
	if !s.seriesOpen || s.given == seriesSize-1 {
		s.openSeries(context)
	}
	s.given++
	id := s.series*seriesSize + s.given
	if s.is("backwards") {
		id = (s.series+1)*seriesSize - s.given
	}
	s.unused[id] = true
	return id
}

func (s *Server) openSeries(context *Context) {
	s.series, s.seriesOpen, s.given = s.series+1, true, 0
	s.store(context, 3, NewSeries{s.series}, true)
}

func (s *Server) onTransferRequest(context *Context, from string, m TransferRequest) {
	id := m.Transaction
	if answer, known := s.answers[id]; known {
		if s.is("last-answer-only") && s.latest[from] > id {
			answer = TransferReply{Transaction: id, Verdict: VerdictAbort}
		}
		if !s.is("patient") || s.deliveries[id] == nil {
			context.Send(from, answer)
		}
		return
	}
	switch {
	case s.ballots[id] != nil:
		if s.is("eager") {
			s.askForVotes(context, id)
		}
		if s.is("retry-resets-vote-timer") {
			context.SetTimer(VoteTimeout{id}, s.config.VoteTimeout)
		}
	case s.sagas[id] != nil:
		if s.is("eager") {
			s.askForStep(context, id)
		}
	case !s.unused[id]:
		// The number is of an earlier life, which may have told somebody of an abort.
		if s.is("decides-unknown") {
			context.Emit(Decided{id, VerdictAbort})
		}
		s.answer(context, from, TransferReply{Transaction: id, Verdict: VerdictAbort})
	default:
		delete(s.unused, id)
		if s.is("last-answer-only") {
			s.latest[from] = id
		}
		if s.config.Protocol == CommitProtocolSaga && s.knows(5) {
			s.beginSaga(context, from, m)
		} else {
			s.beginBallot(context, from, m)
		}
	}
}

func (s *Server) answer(context *Context, client string, reply TransferReply) {
	s.answers[reply.Transaction] = reply
	context.Send(client, reply)
}

func (s *Server) beginBallot(context *Context, client string, m TransferRequest) {
	b := &ballot{client: client, changes: m.Changes, votes: map[string][]Balance{}}
	seen := map[string]bool{}
	for _, change := range m.Changes {
		if !seen[change.Participant] {
			seen[change.Participant] = true
			b.participants = append(b.participants, change.Participant)
		}
	}
	s.ballots[m.Transaction] = b
	s.askForVotes(context, m.Transaction)
	context.SetTimer(VoteTimeout{m.Transaction}, s.config.VoteTimeout)
	if s.is("eager") {
		context.SetTimer(DecisionInterval{m.Transaction}, s.config.DecisionInterval)
	}
}

func (s *Server) askForVotes(context *Context, id TransactionID) {
	b := s.ballots[id]
	for _, participant := range b.participants {
		if _, voted := b.votes[participant]; voted {
			continue
		}
		var own []Change
		for _, change := range b.changes {
			if change.Participant == participant {
				own = append(own, change)
			}
		}
		context.Send(participant, Prepare{id, b.participants, own})
	}
}

func (s *Server) onVoteReply(context *Context, from string, m VoteReply) {
	b := s.ballots[m.Transaction]
	if b == nil {
		return
	}
	if m.Vote == VoteNo {
		s.abort(context, m.Transaction)
		return
	}
	if _, voted := b.votes[from]; !voted {
		b.votes[from] = m.Balances
	}
	if len(b.votes) == len(b.participants) {
		s.commit(context, m.Transaction)
	}
}

func (s *Server) onVoteTimeout(context *Context, id TransactionID) {
	b := s.ballots[id]
	if b == nil {
		return
	}
	s.abort(context, id)
	if s.is("late-yes-revives") {
		s.ballots[id] = b
	}
}

func (s *Server) closeBallot(context *Context, id TransactionID) *ballot {
	b := s.ballots[id]
	delete(s.ballots, id)
	context.CancelTimer(VoteTimeout{id})
	return b
}

// An abort needs no record: what is not committed is presumed aborted.
func (s *Server) abort(context *Context, id TransactionID) {
	b := s.closeBallot(context, id)
	context.Emit(Decided{id, VerdictAbort})
	for _, participant := range b.participants {
		context.Send(participant, Decision{id, VerdictAbort})
	}
	s.answer(context, b.client, TransferReply{Transaction: id, Verdict: VerdictAbort})
}

func (s *Server) commit(context *Context, id TransactionID) {
	b := s.closeBallot(context, id)
	record := Committing{Transaction: id, Client: b.client, Participants: b.participants}
	for _, participant := range b.participants {
		record.Balances = append(record.Balances, b.votes[participant]...)
	}
	s.store(context, 3, record, true)
	s.noteCommit(record)
	context.Emit(Decided{id, VerdictCommit})
	s.tellCommit(context, id)
	if !s.is("patient") {
		context.Send(b.client, s.answers[id])
	}
}

func (s *Server) noteCommit(r Committing) {
	s.answers[r.Transaction] = TransferReply{r.Transaction, VerdictCommit, r.Balances}
	s.deliveries[r.Transaction] = &delivery{
		client: r.Client, participants: r.Participants, acknowledged: map[string]bool{},
	}
}

func (s *Server) tellCommit(context *Context, id TransactionID) {
	d := s.deliveries[id]
	for _, participant := range d.participants {
		if !d.acknowledged[participant] {
			context.Send(participant, Decision{id, VerdictCommit})
		}
	}
	if s.knows(3) {
		context.SetTimer(DecisionInterval{id}, s.config.DecisionInterval)
	}
}

func (s *Server) onDecisionInterval(context *Context, id TransactionID) {
	if s.deliveries[id] != nil {
		s.tellCommit(context, id)
	} else if s.ballots[id] != nil {
		s.askForVotes(context, id)
	}
}

func (s *Server) onAcknowledgement(context *Context, from string, id TransactionID) {
	d := s.deliveries[id]
	if d == nil || !s.knows(3) {
		return
	}
	if !d.acknowledged[from] || s.is("acks-counted") {
		d.count++
	}
	d.acknowledged[from] = true
	if d.count < len(d.participants) {
		return
	}
	delete(s.deliveries, id)
	context.CancelTimer(DecisionInterval{id})
	// No sync: if the record is lost, the commit is only told again.
	s.store(context, 3, Forgotten{id}, false)
	if s.is("patient") {
		context.Send(d.client, s.answers[id])
	}
}

func (s *Server) tellVerdict(context *Context, to string, id TransactionID) {
	if answer, known := s.answers[id]; known {
		context.Send(to, Decision{id, answer.Verdict})
	} else if s.ballots[id] == nil || s.is("inquiry-while-voting") {
		context.Send(to, Decision{id, VerdictAbort})
	}
}

// --- A participant ---

func (s *Server) onPrepare(context *Context, m Prepare) {
	id := m.Transaction
	if verdict, ended := s.outcomes[id]; ended {
		if verdict == VerdictAbort && s.is("no-after-abort") {
			context.Send(s.config.Coordinator, VoteReply{Transaction: id, Vote: VoteNo})
		}
		return
	}
	if _, promised := s.prepared[id]; promised {
		reply := VoteReply{id, VoteYes, s.balancesAfter(m.Changes)}
		if s.is("repeat-yes-no-balances") {
			reply.Balances = nil
		}
		context.Send(s.config.Coordinator, reply)
		return
	}
	locked := s.isLocked(m.Changes)
	if locked && s.is("patient") {
		s.stopWaiting(id)
		s.waiting = append(s.waiting, m)
		return
	}
	balances := s.balancesAfter(m.Changes)
	if locked || isOverdrawn(balances) || s.is("ended-watermark") && id < s.highestEnded {
		s.refuse(context, m)
		return
	}
	s.store(context, 3, Prepared(m), true)
	s.promise(Prepared(m))
	context.Send(s.config.Coordinator, VoteReply{id, VoteYes, balances})
	if s.knows(4) {
		context.SetTimer(InquiryInterval{id}, s.config.InquiryInterval)
	}
}

// A no is durable, or a second copy of the Prepare could get a yes after a crash.
func (s *Server) refuse(context *Context, m Prepare) {
	if s.is("refusal-in-memory") {
		s.settle(m.Transaction, VerdictAbort)
		context.Emit(Finished{m.Transaction, VerdictAbort})
	} else {
		s.finish(context, m.Transaction, VerdictAbort, true)
	}
	if s.is("refusal-frees-locks") {
		for _, change := range m.Changes {
			delete(s.locks, change.Account)
		}
	}
	context.Send(s.config.Coordinator, VoteReply{Transaction: m.Transaction, Vote: VoteNo})
}

func (s *Server) balance(account string) Amount {
	if amount, known := s.balances[account]; known {
		return amount
	}
	return s.config.OpeningBalance
}

func (s *Server) balancesAfter(changes []Change) []Balance {
	var balances []Balance
	for _, change := range changes {
		var place int
		balances, place = withAccount(balances, change, s.balance(change.Account))
		balances[place].Amount += change.Amount
	}
	return balances
}

// withAccount finds the account of a change in a list, or adds it with the given amount.
func withAccount(balances []Balance, change Change, amount Amount) ([]Balance, int) {
	for place, balance := range balances {
		if balance.Participant == change.Participant && balance.Account == change.Account {
			return balances, place
		}
	}
	return append(balances, Balance{change.Participant, change.Account, amount}), len(balances)
}

func isOverdrawn(balances []Balance) bool {
	for _, balance := range balances {
		if balance.Amount < 0 {
			return true
		}
	}
	return false
}

func (s *Server) isLocked(changes []Change) bool {
	for _, change := range changes {
		for _, held := range s.locks[change.Account] {
			if held.writes || change.Amount != 0 || s.is("lazy") {
				return true
			}
		}
	}
	return false
}

func (s *Server) promise(p Prepared) {
	s.prepared[p.Transaction] = p
	if !s.knows(2) {
		return
	}
	for _, change := range p.Changes {
		s.locks[change.Account] = append(s.locks[change.Account], lock{p.Transaction, change.Amount != 0})
	}
}

func (s *Server) unlock(account string, id TransactionID) {
	var others []lock
	for _, held := range s.locks[account] {
		if held.holder != id {
			others = append(others, held)
		}
	}
	if len(others) == 0 || s.is("first-reader-unlocks") {
		delete(s.locks, account)
	} else {
		s.locks[account] = others
	}
}

func (s *Server) stopWaiting(id TransactionID) {
	var others []Prepare
	for _, m := range s.waiting {
		if m.Transaction != id {
			others = append(others, m)
		}
	}
	s.waiting = others
}

func (s *Server) wakeWaiting(context *Context) {
	queue := s.waiting
	s.waiting = nil
	for _, m := range queue {
		s.onPrepare(context, m)
	}
}

func (s *Server) onDecision(context *Context, m Decision) {
	id := m.Transaction
	_, promised := s.prepared[id]
	_, ended := s.outcomes[id]
	// An abort may overtake its Prepare, which then must begin nothing.
	early := !promised && !ended && m.Verdict == VerdictAbort
	if promised || early && !s.is("early-abort-dropped") {
		s.finish(context, id, m.Verdict, true)
		s.wakeWaiting(context)
	}
	if m.Verdict == VerdictCommit {
		context.Send(s.config.Coordinator, Acknowledgement{id})
	}
}

func (s *Server) finish(context *Context, id TransactionID, verdict Verdict, sync bool) {
	s.store(context, 3, Outcome{id, verdict}, sync)
	s.settle(id, verdict)
	context.Emit(Finished{id, verdict})
	context.CancelTimer(InquiryInterval{id})
}

func (s *Server) settle(id TransactionID, verdict Verdict) {
	for _, change := range s.prepared[id].Changes {
		if verdict == VerdictCommit {
			s.balances[change.Account] = s.balance(change.Account) + change.Amount
		}
		s.unlock(change.Account, id)
	}
	delete(s.prepared, id)
	s.stopWaiting(id)
	s.outcomes[id] = verdict
	if s.is("ended-watermark") && id > s.highestEnded {
		s.highestEnded = id
	}
}

// --- In doubt ---

func (s *Server) inquire(context *Context, id TransactionID) {
	p, inDoubt := s.prepared[id]
	if !inDoubt {
		return
	}
	context.Send(s.config.Coordinator, Inquiry{id})
	for _, peer := range p.Participants {
		if peer != context.Self() && !s.askedPeers[id] {
			context.Send(peer, Inquiry{id})
		}
	}
	if s.is("peers-asked-once") {
		s.askedPeers[id] = true
	}
	context.SetTimer(InquiryInterval{id}, s.config.InquiryInterval)
}

func (s *Server) onInquiry(context *Context, from string, id TransactionID) {
	if !s.knows(4) {
		return
	}
	if s.isCoordinator {
		s.tellVerdict(context, from, id)
		return
	}
	if s.standing(id) == StandingUnknown && !s.is("lazy") && !s.is("patient") {
		s.finish(context, id, VerdictAbort, !s.is("inquiry-abort-unsynced"))
	}
	context.Send(from, StandingReply{id, s.standing(id)})
}

func (s *Server) standing(id TransactionID) Standing {
	if _, inDoubt := s.prepared[id]; inDoubt {
		return StandingInDoubt
	}
	switch s.outcomes[id] {
	case VerdictCommit:
		return StandingCommitted
	case VerdictAbort:
		return StandingAborted
	}
	return StandingUnknown
}

func (s *Server) onStandingReply(context *Context, m StandingReply) {
	if _, inDoubt := s.prepared[m.Transaction]; !inDoubt {
		return
	}
	switch m.Standing {
	case StandingCommitted:
		s.finish(context, m.Transaction, VerdictCommit, !s.is("peer-commit-unsynced"))
		if s.is("eager") {
			context.Send(s.config.Coordinator, Acknowledgement{m.Transaction})
		}
	case StandingAborted:
		s.finish(context, m.Transaction, VerdictAbort, true)
	}
	s.wakeWaiting(context)
}

// --- Recovery ---

func (s *Server) recover(record Value) {
	switch r := record.(type) {
	case NewSeries:
		if s.series == 0 || !s.is("first-series-wins") {
			s.series = r.Number
		}
	case Committing:
		s.noteCommit(r)
	case Forgotten:
		if s.sagas[r.Transaction] != nil {
			s.closeSaga(r.Transaction)
		}
		delete(s.deliveries, r.Transaction)
		if s.is("forgotten-drops-answer") {
			delete(s.answers, r.Transaction)
		}
	case Prepared:
		s.recoverPromise(r)
	case Outcome:
		s.recoverOutcome(r)
	case SagaBegun:
		s.sagas[r.Transaction] = &saga{client: r.Client, steps: r.Steps}
	case StepTaken:
		s.sagas[r.Transaction].take(r)
	}
}

func (s *Server) recoverPromise(r Prepared) {
	if s.is("peers-lost-on-restart") {
		r.Participants = nil
	}
	s.promise(r)
	for _, change := range r.Changes {
		if change.Amount == 0 && s.is("read-locks-not-recovered") {
			s.unlock(change.Account, r.Transaction)
		}
	}
}

func (s *Server) recoverOutcome(r Outcome) {
	if s.isCoordinator {
		g := s.sagas[r.Transaction]
		g.verdict = r.Verdict
		if r.Verdict == VerdictAbort && s.is("restart-skips-unanswered-step") {
			g.refused = true
		}
		return
	}
	s.settle(r.Transaction, r.Verdict)
	if s.is("ended-not-recovered") {
		delete(s.outcomes, r.Transaction)
	}
}

func (s *Server) resumeCoordinator(context *Context) {
	// The sync of the new series also covers the records that came back without one.
	if !s.is("series-on-demand") {
		s.openSeries(context)
	}
	for _, id := range sortedIDs(s.deliveries) {
		context.Emit(Decided{id, VerdictCommit})
		s.tellCommit(context, id)
		if s.is("retold-once-after-restart") {
			context.CancelTimer(DecisionInterval{id})
		}
	}
	for _, id := range sortedIDs(s.sagas) {
		if verdict := s.sagas[id].verdict; verdict != "" {
			s.announce(context, id, verdict)
		}
		s.advance(context, id)
	}
}

func (s *Server) resumeParticipant(context *Context, disk []Value) {
	if !s.is("participant-no-start-sync") {
		context.Sync()
	}
	// A crash may have come between an Outcome and its output.
	for _, record := range disk {
		if outcome, ok := record.(Outcome); ok {
			context.Emit(Finished(outcome))
		}
	}
	if !s.knows(4) {
		return
	}
	for _, id := range sortedIDs(s.prepared) {
		if s.is("eager") {
			context.Send(s.config.Coordinator, VoteReply{id, VoteYes, s.balancesAfter(s.prepared[id].Changes)})
			s.inquire(context, id)
		} else {
			context.SetTimer(InquiryInterval{id}, s.config.InquiryInterval)
		}
	}
}

// --- A saga ---

// next is the place of the step to ask for, which is outside the steps when the saga is over.
func (g *saga) next() (int, Action) {
	made := len(g.balances)
	switch {
	case g.verdict != VerdictAbort:
		return made, ActionExecute
	case g.refused:
		return made - 1 - g.undone, ActionCompensate
	}
	// The step without an answer may have been made.
	return made - g.undone, ActionCompensate
}

func (g *saga) canBeRefused() bool {
	made := len(g.balances)
	return made < len(g.steps) && g.steps[made].Amount < 0
}

func (g *saga) take(r StepTaken) {
	switch {
	case r.Action == ActionCompensate:
		g.undone++
	case r.Result == ResultRefused:
		g.refused = true
	default:
		g.balances = append(g.balances, r.Balance)
	}
}

// What can be refused comes first, what cannot be taken back last.
func rank(change Change) int {
	switch {
	case change.Amount < 0:
		return 0
	case change.Account == letters:
		return 2
	}
	return 1
}

func (s *Server) stepNumber(g *saga, place int) uint32 {
	if s.is("backwards") {
		return uint32(10 * (len(g.steps) - place))
	}
	return uint32(place)
}

func (s *Server) beginSaga(context *Context, client string, m TransferRequest) {
	steps := append([]Change(nil), m.Changes...)
	if s.is("backwards") {
		for i, change := range m.Changes {
			steps[len(steps)-1-i] = change
		}
	}
	sort.SliceStable(steps, func(i, j int) bool { return rank(steps[i]) < rank(steps[j]) })
	s.store(context, 6, SagaBegun{m.Transaction, client, steps}, true)
	s.sagas[m.Transaction] = &saga{client: client, steps: steps}
	s.advance(context, m.Transaction)
}

// advance decides what can be decided, and then asks for the next step or ends the saga.
func (s *Server) advance(context *Context, id TransactionID) {
	g := s.sagas[id]
	switch {
	case g.verdict != "":
	case g.refused:
		s.decide(context, id, VerdictAbort)
	case !g.canBeRefused():
		s.decide(context, id, VerdictCommit)
	case !s.is("lazy"):
		context.SetTimer(StepTimeout{id}, s.config.VoteTimeout)
	}
	if place, _ := g.next(); place >= 0 && place < len(g.steps) {
		s.askForStep(context, id)
		return
	}
	context.CancelTimer(StepInterval{id})
	s.store(context, 6, Forgotten{id}, false)
	_, answered := s.answers[id]
	s.closeSaga(id)
	if !answered {
		context.Send(g.client, s.answers[id])
	}
}

func (s *Server) decide(context *Context, id TransactionID, verdict Verdict) {
	s.sagas[id].verdict = verdict
	s.store(context, 6, Outcome{id, verdict}, verdict == VerdictCommit || !s.is("turn-back-unsynced"))
	if !s.is("timeout-after-pivot") {
		context.CancelTimer(StepTimeout{id})
	}
	s.announce(context, id, verdict)
}

func (s *Server) announce(context *Context, id TransactionID, verdict Verdict) {
	context.Emit(Decided{id, verdict})
	if verdict == VerdictAbort && !s.is("patient") {
		s.answer(context, s.sagas[id].client, TransferReply{Transaction: id, Verdict: VerdictAbort})
	}
}

func (s *Server) closeSaga(id TransactionID) {
	g := s.sagas[id]
	reply := TransferReply{Transaction: id, Verdict: g.verdict}
	if g.verdict == VerdictCommit {
		for step, amount := range g.balances {
			var place int
			reply.Balances, place = withAccount(reply.Balances, g.steps[step], amount)
			reply.Balances[place].Amount = amount
		}
	}
	s.answers[id] = reply
	delete(s.sagas, id)
}

func (s *Server) askForStep(context *Context, id TransactionID) {
	g := s.sagas[id]
	if g == nil {
		return
	}
	place, action := g.next()
	change := g.steps[place]
	context.Send(change.Participant, StepRequest{id, s.stepNumber(g, place), action, change})
	context.SetTimer(StepInterval{id}, s.config.DecisionInterval)
}

func (s *Server) onStepReply(context *Context, m StepReply) {
	g := s.sagas[m.Transaction]
	if g == nil {
		return
	}
	place, action := g.next()
	sameAction := m.Action == action || s.is("action-unchecked")
	sameStep := m.Step == s.stepNumber(g, place) ||
		action == ActionExecute && s.is("done-step-unchecked") ||
		action == ActionCompensate && s.is("undo-step-unchecked")
	if !sameAction || !sameStep {
		return
	}
	record := StepTaken{m.Transaction, m.Step, action, m.Result, m.Balance}
	// Whoever may give up must know how far it has come. Who never does can ask for all steps again.
	s.store(context, 6, record, !s.is("lazy") && !s.is("step-taken-unsynced"))
	g.take(record)
	s.advance(context, m.Transaction)
}

func (s *Server) onStepTimeout(context *Context, id TransactionID) {
	g := s.sagas[id]
	if g == nil || g.verdict == VerdictAbort || g.verdict == VerdictCommit && !s.is("timeout-after-pivot") {
		return
	}
	s.decide(context, id, VerdictAbort)
	s.advance(context, id)
}

func main() {
	variant := "plain"
	if len(os.Args) > 1 {
		variant = os.Args[1]
	}
	Run(func() Node { return newServer(variant) })
}
