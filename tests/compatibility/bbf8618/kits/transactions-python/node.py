"""A server of the bank: two-phase commit with presumed abort (Mohan, Lindsay and Obermarck, 1986),
and the orchestrator of sagas.

The same program is the coordinator or a participant. Whoever needs an account that is locked is
refused at once: so nobody waits for anybody, and there are no deadlocks.

Invariants: what a message promises is on the disk before the message leaves; a participant that has
voted yes ends the transaction only as it is told; an account is promised to one transaction.
"""

from dsys import Node, run
from messages import (Acknowledgement, Balance, BeginReply, Committing, Decided, Decision,
                      DecisionInterval, Finished, Forgotten, Inquiry, InquiryInterval, NewSeries,
                      Outcome, Prepare, Prepared, SagaBegun, StandingReply, StepInterval,
                      StepRequest, StepTaken, StepTimeout, TransferReply, VoteReply, VoteTimeout)

SERIES_LENGTH = 1_000_000


class Ongoing:
    """A transaction as its coordinator sees it."""

    def __init__(self, client, participants):
        self.client = client
        self.participants = participants
        self.missing = set(participants)  # their votes; after a commit their acknowledgements
        self.balances = []
        self.is_committed = False


class Saga:
    """Steps that are made one after the other, or undone one after the other."""

    def __init__(self, client, steps):
        self.client = client
        self.steps = steps
        self.made = 0       # so many; on the way back the last of them perhaps not
        self.verdict = None
        self.balances = {}  # by participant and account

    def awaited(self):
        """The step that is asked for, and what is to be done with it."""
        return (self.made - 1, "compensate") if self.verdict == "abort" else (self.made, "execute")

    def take(self, reply):
        if reply.action == "compensate":
            self.made = reply.step
        elif reply.result == "done":
            self.made = reply.step + 1
            step = self.steps[reply.step]
            self.balances[step.participant, step.account] = reply.balance

    def turn(self, verdict):
        self.verdict = verdict
        if verdict == "abort":
            self.made += 1  # the step without a good answer is called off, too


