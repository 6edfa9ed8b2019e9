"""Counts its lives in an object into which the library cannot look."""
import itertools

from dsys import Node, run

lives = itertools.count(1)


class Server(Node):
    def on_start(self, disk):
        self.note(f"life {next(lives)}")

    def on_message(self, sender, message):
        pass


run(Server)
