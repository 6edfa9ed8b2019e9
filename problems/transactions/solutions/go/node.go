// A server of the bank: two-phase commit with presumed abort (Mohan, Lindsay and Obermarck, 1986),
// and the orchestrator of sagas.
//
// The same program is the coordinator or a participant. Whoever needs an account that is locked is
// refused at once: so nobody waits for anybody, and there are no deadlocks.
//
// Invariants:
//  1. What a message promises is on the disk before the message leaves.
//  2. A participant that has voted yes ends the transaction only as it is told.
//  3. An account is promised to one transaction.
package main

import "sort"

type (
	TransactionID = uint64 // no number is given to two transactions
	Amount        = int64
)

const seriesLength = 1_000_000

// --- State ---

// A transaction as its coordinator sees it.
type Ongoing struct {
	client       string
	participants []string
	missing      map[string]bool // their votes; after a commit their acknowledgements
	balances     []Balance
	isCommitted  bool
}

func newOngoing(client string, participants []string) *Ongoing {
	return &Ongoing{client: client, participants: participants, missing: setOf(participants)}
}

// Steps that are made one after the other, or undone one after the other.
type Saga struct {
	client   string
	steps    []Change
	made     uint32             // so many; on the way back the last of them perhaps not
	verdict  Verdict            // undecided until it goes one way only
	balances map[string]Balance // by participant and account
}

const undecided Verdict = ""

func newSaga(client string, steps []Change) *Saga {
	return &Saga{client: client, steps: steps, balances: map[string]Balance{}}
}

// The step that is asked for, and what is to be done with it.
func (s *Saga) awaited() (uint32, Action) {
	if s.verdict == VerdictAbort {
		return s.made - 1, ActionCompensate
	}
	return s.made, ActionExecute
}

func (s *Saga) take(taken StepTaken) {
	if taken.Action == ActionCompensate {
		s.made = taken.Step
	} else if taken.Result == ResultDone {
		s.made = taken.Step + 1
		step := s.steps[taken.Step]
		balance := Balance{step.Participant, step.Account, taken.Balance}
		s.balances[step.Participant+"/"+step.Account] = balance
	}
}

func (s *Saga) turn(verdict Verdict) {
	s.verdict = verdict
	if verdict == VerdictAbort {
		s.made++ // the step without a good answer is called off, too
	}
}

func (s *Saga) canFail() bool {
	for _, step := range s.steps[s.made:] {
		if step.Amount < 0 {
			return true
		}
	}
	return false
}

func (s *Saga) isOver() bool {
	if s.verdict == VerdictAbort {
		return s.made == 0
	}
	return int(s.made) == len(s.steps)
}

func (s *Saga) reply(transaction TransactionID) TransferReply {
	reply := TransferReply{Transaction: transaction, Verdict: s.verdict}
	if s.verdict == VerdictCommit {
		for _, key := range sortedKeys(s.balances) {
			reply.Balances = append(reply.Balances, s.balances[key])
		}
	}
	return reply
}

type Server struct {
	config BankConfig

	// The coordinator's: the first two are on its disk, the transactions once committed.
	series     uint64
	ongoing    map[TransactionID]*Ongoing
	nextNumber TransactionID
	begun      map[string]BeginReply    // of each client: its latest call, and the number it got
	answered   map[string]TransferReply // of each client: the latest answer
	sagas      map[TransactionID]*Saga  // on its disk

	// A participant's: all of it is on its disk.
	balances map[string]Amount          // by account
	promises map[TransactionID]Prepared // what it has voted yes on, and has heard no verdict of
	finished map[TransactionID]Verdict
}

func newServer() Node {
	return &Server{
		ongoing:  map[TransactionID]*Ongoing{},
		begun:    map[string]BeginReply{},
		answered: map[string]TransferReply{},
		sagas:    map[TransactionID]*Saga{},
		balances: map[string]Amount{},
		promises: map[TransactionID]Prepared{},
		finished: map[TransactionID]Verdict{},
	}
}

// --- Start, timers, messages ---

