"""A node for dsys, in Python: the library between your code and the node protocol.

messages.py declares what the problem has: messages, timers, records, outputs. With

    class Ping(Message):
        number: int = 0                 # a field, and what it is when it is left out

    class Pong(Message):
        number: int = 0

    class Wakeup(Timer):
        pass

in it, write a class with your handlers and run it:

    from dsys import Node, ms, run
    from messages import *

    class Server(Node):
        def on_start(self, disk):
            self.set_timer(Wakeup(), ms(100))

        def on_Wakeup(self, timer):     # on_<Type>, found by the name of the type
            for peer in self.peers:
                self.send(peer, Ping(number=1))

        def on_Ping(self, sender, message):
            self.send(sender, Pong(number=message.number))

        def on_Pong(self, sender, message):
            self.note(f"{sender} answers {message.number}")

    if __name__ == "__main__":
        run(Server)

Everything happens inside a handler: time stands still while it runs, and what it asks for is
carried out in that order when it returns. Times and durations are whole nanoseconds: ms(150) makes
some. Never read the machine's clock, sleep, start threads, or use the module `random`: take
self.now, set_timer and self.random, so that a run can be repeated.

print() goes to standard error from the import on; dsys shows its last lines after a failure. An
exception ends the program.

When dsys explores (dsys PROBLEM check --explore NAME --exec CMD), the library saves the fields of
your node after each event, and puts them back before the next one, which may belong to another
state. It follows objects, lists, sets and dicts to the end, and keeps two names for one object one
object. A set or a dict comes back in the order of its keys, so that states which differ only in
who came first are one; what depends on that order belongs in a list or an OrderedDict. Globals,
attributes of classes, open files, generators and lambdas are not saved.

Standard library only; Python 3.8 or later.
"""

import gc
import json
import operator
import os
import sys
import types
from random import Random

TYPE_CHECKING = False  # as in `typing`, which takes longer to load than all of this
if TYPE_CHECKING:
    from typing import Any

__all__ = ["Message", "Node", "Output", "Record", "Timer", "Value", "ms", "run", "seconds"]


# --- Time ---

def ms(count):
    """Milliseconds as the protocol's nanoseconds, a whole number."""
    return int(count * 1_000_000)


def seconds(count):
    """Seconds as the protocol's nanoseconds, a whole number."""
    return int(count * 1_000_000_000)


# --- Values ---

class Value:
    """Some fields, read as attributes: Value(term=1, command=command).term is 1.

    Objects inside messages arrive as Values. Declare a subclass to give fields their defaults and
    to have slips of the pen told at once, by a TypeError that lists the fields:

        class Entry(Value):
            term = 0
            command = None

    A field holds None, a bool, a whole number, a str, a list or tuple, a dict, or a Value.
    """

    def __init__(self, **fields):
        unknown = self._fields and fields.keys() - self._fields
        if unknown:
            raise TypeError(f"{type(self).__name__} has no field {', '.join(sorted(unknown))}: "
                            f"it has {', '.join(sorted(self._fields))}")
        self.__dict__ = self._as_sent(fields)

    _fields = frozenset()  # of a declared type; Value itself takes any
    _reserved = frozenset()  # those that Python keeps for itself: `from_` is sent as `from`

    def __init_subclass__(cls):
        own = {name for name in vars(cls) if not name.startswith("_") and name != "type"}
        cls._fields = cls._fields | own
        reserved = {name for name in own if name.endswith("_")}
        cls._reserved = cls._reserved | reserved
        for name in reserved:
            setattr(cls, name, _ReservedField(name[:-1], getattr(cls, name)))

    def _as_sent(self, fields):
        if not self._reserved:
            return fields
        return {name[:-1] if name in self._reserved else name: value
                for name, value in fields.items()}

    def __getattr__(self, name):  # only for what is neither set nor declared
        if name.endswith("_") and name[:-1] in vars(self):
            return vars(self)[name[:-1]]
        raise AttributeError(f"{self!r} has no field {name}")

    def __eq__(self, other):
        return isinstance(other, Value) and vars(self) == vars(other)

    def __repr__(self):
        fields = ", ".join(f"{name}={value!r}" for name, value in vars(self).items()
                           if name != "type")
        return f"{vars(self).get('type', type(self).__name__)}({fields})"


