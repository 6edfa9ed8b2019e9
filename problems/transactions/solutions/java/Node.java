// A server of the bank: two-phase commit with presumed abort (Mohan, Lindsay and Obermarck, 1986),
// and the orchestrator of sagas.
//
// The same program is the coordinator or a participant. Whoever needs an account that is locked is
// refused at once: so nobody waits for anybody, and there are no deadlocks.
//
// Invariants:
//   1. What a message promises is on the disk before the message leaves.
//   2. A participant that has voted yes ends the transaction only as it is told.
//   3. An account is promised to one transaction.

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A transaction as its coordinator sees it. */
final class Ongoing {
  final String client;
  final List<String> participants;
  final Set<String> missing; // their votes; after a commit their acknowledgements
  final List<Balance> balances = new ArrayList<>();
  boolean isCommitted;

  Ongoing(String client, List<String> participants) {
    this.client = client;
    this.participants = participants;
    this.missing = new TreeSet<>(participants);
  }
}

/** Steps that are made one after the other, or undone one after the other. */
final class Saga {
  final String client;
  final List<Change> steps;
  private int made; // so many; on the way back the last of them perhaps not
  private Verdict verdict; // null until it goes one way only
  private final Map<String, Balance> balances = new TreeMap<>(); // by participant and account

  Saga(String client, List<Change> steps) {
    this.client = client;
    this.steps = steps;
  }

  /** The step that is asked for. */
  int awaitedStep() {
    return verdict == Verdict.ABORT ? made - 1 : made;
  }

  /** What is to be done with that step. */
  Action awaitedAction() {
    return verdict == Verdict.ABORT ? Action.COMPENSATE : Action.EXECUTE;
  }

  boolean isDecided() {
    return verdict != null;
  }

  boolean canFail() {
    for (Change step : steps.subList(made, steps.size())) {
      if (step.amount() < 0) return true;
    }
    return false;
  }

  boolean isOver() {
    return made == (verdict == Verdict.ABORT ? 0 : steps.size());
  }

  void take(StepTaken taken) {
    int number = (int) taken.step();
    if (taken.action() == Action.COMPENSATE) {
      made = number;
    } else if (taken.result() == Result.DONE) {
      made = number + 1;
      Change step = steps.get(number);
      Balance balance = new Balance(step.participant(), step.account(), taken.balance());
      balances.put(step.participant() + "/" + step.account(), balance);
    }
  }

  void turn(Verdict verdict) {
    this.verdict = verdict;
    if (verdict == Verdict.ABORT) made++; // the step without a good answer is called off, too
  }

  TransferReply reply(long transaction) {
    List<Balance> told = verdict == Verdict.COMMIT ? List.copyOf(balances.values()) : List.of();
    return new TransferReply(transaction, verdict, told);
  }
}

final class Server extends Handlers {
  private static final long SERIES_LENGTH = 1_000_000;

  // --- The coordinator's: the first two are on its disk, the transactions once committed ---
  private long series;
  private final Map<Long, Ongoing> ongoing = new TreeMap<>();
  private long nextNumber;
  // Of each client: its latest call with the number that it got, and the latest answer.
  private final Map<String, BeginReply> begun = new TreeMap<>();
  private final Map<String, TransferReply> answered = new TreeMap<>();
  private final Map<Long, Saga> sagas = new TreeMap<>(); // on its disk

  // --- A participant's: all of it is on its disk ---
  private final Map<String, Long> balances = new TreeMap<>(); // by account
  // What it has voted yes on, and has heard no verdict of.
  private final Map<Long, Prepared> promises = new TreeMap<>();
  private final Map<Long, Verdict> finished = new TreeMap<>();

  // --- The process starts ---

  @Override
  void onStart(List<Dsys.Record> disk) {
    for (Dsys.Record record : disk) recover(record);
    if (!disk.isEmpty()) sync(); // a crash may have left records that no sync has covered
    for (long transaction : ongoing.keySet()) tellCommit(transaction);
    for (long transaction : promises.keySet()) ask(transaction);
    for (long transaction : List.copyOf(sagas.keySet())) goOn(transaction);
  }