func (s *Server) OnStart(context *Context, disk []Value) {
	context.Config(&s.config)
	for _, record := range disk {
		s.recover(record)
	}
	if len(disk) > 0 {
		context.Sync() // a crash may have left records that no sync has covered
	}
	for _, transaction := range sortedKeys(s.ongoing) {
		s.tellCommit(context, transaction)
	}
	for _, transaction := range sortedKeys(s.promises) {
		s.ask(context, transaction)
	}
	for _, transaction := range sortedKeys(s.sagas) {
		s.goOn(context, transaction)
	}
}

func (s *Server) recover(record Value) {
	switch r := record.(type) {
	case NewSeries:
		s.series = r.Number
	case Committing:
		one := newOngoing(r.Client, r.Participants)
		one.isCommitted = true
		s.ongoing[r.Transaction] = one
		s.answered[r.Client] = TransferReply{r.Transaction, VerdictCommit, r.Balances}
	case SagaBegun:
		s.sagas[r.Transaction] = newSaga(r.Client, r.Steps)
	case StepTaken:
		s.sagas[r.Transaction].take(r)
	case Forgotten:
		if saga, isSaga := s.sagas[r.Transaction]; isSaga {
			delete(s.sagas, r.Transaction)
			s.remember(saga.client, saga.reply(r.Transaction))
		} else {
			delete(s.ongoing, r.Transaction)
		}
	case Prepared:
		s.promises[r.Transaction] = r
	case Outcome:
		if saga, isSaga := s.sagas[r.Transaction]; isSaga {
			saga.turn(r.Verdict)
		} else {
			s.end(r.Transaction, r.Verdict)
		}
	}
}

func (s *Server) OnTimer(context *Context, timer Value) {
	switch t := timer.(type) {
	case VoteTimeout:
		s.onVoteTimeout(context, t)
	case DecisionInterval:
		s.onDecisionInterval(context, t)
	case InquiryInterval:
		s.onInquiryInterval(context, t)
	case StepInterval:
		s.onStepInterval(context, t)
	case StepTimeout:
		s.onStepTimeout(context, t)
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
		s.onPrepare(context, from, m)
	case Decision:
		s.onDecision(context, from, m)
	case Acknowledgement:
		s.onAcknowledgement(context, from, m)
	case Inquiry:
		s.onInquiry(context, from, m)
	case StandingReply:
		s.onStandingReply(context, m)
	case StepReply:
		s.onStepReply(context, m)
	}
}

// --- The coordinator: a client asks ---

func (s *Server) onBeginRequest(context *Context, from string, m BeginRequest) {
	latest := s.begun[from]
	if m.Call < latest.Call {
		return // late: the client has another number by now
	}
	if m.Call > latest.Call {
		latest = BeginReply{m.Call, s.newNumber(context)}
		s.begun[from] = latest
	}
	context.Send(from, latest)
}

// Whatever a crash has made this server forget, a new series has other numbers.
func (s *Server) newNumber(context *Context) TransactionID {
	if s.nextNumber%seriesLength == 0 {
		s.series++
		context.Write(NewSeries{s.series})
		context.Sync()
		s.nextNumber = s.series * seriesLength
	}
	s.nextNumber++
	return s.nextNumber
}

func (s *Server) onTransferRequest(context *Context, from string, m TransferRequest) {
	one := s.ongoing[m.Transaction]
	if s.sagas[m.Transaction] != nil || (one != nil && !one.isCommitted) {
		return // the answer will come
	}
	if latest, isKnown := s.answered[from]; isKnown && m.Transaction <= latest.Transaction {
		if m.Transaction == latest.Transaction {
			context.Send(from, latest)
		}
		return
	}
	switch {
	case s.begun[from].Transaction != m.Transaction: // from before a crash
		s.answer(context, from, TransferReply{m.Transaction, VerdictAbort, nil})
	case s.config.Protocol == CommitProtocolSaga:
		s.beginSaga(context, from, m)
	default:
		s.askForVotes(context, from, m)
	}
}

func (s *Server) askForVotes(context *Context, client string, request TransferRequest) {
	own := map[string][]Change{}
	for _, change := range request.Changes {
		own[change.Participant] = append(own[change.Participant], change)
	}
	participants := sortedKeys(own)
	s.ongoing[request.Transaction] = newOngoing(client, participants)
	context.SetTimer(VoteTimeout{request.Transaction}, s.config.VoteTimeout)
	for _, participant := range participants {
		context.Send(participant, Prepare{request.Transaction, participants, own[participant]})
	}
}