class _ReservedField:
    """A field whose name is a word of Python's: read and set under another one."""

    def __init__(self, sent_as, standard):
        self.sent_as = sent_as
        self.standard = standard

    def __get__(self, value, owner=None):
        return self.standard if value is None else vars(value).get(self.sent_as, self.standard)

    def __set__(self, value, field):
        vars(value)[self.sent_as] = field


class _Typed(Value):
    """A value whose type's name travels with it."""

    type = ""

    def __init__(self, **fields):
        unknown = fields.keys() - self._fields
        if unknown:
            raise TypeError(f"{self.type} has no field {', '.join(sorted(unknown))}: "
                            f"it has {', '.join(sorted(self._fields)) or 'none'}")
        self.__dict__ = {"type": self.type, **self._as_sent(fields)}

    def __init_subclass__(cls):
        super().__init_subclass__()
        cls.type = cls.__name__
        _declared[cls.__name__] = cls


_declared = {}


class Message(_Typed):
    """What nodes and clients send each other. Subclass it with the fields and their defaults."""


class Timer(_Typed):
    """What set_timer sets. Two timers are the same one if their type and all fields are equal."""


class Record(_Typed):
    """What write() puts on the disk, and what on_start gets back."""


class Output(_Typed):
    """What emit() tells the outside."""


for _kind in (Message, Timer, Record, Output):
    del _declared[_kind.__name__]


def _value_of(fields):
    value = _new(_declared.get(fields.get("type"), Value))
    value.__dict__ = fields
    return value


def _fields_of(value):
    if isinstance(value, Value):
        return value.__dict__
    raise TypeError(f"{value!r} cannot be sent or stored: a field holds None, a bool, a whole "
                    "number, a str, a list or tuple, a dict, or a Value")


_new = object.__new__
_decode = json.JSONDecoder(object_hook=_value_of).raw_decode
_quoted = json.encoder.encode_basestring_ascii


def _encoder():
    """JSONEncoder makes its parts anew for each value, which takes longer than to write it."""
    make = getattr(json.encoder, "c_make_encoder", None)
    if make is None:
        return json.JSONEncoder(separators=(",", ":"), default=_fields_of).encode
    parts_of = make(None, _fields_of, _quoted, None, ":", ",", False, False, True)
    return lambda value: "".join(parts_of(value, 0))


_encode = _encoder()


# --- The node ---

class Node:
    """One process of a problem. Subclass it; set your own state up in on_start.

    name        this node's name, such as "n1"
    nodes       the names of all nodes that run this program, this one included
    peers       the same without this one
    part        which part of the problem this program plays, such as "server"
    config      what the task says, by attribute: self.config.heartbeat_interval
    now         this node's own clock, in nanoseconds since the run began
    wall_clock  the date as this node believes it, in nanoseconds since 1970; may jump either way
    random      a random.Random with the run's seed: the only source of chance
    """

    name: "Any" = None
    part: "Any" = None
    config: "Any" = None
    nodes: "list[str] | tuple[()]" = ()
    peers: "list[str] | tuple[()]" = ()
    now = wall_clock = 0

    # --- What happens: override these, or write a handler on_<Type> for each type ---

    def on_start(self, disk):
        """The process starts. `disk` is the list of records that survived, oldest first."""

    def on_message(self, sender, message):
        """A message has arrived from the node or client named `sender`.

        Unless you override it, it calls self.on_<Type>(sender, message).
        """
        self._handler_of(message, "sender, message")(sender, message)

    def on_timer(self, timer):
        """A timer has expired; it is no longer set.

        Unless you override it, it calls self.on_<Type>(timer).
        """
        self._handler_of(timer, "timer")(timer)

    # --- What to do about it: carried out in this order when the handler returns ---

    def send(self, to, message):
        """Sends a message to a peer or a client, by name. It may be lost, late, or arrive twice."""
        if to == self.name:
            raise ValueError(f"{self.name} sends {message!r} to itself: call your own function")
        self._effects.append(_encode({"send": {"to": to, "message": message}}))

    def set_timer(self, timer, after_ns):
        """Calls on_timer once, `after_ns` nanoseconds from now. An equal timer is replaced."""
        self._effects.append(_encode({"set_timer": {"timer": timer, "after_ns": int(after_ns)}}))

    def cancel_timer(self, timer):
        """Takes a timer back; without one that is equal it does nothing."""
        self._effects.append(_encode({"cancel_timer": {"timer": timer}}))

    def write(self, record):
        """Appends a record to the disk. A power loss takes it unless a sync has followed."""
        self._effects.append(_encode({"write": record}))

    def sync(self):
        """Makes everything written before durable; what is sent behind it waits for the disk."""
        self._effects.append('{"sync":true}')

    def emit(self, output):
        """Tells the outside what the exercise asks to be told."""
        self._effects.append(_encode({"emit": output}))

    def note(self, text):
        """A sentence for the reader of the trace. It changes nothing."""
        self._effects.append(_encode({"note": text}))

    @property
    def random(self):
        if self._random is None:
            self._random = Random(self._seed)
        return self._random

    # --- Between the protocol and the handlers ---

    _effects = []
    _random: "Any" = None
    _seed = 0

    def _begin(self, init):
        self.name = init["self"]
        self.nodes = init["nodes"]
        self.peers = [node for node in self.nodes if node != self.name]
        self.part = init["role"]
        self.config = init["config"]
        self.wall_clock = init["wall_ns"]
        self._seed = init["seed"]

    def _answer(self, event):
        return '{"effects":[' + self._play(event) + "]}\n"

    def _play(self, event):
        self.now = event["now_ns"]
        self.wall_clock = event["wall_ns"]
        self._effects = []
        kind = event["event"]
        if kind == "message":
            self.on_message(event["from"], event["message"])
        elif kind == "timer":
            self.on_timer(event["timer"])
        elif kind == "start":
            self.on_start(event["disk"])
        else:
            raise ValueError(f"the protocol has no event {kind!r}")
        return ",".join(self._effects)

    def _handler_of(self, value, arguments):
        handler = getattr(self, "on_" + value.type, None)
        if handler is None:
            raise NotImplementedError(
                f"{type(self).__name__} has no handler on_{value.type}(self, {arguments})")
        return handler


