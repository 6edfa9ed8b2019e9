"""Each node counts its lives in another place that is not the node."""
from dsys import Node, run


def by_default(seen=[]):  # noqa: B006
    seen.append(0)
    return len(seen)


def by_closure():
    lives = 0

    def count():
        nonlocal lives
        lives += 1
        return lives
    return count


class Server(Node):
    lives = {"n3": [0]}
    count = staticmethod(by_closure())

    def on_start(self, disk):
        if self.name == "n3":
            self.lives["n3"][0] += 1
            return self.note(f"life {self.lives['n3'][0]}")
        self.note(f"life {by_default() if self.name == 'n1' else self.count()}")

    def on_message(self, sender, message):
        pass


run(Server)