  private void recover(Dsys.Record record) {
    if (record instanceof NewSeries newSeries) {
      series = newSeries.number();
    } else if (record instanceof Committing committing) {
      recoverCommit(committing);
    } else if (record instanceof SagaBegun sagaBegun) {
      sagas.put(sagaBegun.transaction(), new Saga(sagaBegun.client(), sagaBegun.steps()));
    } else if (record instanceof StepTaken taken) {
      sagas.get(taken.transaction()).take(taken);
    } else if (record instanceof Forgotten last && sagas.containsKey(last.transaction())) {
      Saga saga = sagas.remove(last.transaction());
      remember(saga.client, saga.reply(last.transaction()));
    } else if (record instanceof Forgotten forgotten) {
      ongoing.remove(forgotten.transaction());
    } else if (record instanceof Prepared promise) {
      promises.put(promise.transaction(), promise);
    } else if (record instanceof Outcome way && sagas.containsKey(way.transaction())) {
      sagas.get(way.transaction()).turn(way.verdict());
    } else if (record instanceof Outcome outcome) {
      end(outcome.transaction(), outcome.verdict());
    }
  }

  private void recoverCommit(Committing record) {
    long transaction = record.transaction();
    Ongoing one = new Ongoing(record.client(), record.participants());
    one.isCommitted = true;
    ongoing.put(transaction, one);
    answered.put(one.client, new TransferReply(transaction, Verdict.COMMIT, record.balances()));
  }

  // --- The coordinator: a client asks ---

  @Override
  void onBeginRequest(String from, BeginRequest message) {
    BeginReply latest = latestBegun(from);
    if (message.call() < latest.call()) return; // late: the client has another number by now
    if (message.call() > latest.call()) {
      latest = new BeginReply(message.call(), newNumber());
      begun.put(from, latest);
    }
    send(from, latest);
  }

  private BeginReply latestBegun(String client) {
    return begun.getOrDefault(client, new BeginReply(0, 0));
  }

  /** Whatever a crash has made this server forget, a new series has other numbers. */
  private long newNumber() {
    if (nextNumber % SERIES_LENGTH == 0) {
      series++;
      write(new NewSeries(series));
      sync();
      nextNumber = series * SERIES_LENGTH;
    }
    nextNumber++;
    return nextNumber;
  }

  @Override
  void onTransferRequest(String from, TransferRequest message) {
    long transaction = message.transaction();
    Ongoing one = ongoing.get(transaction);
    if (sagas.containsKey(transaction) || (one != null && !one.isCommitted)) {
      return; // the answer will come
    }
    TransferReply latest = answered.get(from);
    if (latest != null && transaction <= latest.transaction()) {
      if (transaction == latest.transaction()) send(from, latest);
    } else if (latestBegun(from).transaction() != transaction) { // from before a crash
      answer(from, new TransferReply(transaction, Verdict.ABORT, List.of()));
    } else if (config().protocol() == CommitProtocol.SAGA) {
      beginSaga(from, transaction, message.changes());
    } else {
      askForVotes(from, transaction, message.changes());
    }
  }

  private void askForVotes(String client, long transaction, List<Change> changes) {
    Map<String, List<Change>> own = new TreeMap<>();
    for (Change change : changes) {
      own.putIfAbsent(change.participant(), new ArrayList<>());
      own.get(change.participant()).add(change);
    }
    List<String> participants = List.copyOf(own.keySet());
    ongoing.put(transaction, new Ongoing(client, participants));
    setTimer(new VoteTimeout(transaction), config().voteTimeout());
    for (String participant : participants) {
      send(participant, new Prepare(transaction, participants, own.get(participant)));
    }
  }

  private void answer(String client, TransferReply reply) {
    remember(client, reply);
    send(client, reply);
  }

  /** A saga whose end a power loss has taken ends once more, perhaps behind the next one. */
  private void remember(String client, TransferReply reply) {
    TransferReply latest = answered.getOrDefault(client, reply);
    if (reply.transaction() >= latest.transaction()) answered.put(client, reply);
  }

  // --- The coordinator: participants answer ---

  @Override
  void onVoteReply(String from, VoteReply message) {
    long transaction = message.transaction();
    Ongoing one = ongoing.get(transaction);
    if (one == null) {
      if (message.vote() == Vote.YES) tellVerdict(from, transaction);
      return;
    }
    if (one.isCommitted || !one.missing.contains(from)) return;
    if (message.vote() == Vote.NO) {
      abort(transaction);
      return;
    }
    one.missing.remove(from);
    one.balances.addAll(message.balances());
    if (one.missing.isEmpty()) commit(transaction);
  }

  @Override
  void onVoteTimeout(VoteTimeout timer) {
    abort(timer.transaction());
  }

  private void commit(long transaction) {
    Ongoing one = ongoing.get(transaction);
    one.isCommitted = true;
    one.missing.addAll(one.participants);
    cancelTimer(new VoteTimeout(transaction));
    write(new Committing(transaction, one.client, one.participants, one.balances));
    sync();
    note("commits transaction " + transaction);
    emit(new Decided(transaction, Verdict.COMMIT));
    answer(one.client, new TransferReply(transaction, Verdict.COMMIT, List.copyOf(one.balances)));
    tellCommit(transaction);
  }

