"""A Celery producer, and a worker at each of GATEWAY_URLS, with default settings, for RecommendedSetupTest.

Each line of the input is a number of jobs; "progress" is printed once that many more have returned their results.
At the end of the input, each job must have run once, and both workers must be alive without having logged an error.
"""
import os
import re
import select
import sys
import time
from pathlib import Path

from celery import Celery
from common import same, spawn, stop

URLS = os.environ["GATEWAY_URLS"].split(",")
app = Celery("celery_steady", broker=URLS[0], backend=URLS[0])


@app.task(name="square")
def square(number):
    with open("worked.txt", "a") as worked:
        worked.write(f"{number}\n")
    return number * number


def produce(workers):
    """Returns the number of jobs."""
    done, goal = 0, None
    while True:
        if select.select([sys.stdin], [], [], 0)[0]:
            line = sys.stdin.readline()
            if not line:
                return done
            goal = done + int(line)
        same("result", square.delay(done).get(timeout=120), done * done)
        same("exit codes of the workers", [worker.poll() for worker in workers], [None] * len(workers))
        done += 1
        if done == goal:
            print("progress")
        time.sleep(0.05)


def main():
    workers = [spawn("-m", "celery", "-A", "celery_steady", "-q", "-b", url, "--result-backend", url,
                     "worker", "-c", "1", "-n", f"worker{index}@localhost", "-f", "workers.log")
               for index, url in enumerate(URLS)]
    try:
        jobs = produce(workers)
    finally:
        log = Path("workers.log").read_text()
        print(log)
    for worker in workers:
        stop(worker)
    same("errors of the workers", re.findall("ERROR|CRITICAL|Traceback", log), [])
    same("jobs", [int(number) for number in Path("worked.txt").read_text().split()], list(range(jobs)))
    print(f"Celery: {jobs} jobs")


if __name__ == "__main__":
    main()