func (s *Server) answer(context *Context, client string, reply TransferReply) {
	s.remember(client, reply)
	context.Send(client, reply)
}

// A saga whose end a power loss has taken ends once more, perhaps behind the next one.
func (s *Server) remember(client string, reply TransferReply) {
	if reply.Transaction >= s.answered[client].Transaction {
		s.answered[client] = reply
	}
}

// --- The coordinator: participants answer ---

func (s *Server) onVoteReply(context *Context, from string, m VoteReply) {
	one := s.ongoing[m.Transaction]
	if one == nil {
		if m.Vote == VoteYes {
			s.tellVerdict(context, from, m.Transaction)
		}
		return
	}
	if one.isCommitted || !one.missing[from] {
		return
	}
	if m.Vote == VoteNo {
		s.abort(context, m.Transaction)
		return
	}
	delete(one.missing, from)
	one.balances = append(one.balances, m.Balances...)
	if len(one.missing) == 0 {
		s.commit(context, m.Transaction)
	}
}

func (s *Server) onVoteTimeout(context *Context, t VoteTimeout) {
	s.abort(context, t.Transaction)
}

func (s *Server) commit(context *Context, transaction TransactionID) {
	one := s.ongoing[transaction]
	one.isCommitted = true
	one.missing = setOf(one.participants)
	context.CancelTimer(VoteTimeout{transaction})
	context.Write(Committing{transaction, one.client, one.participants, one.balances})
	context.Sync()
	context.Note("commits transaction %d", transaction)
	context.Emit(Decided{transaction, VerdictCommit})
	s.answer(context, one.client, TransferReply{transaction, VerdictCommit, one.balances})
	s.tellCommit(context, transaction)
}

func (s *Server) abort(context *Context, transaction TransactionID) {
	one := s.ongoing[transaction]
	delete(s.ongoing, transaction)
	context.CancelTimer(VoteTimeout{transaction})
	context.Note("aborts transaction %d", transaction)
	context.Emit(Decided{transaction, VerdictAbort})
	s.answer(context, one.client, TransferReply{transaction, VerdictAbort, nil})
	for _, participant := range one.participants {
		context.Send(participant, Decision{transaction, VerdictAbort})
	}
}

func (s *Server) tellCommit(context *Context, transaction TransactionID) {
	for _, participant := range sortedKeys(s.ongoing[transaction].missing) {
		context.Send(participant, Decision{transaction, VerdictCommit})
	}
	context.SetTimer(DecisionInterval{transaction}, s.config.DecisionInterval)
}

func (s *Server) onDecisionInterval(context *Context, t DecisionInterval) {
	s.tellCommit(context, t.Transaction)
}

func (s *Server) onAcknowledgement(context *Context, from string, m Acknowledgement) {
	one := s.ongoing[m.Transaction]
	if one == nil || !one.isCommitted {
		return
	}
	delete(one.missing, from)
	if len(one.missing) == 0 {
		context.Write(Forgotten{m.Transaction})
		context.CancelTimer(DecisionInterval{m.Transaction})
		delete(s.ongoing, m.Transaction)
	}
}

// --- A participant: phase one ---

func (s *Server) onPrepare(context *Context, from string, m Prepare) {
	if s.isFinished(m.Transaction) || s.isPromised(m.Transaction) {
		return // it comes late, or twice
	}
	after, isCovered := s.after(m.Changes)
	if !isCovered || s.isLocked(m.Changes) {
		context.Note("votes no on transaction %d", m.Transaction)
		s.finish(context, m.Transaction, VerdictAbort)
		context.Send(from, VoteReply{m.Transaction, VoteNo, nil})
		return
	}
	promise := Prepared{m.Transaction, m.Participants, m.Changes}
	context.Write(promise)
	context.Sync()
	s.promises[m.Transaction] = promise
	context.SetTimer(InquiryInterval{m.Transaction}, s.config.InquiryInterval)
	context.Note("votes yes on transaction %d", m.Transaction)
	var balances []Balance
	for _, account := range sortedKeys(after) {
		balances = append(balances, Balance{context.Self(), account, after[account]})
	}
	context.Send(from, VoteReply{m.Transaction, VoteYes, balances})
}