  private void abort(long transaction) {
    Ongoing one = ongoing.remove(transaction);
    cancelTimer(new VoteTimeout(transaction));
    note("aborts transaction " + transaction);
    emit(new Decided(transaction, Verdict.ABORT));
    answer(one.client, new TransferReply(transaction, Verdict.ABORT, List.of()));
    for (String participant : one.participants) {
      send(participant, new Decision(transaction, Verdict.ABORT));
    }
  }

  private void tellCommit(long transaction) {
    for (String participant : ongoing.get(transaction).missing) {
      send(participant, new Decision(transaction, Verdict.COMMIT));
    }
    setTimer(new DecisionInterval(transaction), config().decisionInterval());
  }

  @Override
  void onDecisionInterval(DecisionInterval timer) {
    tellCommit(timer.transaction());
  }

  @Override
  void onAcknowledgement(String from, Acknowledgement message) {
    long transaction = message.transaction();
    Ongoing one = ongoing.get(transaction);
    if (one == null || !one.isCommitted) return;
    one.missing.remove(from);
    if (one.missing.isEmpty()) {
      write(new Forgotten(transaction));
      cancelTimer(new DecisionInterval(transaction));
      ongoing.remove(transaction);
    }
  }

  // --- A participant: phase one ---

  @Override
  void onPrepare(String from, Prepare message) {
    long transaction = message.transaction();
    if (finished.containsKey(transaction) || promises.containsKey(transaction)) {
      return; // it comes late, or twice
    }
    Map<String, Long> after = after(message.changes());
    if (after == null || isLocked(message.changes())) {
      note("votes no on transaction " + transaction);
      finish(transaction, Verdict.ABORT);
      send(from, new VoteReply(transaction, Vote.NO, List.of()));
      return;
    }
    Prepared promise = new Prepared(transaction, message.participants(), message.changes());
    write(promise);
    sync();
    promises.put(transaction, promise);
    setTimer(new InquiryInterval(transaction), config().inquiryInterval());
    note("votes yes on transaction " + transaction);
    List<Balance> voted = new ArrayList<>();
    for (String account : after.keySet()) {
      voted.add(new Balance(self(), account, after.get(account)));
    }
    send(from, new VoteReply(transaction, Vote.YES, voted));
  }

  private long balance(String account) {
    return balances.getOrDefault(account, config().openingBalance());
  }

  /** Each account as it would be then; null if one would fall below 0. */
  private Map<String, Long> after(List<Change> changes) {
    Map<String, Long> after = new TreeMap<>();
    for (Change change : changes) {
      String account = change.account();
      after.put(account, after.getOrDefault(account, balance(account)) + change.amount());
    }
    for (long amount : after.values()) {
      if (amount < 0) return null;
    }
    return after;
  }

  private boolean isLocked(List<Change> changes) {
    Set<String> wanted = new TreeSet<>();
    for (Change change : changes) wanted.add(change.account());
    for (Prepared promise : promises.values()) {
      for (Change change : promise.changes()) {
        if (wanted.contains(change.account())) return true;
      }
    }
    return false;
  }

  // --- A participant: phase two ---

  @Override
  void onDecision(String from, Decision message) {
    long transaction = message.transaction();
    Verdict verdict = message.verdict();
    boolean isKnown = promises.containsKey(transaction);
    if (isKnown || (verdict == Verdict.ABORT && !finished.containsKey(transaction))) {
      finish(transaction, verdict);
    }
    if (verdict == Verdict.COMMIT && finished.get(transaction) == Verdict.COMMIT) {
      sync();
      send(from, new Acknowledgement(transaction));
    }
  }

  private void finish(long transaction, Verdict verdict) {
    cancelTimer(new InquiryInterval(transaction));
    write(new Outcome(transaction, verdict));
    end(transaction, verdict);
    emit(new Finished(transaction, verdict));
  }

  private void end(long transaction, Verdict verdict) {
    Prepared promise = promises.remove(transaction);
    if (promise != null && verdict == Verdict.COMMIT) balances.putAll(after(promise.changes()));
    finished.put(transaction, verdict);
  }

  // --- In doubt ---

  @Override
  void onInquiryInterval(InquiryInterval timer) {
    ask(timer.transaction());
  }

  private void ask(long transaction) {
    send(config().coordinator(), new Inquiry(transaction));
    for (String other : promises.get(transaction).participants()) {
      if (!other.equals(self())) send(other, new Inquiry(transaction));
    }
    setTimer(new InquiryInterval(transaction), config().inquiryInterval());
  }

