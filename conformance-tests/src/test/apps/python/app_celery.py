"""Celery with Redis as broker and result backend, both in database 0, and a prefork worker."""
from common import *
import gc
from celery import Celery, chain, chord, group

app = Celery("app_celery", broker=URL + "/0", backend=URL + "/0")


@app.task(name="square", bind=True, max_retries=2)
def square(self, n):
    if n % 10 == 0 and not self.request.retries:
        raise self.retry(countdown=0.5)
    return n * n


@app.task(name="total")
def total(numbers):
    return sum(numbers)


def jobs():
    results = [square.apply_async((n,), countdown=1 if n % 7 == 0 else None) for n in range(50)]
    spawn("-m", "celery", "-A", "app_celery", "worker", "-c", "2", "-l", "warning")
    until("all results", lambda: all(r.ready() for r in results))
    same("results", [r.get(60) for r in results], [n * n for n in range(50)])


def canvas():
    same("chain", chain(square.s(3), square.s())().get(60), 81)
    same("group", group(square.s(n) for n in range(1, 6))().get(60), [1, 4, 9, 16, 25])
    same("chord", chord(square.s(n) for n in range(20))(total.s()).get(60), 2470)


def control():
    same("workers that answer a ping", len(app.control.ping(timeout=30, limit=1)), 1)
    stop(children[0])


if __name__ == "__main__":
    gc.disable()  # a result that is collected unsubscribes, in the middle of whatever else the client does
    main(jobs, canvas, control)