class Server(Node):

    def on_start(self, disk):
        # --- The coordinator's: the first two are on its disk, the transactions once committed ---
        self.series = 0
        self.ongoing = {}
        self.next_number = 0
        self.begun = {}     # of each client: its latest call, and the number that it got
        self.answered = {}  # of each client: the latest answer
        self.sagas = {}     # on its disk

        # --- A participant's: all of it is on its disk ---
        self.balances = {}
        self.promises = {}  # what it has voted yes on, and has heard no verdict of
        self.finished = {}

        for record in disk:
            self.recover(record)
        if disk:
            self.sync()  # a crash may have left records that no sync has covered
        for transaction in self.ongoing:
            self.tell_commit(transaction)
        for transaction in self.promises:
            self.ask(transaction)
        for transaction in list(self.sagas):
            self.go_on(transaction)

    def recover(self, record):
        if isinstance(record, NewSeries):
            self.series = record.number
        elif isinstance(record, Committing):
            one = Ongoing(record.client, record.participants)
            one.is_committed = True
            self.ongoing[record.transaction] = one
            self.answered[record.client] = TransferReply(
                transaction=record.transaction, verdict="commit", balances=record.balances)
        elif isinstance(record, SagaBegun):
            self.sagas[record.transaction] = Saga(record.client, record.steps)
        elif isinstance(record, StepTaken):
            self.sagas[record.transaction].take(record)
        elif isinstance(record, Forgotten) and record.transaction in self.sagas:
            saga = self.sagas.pop(record.transaction)
            self.remember(saga.client, self.reply_of(record.transaction, saga))
        elif isinstance(record, Forgotten):
            del self.ongoing[record.transaction]
        elif isinstance(record, Outcome) and record.transaction in self.sagas:
            self.sagas[record.transaction].turn(record.verdict)
        elif isinstance(record, Prepared):
            self.promises[record.transaction] = record
        else:
            self.end(record.transaction, record.verdict)

    # --- The coordinator: a client asks ---

    def on_BeginRequest(self, sender, message):
        call, number = self.begun.get(sender, (0, 0))
        if message.call < call:
            return  # late: the client has another number by now
        if message.call > call:
            number = self.new_number()
            self.begun[sender] = (message.call, number)
        self.send(sender, BeginReply(call=message.call, transaction=number))

    def new_number(self):
        """Whatever a crash has made this server forget, a new series has other numbers."""
        if self.next_number % SERIES_LENGTH == 0:
            self.series += 1
            self.write(NewSeries(number=self.series))
            self.sync()
            self.next_number = self.series * SERIES_LENGTH
        self.next_number += 1
        return self.next_number

    def on_TransferRequest(self, sender, message):
        transaction = message.transaction
        if transaction in self.sagas:
            return  # the answer will come
        latest = self.answered.get(sender)
        if transaction in self.ongoing and not self.ongoing[transaction].is_committed:
            return  # the answer will come
        if latest is not None and transaction <= latest.transaction:
            if transaction == latest.transaction:
                self.send(sender, latest)
            return
        if self.begun.get(sender, (0, 0))[1] != transaction:
            return self.answer(sender, transaction, "abort")  # from before a crash
        if self.config.protocol == "saga":
            return self.begin_saga(sender, transaction, message.changes)
        own = {}
        for change in message.changes:
            own.setdefault(change.participant, []).append(change)
        self.ongoing[transaction] = Ongoing(sender, list(own))
        self.set_timer(VoteTimeout(transaction=transaction), self.config.vote_timeout)
        for participant, changes in own.items():
            self.send(participant, Prepare(transaction=transaction, participants=list(own),
                                           changes=changes))

    def answer(self, client, transaction, verdict, balances=()):
        reply = TransferReply(transaction=transaction, verdict=verdict, balances=list(balances))
        self.remember(client, reply)
        self.send(client, reply)

    def remember(self, client, reply):
        """A saga whose end a power loss has taken ends once more, perhaps behind the next one."""
        if reply.transaction >= self.answered.get(client, reply).transaction:
            self.answered[client] = reply

    # --- The coordinator: participants answer ---

    def on_VoteReply(self, sender, message):
        one = self.ongoing.get(message.transaction)
        if one is None:
            if message.vote == "yes":
                self.on_Inquiry(sender, message)
            return
        if one.is_committed or sender not in one.missing:
            return
        if message.vote == "no":
            return self.abort(message.transaction)
        one.missing.remove(sender)
        one.balances += message.balances
        if not one.missing:
            self.commit(message.transaction)

    def on_VoteTimeout(self, timer):
        self.abort(timer.transaction)

    def commit(self, transaction):
        one = self.ongoing[transaction]
        one.is_committed = True
        one.missing = set(one.participants)
        self.cancel_timer(VoteTimeout(transaction=transaction))
        self.write(Committing(transaction=transaction, client=one.client,
                              participants=one.participants, balances=one.balances))
        self.sync()
        self.note(f"commits transaction {transaction}")
        self.emit(Decided(transaction=transaction, verdict="commit"))
        self.answer(one.client, transaction, "commit", one.balances)
        self.tell_commit(transaction)

    def abort(self, transaction):
        one = self.ongoing.pop(transaction)
        self.cancel_timer(VoteTimeout(transaction=transaction))
        self.note(f"aborts transaction {transaction}")
        self.emit(Decided(transaction=transaction, verdict="abort"))
        self.answer(one.client, transaction, "abort")
        for participant in one.participants:
            self.send(participant, Decision(transaction=transaction, verdict="abort"))

    def tell_commit(self, transaction):
        for participant in sorted(self.ongoing[transaction].missing):
            self.send(participant, Decision(transaction=transaction, verdict="commit"))
        self.set_timer(DecisionInterval(transaction=transaction), self.config.decision_interval)

    def on_DecisionInterval(self, timer):
        self.tell_commit(timer.transaction)

    def on_Acknowledgement(self, sender, message):
        one = self.ongoing.get(message.transaction)
        if one is None or not one.is_committed:
            return
        one.missing.discard(sender)
        if not one.missing:
            self.write(Forgotten(transaction=message.transaction))
            self.cancel_timer(DecisionInterval(transaction=message.transaction))
            del self.ongoing[message.transaction]

    # --- A participant: phase one ---

    def on_Prepare(self, sender, message):
        transaction = message.transaction
        if transaction in self.finished or transaction in self.promises:
            return  # it comes late, or twice
        after = self.after(message.changes)
        if after is None or self.is_locked(message.changes):
            self.note(f"votes no on transaction {transaction}")
            self.finish(transaction, "abort")
            return self.send(sender, VoteReply(transaction=transaction, vote="no"))
        promise = Prepared(transaction=transaction, participants=message.participants,
                           changes=message.changes)
        self.write(promise)
        self.sync()
        self.promises[transaction] = promise
        self.set_timer(InquiryInterval(transaction=transaction), self.config.inquiry_interval)
        self.note(f"votes yes on transaction {transaction}")
        self.send(sender, VoteReply(transaction=transaction, vote="yes", balances=[
            Balance(participant=self.name, account=account, amount=amount)
            for account, amount in after.items()]))

    def balance(self, account):
        return self.balances.get(account, self.config.opening_balance)

    def after(self, changes):
        """Each account as it would be then; None if one would fall below 0."""
        after = {}
        for change in changes:
            amount = after.get(change.account, self.balance(change.account)) + change.amount
            after[change.account] = amount
        return None if any(amount < 0 for amount in after.values()) else after

    def is_locked(self, changes):
        wanted = {change.account for change in changes}
        return any(change.account in wanted
                   for promise in self.promises.values() for change in promise.changes)

    # --- A participant: phase two ---

    def on_Decision(self, sender, message):
        transaction, verdict = message.transaction, message.verdict
        is_known = transaction in self.promises
        if is_known or (verdict == "abort" and transaction not in self.finished):
            self.finish(transaction, verdict)
        if verdict == "commit" and self.finished.get(transaction) == "commit":
            self.sync()
            self.send(sender, Acknowledgement(transaction=transaction))

    def finish(self, transaction, verdict):
        self.cancel_timer(InquiryInterval(transaction=transaction))
        self.write(Outcome(transaction=transaction, verdict=verdict))
        self.end(transaction, verdict)
        self.emit(Finished(transaction=transaction, verdict=verdict))

    def end(self, transaction, verdict):
        promise = self.promises.pop(transaction, None)
        if promise is not None and verdict == "commit":
            self.balances.update(self.after(promise.changes))
        self.finished[transaction] = verdict

    # --- In doubt ---

    def on_InquiryInterval(self, timer):
        self.ask(timer.transaction)

    def ask(self, transaction):
        others = set(self.promises[transaction].participants) - {self.name}
        for other in [self.config.coordinator, *sorted(others)]:
            self.send(other, Inquiry(transaction=transaction))
        self.set_timer(InquiryInterval(transaction=transaction), self.config.inquiry_interval)

    def on_Inquiry(self, sender, message):
        transaction = message.transaction
        if self.name == self.config.coordinator:
            one = self.ongoing.get(transaction)
            if one is None or one.is_committed:
                verdict = "abort" if one is None else "commit"
                self.send(sender, Decision(transaction=transaction, verdict=verdict))
            return
        standing = "in_doubt" if transaction in self.promises else "unknown"
        if transaction in self.finished:
            self.sync()  # the other will rely on it
            standing = {"commit": "committed", "abort": "aborted"}[self.finished[transaction]]
        self.send(sender, StandingReply(transaction=transaction, standing=standing))

    def on_StandingReply(self, sender, message):
        verdict = {"committed": "commit", "aborted": "abort"}.get(message.standing)
        if verdict is not None and message.transaction in self.promises:
            self.finish(message.transaction, verdict)

    # --- A saga ---

    def begin_saga(self, client, transaction, changes):
        # First what can be refused, last what cannot be undone.
        steps = sorted(changes, key=lambda step: (step.account == "letters", step.amount >= 0))
        self.write(SagaBegun(transaction=transaction, client=client, steps=steps))
        self.sync()
        self.sagas[transaction] = Saga(client, steps)
        self.go_on(transaction)

    def go_on(self, transaction):
        saga = self.sagas[transaction]
        can_fail = any(step.amount < 0 for step in saga.steps[saga.made:])
        if saga.verdict is None and not can_fail:
            self.turn(transaction, "commit")
        if saga.made == (0 if saga.verdict == "abort" else len(saga.steps)):
            return self.end_saga(transaction)
        if saga.verdict is None:
            self.set_timer(StepTimeout(transaction=transaction), self.config.vote_timeout)
        self.ask_for_step(transaction)

    def ask_for_step(self, transaction):
        saga = self.sagas[transaction]
        number, action = saga.awaited()
        step = saga.steps[number]
        self.send(step.participant, StepRequest(transaction=transaction, step=number, action=action,
                                                change=step))
        self.set_timer(StepInterval(transaction=transaction), self.config.decision_interval)

    def turn(self, transaction, verdict):
        """From here on it goes one way only."""
        self.sagas[transaction].turn(verdict)
        self.cancel_timer(StepTimeout(transaction=transaction))
        self.write(Outcome(transaction=transaction, verdict=verdict))
        self.sync()
        self.emit(Decided(transaction=transaction, verdict=verdict))

    def end_saga(self, transaction):
        saga = self.sagas.pop(transaction)
        self.write(Forgotten(transaction=transaction))
        self.cancel_timer(StepInterval(transaction=transaction))
        reply = self.reply_of(transaction, saga)
        self.answer(saga.client, transaction, reply.verdict, reply.balances)

    @staticmethod
    def reply_of(transaction, saga):
        balances = [Balance(participant=participant, account=account, amount=amount)
                    for (participant, account), amount in saga.balances.items()]
        return TransferReply(transaction=transaction, verdict=saga.verdict,
                             balances=balances if saga.verdict == "commit" else [])

    def on_StepReply(self, sender, message):
        saga = self.sagas.get(message.transaction)
        if saga is None or saga.awaited() != (message.step, message.action):
            return  # it comes late, or twice
        is_refused = message.result == "refused"
        if is_refused and saga.verdict is not None:
            return
        self.write(StepTaken(transaction=message.transaction, step=message.step,
                             action=message.action, result=message.result, balance=message.balance))
        saga.take(message)
        if is_refused:
            self.turn(message.transaction, "abort")
        elif saga.verdict is None:
            self.sync()  # or else the way back would begin too early after a power loss
        self.go_on(message.transaction)

    def on_StepInterval(self, timer):
        self.ask_for_step(timer.transaction)

    def on_StepTimeout(self, timer):
        self.turn(timer.transaction, "abort")
        self.go_on(timer.transaction)


if __name__ == "__main__":
    run(Server)