# --- The node's state, when dsys explores ---

class _Explored:
    """A node that is put into a state before each event, and says its state after it."""

    kind: type  # of the node, known from its start on

    def __init__(self, node_class, init):
        self.node_class = node_class
        self.init = init
        self.random = Random()

    def _answer(self, event):
        if event["event"] == "start":
            node = self._begun(self.node_class())
        else:
            node = self._begun(_new(self.kind))
            node.__dict__.update(_Restoring(self._known(node)).fields(event["state"]))
        self.kind = type(node)
        self.random.seed(node._seed)  # the same state and event must give the same answer
        node._random = self.random
        effects = node._play(event)
        fields = {name: value for name, value in vars(node).items() if name not in _not_state}
        state = _encode(_Saving(self._known(node)).fields(fields))
        return f'{{"effects":[{effects}],"state":{state}}}\n'

    def _begun(self, node):
        node._begin(self.init)
        return node

    def _known(self, node):
        """What is there already, and is only referred to."""
        return [node, node.config, node.nodes, self.random]


_not_state = {"name", "nodes", "peers", "part", "config", "now", "wall_clock",
              "_seed", "_random", "_effects"}
_plain = (type(None), bool, str)


class _Saving:
    """Values as JSON. What can change has a number, in the order in which it is met, and is
    written once: ["same", number] after that. Everything that is not plain is a list with its kind
    in front; objects are taken apart as `copy` and `pickle` do it.
    """

    def __init__(self, known):
        self.numbers = {id(one): number for number, one in enumerate(known)}
        self.alive = list(known)  # an id is good as long as its object lives

    def fields(self, fields):
        return [part for name in sorted(fields) for part in (name, self.value(fields[name]))]

    def value(self, value):
        kind = type(value)
        if kind in _plain or kind is int and -2**63 <= value < 2**63:
            return value
        if kind is int or kind is float:
            return [kind.__name__, repr(value)]
        if kind is bytes:
            return ["bytes", value.hex()]
        if kind is tuple:
            return ["tuple", *map(self.value, value)]
        if isinstance(value, type):
            return self.name(value)
        if id(value) in self.numbers:
            return ["same", self.numbers[id(value)]]
        if kind is list:
            self.met(value)
            return ["list", *map(self.value, value)]
        if kind is set or kind is frozenset:
            self.met(value)
            return [kind.__name__, *map(self.value, sorted(value, key=self.rank))]
        if kind is dict:
            self.met(value)
            return ["dict", *self.pairs((key, value[key]) for key in sorted(value, key=self.rank))]
        return self.object(value)

    def met(self, value):
        self.numbers[id(value)] = len(self.numbers)
        self.alive.append(value)

    def rank(self, key):
        return _quoted(key) if type(key) is str else _encode(_Saving([]).value(key))

    def pairs(self, pairs):
        return [self.value(part) for pair in pairs for part in pair]

    def name(self, value):
        if _named(value.__module__, value.__qualname__) is not value:
            raise TypeError(f"{value!r} cannot be saved: it is not at the top of its module")
        return ["name", value.__module__, value.__qualname__]

    def object(self, value):
        if callable(value) and hasattr(value, "__qualname__") and not hasattr(value, "__self__"):
            return self.name(value)
        try:
            taken = value.__reduce_ex__(2)
        except TypeError as error:
            raise TypeError(f"{value!r} in the node's fields cannot be saved: {error}") from None
        if isinstance(taken, str):
            return ["name", type(value).__module__, taken]
        make, arguments, state, items, pairs = (*taken, None, None, None)[:5]
        made = [self.value(make), self.value(tuple(arguments or ()))]
        self.met(value)
        if type(state) is dict:
            state = ["fields", *self.fields(state)]
        else:
            state = self.value(state)
        return ["object", *made, state, [self.value(item) for item in items or ()],
                self.pairs(pairs or ())]