  @Override
  void onInquiry(String from, Inquiry message) {
    long transaction = message.transaction();
    if (self().equals(config().coordinator())) {
      tellVerdict(from, transaction);
      return;
    }
    if (finished.containsKey(transaction)) sync(); // the other will rely on it
    send(from, new StandingReply(transaction, standing(transaction)));
  }

  /**
   * Presumed abort: a commit is kept until all have acknowledged it, so nobody is in doubt of a
   * commit that is not here. While votes are missing there is nothing to tell.
   */
  private void tellVerdict(String participant, long transaction) {
    Ongoing one = ongoing.get(transaction);
    if (one == null) {
      send(participant, new Decision(transaction, Verdict.ABORT));
    } else if (one.isCommitted) {
      send(participant, new Decision(transaction, Verdict.COMMIT));
    }
  }

  private Standing standing(long transaction) {
    Verdict verdict = finished.get(transaction);
    if (verdict == Verdict.COMMIT) return Standing.COMMITTED;
    if (verdict == Verdict.ABORT) return Standing.ABORTED;
    return promises.containsKey(transaction) ? Standing.IN_DOUBT : Standing.UNKNOWN;
  }

  @Override
  void onStandingReply(String from, StandingReply message) {
    long transaction = message.transaction();
    if (!promises.containsKey(transaction)) return;
    if (message.standing() == Standing.COMMITTED) finish(transaction, Verdict.COMMIT);
    if (message.standing() == Standing.ABORTED) finish(transaction, Verdict.ABORT);
  }

  // --- A saga ---

  private void beginSaga(String client, long transaction, List<Change> changes) {
    List<Change> steps = new ArrayList<>(changes);
    steps.sort(Comparator.comparingInt(Server::rank));
    write(new SagaBegun(transaction, client, steps));
    sync();
    sagas.put(transaction, new Saga(client, List.copyOf(steps)));
    goOn(transaction);
  }

  /** First what can be refused, last what cannot be undone. */
  private static int rank(Change step) {
    if (step.account().equals("letters")) return 2;
    return step.amount() >= 0 ? 1 : 0;
  }

  private void goOn(long transaction) {
    Saga saga = sagas.get(transaction);
    if (!saga.isDecided() && !saga.canFail()) turn(transaction, Verdict.COMMIT);
    if (saga.isOver()) {
      endSaga(transaction);
      return;
    }
    if (!saga.isDecided()) setTimer(new StepTimeout(transaction), config().voteTimeout());
    askForStep(transaction);
  }

  private void askForStep(long transaction) {
    Saga saga = sagas.get(transaction);
    int number = saga.awaitedStep();
    Change step = saga.steps.get(number);
    send(step.participant(), new StepRequest(transaction, number, saga.awaitedAction(), step));
    setTimer(new StepInterval(transaction), config().decisionInterval());
  }

  /** From here on it goes one way only. */
  private void turn(long transaction, Verdict verdict) {
    sagas.get(transaction).turn(verdict);
    cancelTimer(new StepTimeout(transaction));
    write(new Outcome(transaction, verdict));
    sync();
    emit(new Decided(transaction, verdict));
  }

  private void endSaga(long transaction) {
    Saga saga = sagas.remove(transaction);
    write(new Forgotten(transaction));
    cancelTimer(new StepInterval(transaction));
    answer(saga.client, saga.reply(transaction));
  }

  @Override
  void onStepReply(String from, StepReply message) {
    long transaction = message.transaction();
    Saga saga = sagas.get(transaction);
    if (saga == null) return;
    if (message.step() != saga.awaitedStep() || message.action() != saga.awaitedAction()) {
      return; // it comes late, or twice
    }
    boolean isRefused = message.result() == Result.REFUSED;
    if (isRefused && saga.isDecided()) return;
    StepTaken taken = new StepTaken(
        transaction, message.step(), message.action(), message.result(), message.balance());
    write(taken);
    saga.take(taken);
    if (isRefused) {
      turn(transaction, Verdict.ABORT);
    } else if (!saga.isDecided()) {
      sync(); // or else the way back would begin too early after a power loss
    }
    goOn(transaction);
  }

  @Override
  void onStepInterval(StepInterval timer) {
    askForStep(timer.transaction());
  }

  @Override
  void onStepTimeout(StepTimeout timer) {
    turn(timer.transaction(), Verdict.ABORT);
    goOn(timer.transaction());
  }
}

class Node {
  public static void main(String[] words) {
    Dsys.run(Server::new);
  }
}