func (s *Server) isPromised(transaction TransactionID) bool {
	_, isKnown := s.promises[transaction]
	return isKnown
}

func (s *Server) isFinished(transaction TransactionID) bool {
	_, isKnown := s.finished[transaction]
	return isKnown
}

func (s *Server) balance(account string) Amount {
	if amount, isKnown := s.balances[account]; isKnown {
		return amount
	}
	return s.config.OpeningBalance
}

// Each account as it would be then; false if one would fall below 0.
func (s *Server) after(changes []Change) (map[string]Amount, bool) {
	after := map[string]Amount{}
	for _, change := range changes {
		if _, isKnown := after[change.Account]; !isKnown {
			after[change.Account] = s.balance(change.Account)
		}
		after[change.Account] += change.Amount
	}
	for _, amount := range after {
		if amount < 0 {
			return nil, false
		}
	}
	return after, true
}

func (s *Server) isLocked(changes []Change) bool {
	wanted := map[string]bool{}
	for _, change := range changes {
		wanted[change.Account] = true
	}
	for _, promise := range s.promises {
		for _, change := range promise.Changes {
			if wanted[change.Account] {
				return true
			}
		}
	}
	return false
}

// --- A participant: phase two ---

func (s *Server) onDecision(context *Context, from string, m Decision) {
	if s.isPromised(m.Transaction) || (m.Verdict == VerdictAbort && !s.isFinished(m.Transaction)) {
		s.finish(context, m.Transaction, m.Verdict)
	}
	if m.Verdict == VerdictCommit && s.finished[m.Transaction] == VerdictCommit {
		context.Sync()
		context.Send(from, Acknowledgement{m.Transaction})
	}
}

func (s *Server) finish(context *Context, transaction TransactionID, verdict Verdict) {
	context.CancelTimer(InquiryInterval{transaction})
	context.Write(Outcome{transaction, verdict})
	s.end(transaction, verdict)
	context.Emit(Finished{transaction, verdict})
}

func (s *Server) end(transaction TransactionID, verdict Verdict) {
	if verdict == VerdictCommit {
		for _, change := range s.promises[transaction].Changes {
			s.balances[change.Account] = s.balance(change.Account) + change.Amount
		}
	}
	delete(s.promises, transaction)
	s.finished[transaction] = verdict
}

// --- In doubt ---

func (s *Server) onInquiryInterval(context *Context, t InquiryInterval) {
	s.ask(context, t.Transaction)
}

func (s *Server) ask(context *Context, transaction TransactionID) {
	context.Send(s.config.Coordinator, Inquiry{transaction})
	for _, other := range s.promises[transaction].Participants {
		if other != context.Self() {
			context.Send(other, Inquiry{transaction})
		}
	}
	context.SetTimer(InquiryInterval{transaction}, s.config.InquiryInterval)
}

func (s *Server) onInquiry(context *Context, from string, m Inquiry) {
	if context.Self() == s.config.Coordinator {
		s.tellVerdict(context, from, m.Transaction)
		return
	}
	if s.isFinished(m.Transaction) {
		context.Sync() // the other will rely on it
	}
	context.Send(from, StandingReply{m.Transaction, s.standing(m.Transaction)})
}

// Presumed abort: a commit is kept until all have acknowledged it, so nobody is in doubt of a
// commit that is not here. While votes are missing there is nothing to tell.
func (s *Server) tellVerdict(context *Context, participant string, transaction TransactionID) {
	if one := s.ongoing[transaction]; one == nil {
		context.Send(participant, Decision{transaction, VerdictAbort})
	} else if one.isCommitted {
		context.Send(participant, Decision{transaction, VerdictCommit})
	}
}

func (s *Server) standing(transaction TransactionID) Standing {
	switch {
	case s.finished[transaction] == VerdictCommit:
		return StandingCommitted
	case s.finished[transaction] == VerdictAbort:
		return StandingAborted
	case s.isPromised(transaction):
		return StandingInDoubt
	default:
		return StandingUnknown
	}
}