class _Restoring:
    """The way back of _Saving."""

    def __init__(self, known):
        self.met = list(known)

    def fields(self, saved):
        return {saved[i]: self.value(saved[i + 1]) for i in range(0, len(saved), 2)}

    def value(self, saved):
        return getattr(self, "_" + saved[0])(*saved[1:]) if type(saved) is list else saved

    def _same(self, number):
        return self.met[number]

    def _name(self, module, name):
        return _named(module, name)

    def _int(self, text):
        return int(text)

    def _float(self, text):
        return float(text)

    def _bytes(self, text):
        return bytes.fromhex(text)

    def _tuple(self, *saved):
        return tuple(map(self.value, saved))

    def _list(self, *saved):
        self.met.append([])
        mine = self.met[-1]
        mine.extend(map(self.value, saved))
        return mine

    def _set(self, *saved):
        self.met.append(set())
        mine = self.met[-1]
        mine.update(map(self.value, saved))
        return mine

    def _frozenset(self, *saved):
        number = len(self.met)
        self.met.append(None)
        self.met[number] = frozenset(map(self.value, saved))
        return self.met[number]

    def _dict(self, *saved):
        self.met.append({})
        mine = self.met[-1]
        mine.update(self.pairs(saved))
        return mine

    def pairs(self, saved):
        parts = [self.value(part) for part in saved]
        return zip(parts[::2], parts[1::2])

    def _object(self, make, arguments, state, items, pairs):
        mine = self.value(make)(*self.value(arguments))
        self.met.append(mine)
        if type(state) is list and state[0] == "fields":
            state = self.fields(state[1:])
        else:
            state = self.value(state)
        if state is not None:
            self._give(mine, state)
        for item in items:
            mine.append(self.value(item))
        for key, value in self.pairs(pairs):
            mine[key] = value
        return mine

    @staticmethod
    def _give(mine, state):
        if hasattr(mine, "__setstate__"):
            mine.__setstate__(state)
            return
        fields, slots = state if type(state) is tuple else (state, None)
        if fields:
            mine.__dict__.update(fields)
        for name, value in (slots or {}).items():
            setattr(mine, name, value)


def _named(module, name):
    found = sys.modules.get(module)
    for part in name.split("."):
        found = getattr(found, part, None)
    return found


def run(node_class):
    """Answers events until the input ends. `node_class` is called without arguments: once, or for
    every start when dsys explores.

    An exception in a handler prints its traceback to standard error and ends the program with
    status 1.
    """
    answers = _take_standard_output()
    line = sys.stdin.buffer.readline()
    outside = _Outside(node_class)
    while line:
        life = os.fork() if _can_renew else 0
        if life == 0:
            return _live(node_class, line, answers, outside)
        status = os.waitpid(life, 0)[1]
        if not os.WIFEXITED(status) or os.WEXITSTATUS(status) != _life_over:
            _end_with(status)
        line = sys.stdin.buffer.readline()


