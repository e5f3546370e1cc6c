"""Sends the message of a scenario to a real worker, and prints its id with the ids of its deliveries.

The worker runs one task at a time. So a marker that it has run shows that each earlier delivery has ended.
"""

import json
import os
import signal
import subprocess
import sys
import time
from contextlib import suppress
from importlib import import_module

from scenario import QUEUE, redis

queue = import_module(f"on_{QUEUE}")


class Worker:
    def start(self):
        words = [sys.executable, "-m", *queue.WORKER.split()]
        self.process = subprocess.Popen(words, stdout=sys.stderr, start_new_session=True)

    def end(self):
        with suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()

    def wait_for(self, is_reached):
        while not is_reached():
            if self.process.poll() is not None:
                assert self.process.returncode == -signal.SIGKILL, "the worker has failed"
                # The queue would wait minutes for a dead worker.
                queue.expire_claims()
                self.start()
            time.sleep(0.02)

    def run_marker(self):
        """A crash may take a marker along, so each new worker gets another."""
        process, count = self.process, redis.get("markers")
        queue.send(True)
        self.wait_for(lambda: redis.get("markers") != count or self.process is not process)
        if self.process is not process:
            self.run_marker()


signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
worker = Worker()
worker.start()
try:
    sent = queue.send(False)
    worker.wait_for(lambda: redis.exists("deliveries"))
    # A message may be on its way between two keys at one look.
    empty_looks = 0
    while empty_looks < 3:
        worker.run_marker()
        time.sleep(0.05)
        empty_looks = 0 if queue.holds_message() else empty_looks + 1
    print(json.dumps({"sent": sent, "deliveries": redis.lrange("deliveries", 0, -1)}))
finally:
    worker.end()