func (s *Server) onStandingReply(context *Context, m StandingReply) {
	if !s.isPromised(m.Transaction) {
		return
	}
	switch m.Standing {
	case StandingCommitted:
		s.finish(context, m.Transaction, VerdictCommit)
	case StandingAborted:
		s.finish(context, m.Transaction, VerdictAbort)
	}
}

// --- A saga ---

func (s *Server) beginSaga(context *Context, client string, request TransferRequest) {
	steps := request.Changes
	sort.SliceStable(steps, func(i, j int) bool { return rank(steps[i]) < rank(steps[j]) })
	context.Write(SagaBegun{request.Transaction, client, steps})
	context.Sync()
	s.sagas[request.Transaction] = newSaga(client, steps)
	s.goOn(context, request.Transaction)
}

// First what can be refused, last what cannot be undone.
func rank(step Change) int {
	switch {
	case step.Account == "letters":
		return 2
	case step.Amount >= 0:
		return 1
	default:
		return 0
	}
}

func (s *Server) goOn(context *Context, transaction TransactionID) {
	saga := s.sagas[transaction]
	if saga.verdict == undecided && !saga.canFail() {
		s.turn(context, transaction, VerdictCommit)
	}
	if saga.isOver() {
		s.endSaga(context, transaction)
		return
	}
	if saga.verdict == undecided {
		context.SetTimer(StepTimeout{transaction}, s.config.VoteTimeout)
	}
	s.askForStep(context, transaction)
}

func (s *Server) askForStep(context *Context, transaction TransactionID) {
	saga := s.sagas[transaction]
	number, action := saga.awaited()
	step := saga.steps[number]
	context.Send(step.Participant, StepRequest{transaction, number, action, step})
	context.SetTimer(StepInterval{transaction}, s.config.DecisionInterval)
}

// From here on it goes one way only.
func (s *Server) turn(context *Context, transaction TransactionID, verdict Verdict) {
	s.sagas[transaction].turn(verdict)
	context.CancelTimer(StepTimeout{transaction})
	context.Write(Outcome{transaction, verdict})
	context.Sync()
	context.Emit(Decided{transaction, verdict})
}

func (s *Server) endSaga(context *Context, transaction TransactionID) {
	saga := s.sagas[transaction]
	delete(s.sagas, transaction)
	context.Write(Forgotten{transaction})
	context.CancelTimer(StepInterval{transaction})
	s.answer(context, saga.client, saga.reply(transaction))
}

func (s *Server) onStepReply(context *Context, m StepReply) {
	saga := s.sagas[m.Transaction]
	if saga == nil {
		return
	}
	if number, action := saga.awaited(); m.Step != number || m.Action != action {
		return // it comes late, or twice
	}
	isRefused := m.Result == ResultRefused
	if isRefused && saga.verdict != undecided {
		return
	}
	taken := StepTaken(m) // the record has the fields of the reply
	context.Write(taken)
	saga.take(taken)
	if isRefused {
		s.turn(context, m.Transaction, VerdictAbort)
	} else if saga.verdict == undecided {
		context.Sync() // or else the way back would begin too early after a power loss
	}
	s.goOn(context, m.Transaction)
}

func (s *Server) onStepInterval(context *Context, t StepInterval) {
	s.askForStep(context, t.Transaction)
}

func (s *Server) onStepTimeout(context *Context, t StepTimeout) {
	s.turn(context, t.Transaction, VerdictAbort)
	s.goOn(context, t.Transaction)
}

// --- Maps ---

func setOf(names []string) map[string]bool {
	set := map[string]bool{}
	for _, name := range names {
		set[name] = true
	}
	return set
}

// Go walks a map in another order each time, and a run must be the same when it is repeated.
func sortedKeys[Key string | uint64, Element any](elements map[Key]Element) []Key {
	keys := make([]Key, 0, len(elements))
	for key := range elements {
		keys = append(keys, key)
	}
	sort.Slice(keys, func(i, j int) bool { return keys[i] < keys[j] })
	return keys
}

func main() {
	Run(newServer)
}
