"""The work of bench_queue.c on SimPy's event queue; prints events a second.

usage: phold_simpy.py PENDING plain|time-outs

It uses callbacks, SimPy's cheapest way. SimPy cannot cancel: a time-out that is no longer wanted loses its callback.
"""

import random
import sys
import time

import simpy

EVENT_COUNT = 300_000


class Station:
    """An object that sends itself a message, again and again."""

    def __init__(self, world: simpy.Environment, has_timeouts: bool) -> None:
        self.world = world
        self.has_timeouts = has_timeouts
        self.count = 0
        self.timeout = world.event()
        self.send()

    def send(self) -> None:
        self.world.timeout(200_000 + random.getrandbits(21)).callbacks.append(self.receive)

    def receive(self, _: simpy.Event) -> None:
        self.count += 1
        if self.has_timeouts:
            self.timeout.callbacks.clear()
            self.timeout = self.world.timeout(10_000_000_000)
            self.timeout.callbacks.append(self.receive)
        self.send()


def main() -> None:
    random.seed(1)
    world = simpy.Environment()
    stations = [Station(world, sys.argv[2] == "time-outs") for _ in range(int(sys.argv[1]))]
    began_s = time.process_time()
    for _ in range(EVENT_COUNT):
        world.step()
    took_s = time.process_time() - began_s
    print(f"{sum(station.count for station in stations) / took_s:.0f}")


if __name__ == "__main__":
    main()
