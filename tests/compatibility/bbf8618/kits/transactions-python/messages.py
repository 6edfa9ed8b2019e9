"""What a server of transactions exchanges with the world.

`dsys transactions start` has written it, from what `dsys transactions protocol` lists: there is
nothing to change here. A field that you leave out has the value that is given. Nodes are named:
"n1". Times are whole nanoseconds. What is inside a message that arrives is a plain Value with
these fields.
"""

from __future__ import annotations

from collections.abc import Sequence

from dsys import Message, Output, Record, Timer, Value, ms


# --- Enumerations ---

class CommitProtocol:
    TWO_PHASE = "two_phase"
    THREE_PHASE = "three_phase"
    SAGA = "saga"
    TRY_CONFIRM_CANCEL = "try_confirm_cancel"


class Verdict:
    COMMIT = "commit"
    ABORT = "abort"


class Vote:
    YES = "yes"
    NO = "no"


class Standing:
    UNKNOWN = "unknown"
    IN_DOUBT = "in_doubt"
    COMMITTED = "committed"
    ABORTED = "aborted"


class Action:
    EXECUTE = "execute"
    COMPENSATE = "compensate"
    RESERVE = "reserve"
    CONFIRM = "confirm"
    CANCEL = "cancel"


class Result:
    DONE = "done"
    REFUSED = "refused"


# --- Values inside others ---

class Change(Value):
    participant: str = "-"
    account: str = ""
    amount: int = 0


class Balance(Value):
    participant: str = "-"
    account: str = ""
    amount: int = 0


# --- Messages ---

class BeginRequest(Message):
    call: int = 0


class BeginReply(Message):
    call: int = 0
    transaction: int = 0


class TransferRequest(Message):
    transaction: int = 0
    changes: Sequence[Change] = ()


class TransferReply(Message):
    transaction: int = 0
    verdict: str = Verdict.ABORT
    balances: Sequence[Balance] = ()


class Prepare(Message):
    transaction: int = 0
    participants: Sequence[str] = ()
    changes: Sequence[Change] = ()


class VoteReply(Message):
    transaction: int = 0
    vote: str = Vote.NO
    balances: Sequence[Balance] = ()


class Decision(Message):
    transaction: int = 0
    verdict: str = Verdict.ABORT


class Acknowledgement(Message):
    transaction: int = 0


class Inquiry(Message):
    transaction: int = 0


class StandingReply(Message):
    transaction: int = 0
    standing: str = Standing.UNKNOWN


class StepRequest(Message):
    transaction: int = 0
    step: int = 0
    action: str = Action.EXECUTE
    change: Change = Change()


class StepReply(Message):
    transaction: int = 0
    step: int = 0
    action: str = Action.EXECUTE
    result: str = Result.DONE
    balance: int = 0


# --- Timers ---

class VoteTimeout(Timer):
    transaction: int = 0


class DecisionInterval(Timer):
    transaction: int = 0


class InquiryInterval(Timer):
    transaction: int = 0


class StepInterval(Timer):
    transaction: int = 0


class StepTimeout(Timer):
    transaction: int = 0


# --- Records ---

class NewSeries(Record):
    number: int = 0


class Committing(Record):
    transaction: int = 0
    client: str = "-"
    participants: Sequence[str] = ()
    balances: Sequence[Balance] = ()


class Forgotten(Record):
    transaction: int = 0


class Prepared(Record):
    transaction: int = 0
    participants: Sequence[str] = ()
    changes: Sequence[Change] = ()


class Outcome(Record):
    transaction: int = 0
    verdict: str = Verdict.ABORT


class SagaBegun(Record):
    transaction: int = 0
    client: str = "-"
    steps: Sequence[Change] = ()


class StepTaken(Record):
    transaction: int = 0
    step: int = 0
    action: str = Action.EXECUTE
    result: str = Result.DONE
    balance: int = 0


# --- Outputs ---

class Decided(Output):
    transaction: int = 0
    verdict: str = Verdict.ABORT


class Finished(Output):
    transaction: int = 0
    verdict: str = Verdict.ABORT


# --- Configuration ---

class BankConfig(Value):
    protocol: str = CommitProtocol.TWO_PHASE
    coordinator: str = "-"
    participants: Sequence[str] = ()
    opening_balance: int = 100
    vote_timeout: int = ms(200)
    decision_interval: int = ms(100)
    inquiry_interval: int = ms(100)
