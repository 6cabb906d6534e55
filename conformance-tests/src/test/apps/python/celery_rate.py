"""Celery for deploy/bin/bench; QueueWorkers.java describes the arguments, input and output."""
import os
import sys
import time

from celery import Celery

port, queue, concurrency = sys.argv[1:]
app = Celery("celery_rate", broker=f"redis://127.0.0.1:{port}/0")
app.conf.task_default_queue = queue


@app.task(name="link")
def link(deadline, length, payload):
    if time.time() * 1000 < deadline:
        link.delay(deadline, length + 1, payload)
    else:
        os.write(1, b"chain %d\n" % length)  # the worker redirects sys.stdout to its log


if os.fork() == 0:
    app.worker_main(["--quiet", "worker", "-c", concurrency, "-n", f"{queue}-{port}", "--without-mingle"])
else:
    for line in sys.stdin:
        link.delay(int(line), 1, "x" * 200)