# Lives are lived in a copy of this process as it is before the first: so Python starts once. After
# a life that has left anything outside its node comes a new copy: no life knows of another.
_can_renew = hasattr(os, "fork")
_life_over = 99  # the exit status of such a copy


class _Outside:
    """All that the learner's modules hold: globals, attributes of classes, defaults, closures."""

    fixed = (type(None), bool, int, float, str, bytes, range, types.CodeType,
             types.GetSetDescriptorType, types.MemberDescriptorType)
    # What these hold is all that the garbage collector sees in them.
    open = (object, *fixed, dict, list, set, frozenset, tuple, type, property, classmethod,
            staticmethod, types.FunctionType, types.MethodType, types.CellType,
            types.MappingProxyType, types.BuiltinFunctionType)

    def __init__(self, node_class):
        self.modules = set(sys.modules)
        self.own = set(filter(self.is_own, self.modules))
        self.holders = {}
        self.is_known = True
        waiting = [node_class, Node, Value, *(vars(sys.modules[name]) for name in self.own)]
        while waiting:
            one = waiting.pop()
            if id(one) in self.holders or self.is_fixed(one):
                continue
            self.holders[id(one)] = one
            self.is_known &= all(map(self.is_open, type(one).__mro__))
            waiting += gc.get_referents(one)
        self.held = gc.get_referents(*self.holders.values())

    def is_as_before(self):
        held = gc.get_referents(*self.holders.values())
        return (self.is_known and not any(map(self.is_own, sys.modules.keys() - self.modules))
                and len(held) == len(self.held) and all(map(operator.is_, held, self.held)))

    @staticmethod
    def is_own(name):
        module = sys.modules[name]
        file = isinstance(module, types.ModuleType) and vars(module).get("__file__") or ""
        return name == "__main__" or bool(file) and not (
            file == __file__ or "-packages" in file
            or file.startswith(os.path.dirname(os.__file__) + os.sep))

    def is_fixed(self, one):
        """Or somebody else's."""
        if isinstance(one, (type, types.FunctionType)):
            return one.__module__ not in self.own and one not in (Node, Value)
        return (type(one) in self.fixed or isinstance(one, types.ModuleType)
                or one is vars(sys.modules["builtins"]) or type(one).__module__ in ("typing", "re")
                or type(one).__name__ in ("GenericAlias", "UnionType", "_tuplegetter"))

    def is_open(self, kind):
        can_be_base = kind.__flags__ & 1 << 10
        is_of_c = isinstance(vars(kind).get("__new__"), types.BuiltinFunctionType)
        return kind in self.open or bool(can_be_base) and not is_of_c


def _tell(error):
    """The way to it through the learner's own files."""
    import traceback  # only then: it takes a while
    told = traceback.TracebackException.from_exception(error)
    told.stack = traceback.StackSummary.from_list(
        [frame for frame in told.stack if frame.filename != __file__])
    print("".join(told.format()), end="", file=sys.stderr)


def _live(node_class, line, answers, outside):
    node = None
    while line:
        if line == b'{"event":"end"}\n':
            answers.write(b'{"effects":[]}\n')
            answers.flush()
            if not outside.is_as_before():
                os._exit(_life_over)
            node, line = None, sys.stdin.buffer.readline()
            continue
        try:
            event = vars(_decode(line.decode())[0])
            if node is None:
                if event.get("wants_state"):
                    node = _Explored(node_class, event)
                else:
                    node = node_class()
                    node._begin(event)
                answer = '{"effects":[],"renews":%s}\n' % ("true" if _can_renew else "false")
            else:
                answer = node._answer(event)
        except Exception as error:
            _tell(error)
            sys.exit(1)
        answers.write(answer.encode())
        answers.flush()
        line = sys.stdin.buffer.readline()


def _end_with(status):
    """Ends as the process did that lived here."""
    if os.WIFSIGNALED(status):
        os.kill(os.getpid(), os.WTERMSIG(status))
    os._exit(os.WEXITSTATUS(status))


def _take_standard_output():
    """Keeps standard output for answers alone, also from child processes and from C."""
    answers = os.fdopen(os.dup(1), "wb")
    os.dup2(2, 1)
    if sys.__stdout__:
        sys.__stdout__.flush()  # what was printed before the import
    return answers


sys.stdout = sys.stderr  # a stray print() must not look like an answer
