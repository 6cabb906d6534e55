"""Huey: a consumer with two threads; retries, delays, a pipeline, a lock, a revocation."""
from common import *
from huey import RedisHuey

huey = RedisHuey("shop", url=URL)


@huey.task(retries=2, retry_delay=1, context=True, name="square")
def square(n, task=None):
    if n % 10 == 0 and task.retries == 2:
        raise ValueError("first attempt")
    return n * n


@huey.task(name="alone")
@huey.lock_task("only-one")
def alone():
    return "done"


def value(result):
    result.reset()
    try:
        return result.get(preserve=True)
    except Exception as e:
        if type(e).__name__ != "TaskException":
            raise


def jobs():
    from app_huey import alone, huey, square  # under the name by which the consumer knows them
    results = [square.schedule((n,), delay=1) if n % 7 == 0 else square(n) for n in range(50)]
    revoked = square(99)
    revoked.revoke()
    piped, locked = huey.enqueue(square.s(3).then(square)), alone()
    worker = spawn("-m", "huey.bin.huey_consumer", "app_huey.huey", "-w", "2", "-q")
    until("all results", lambda: [value(r) for r in results] == [n * n for n in range(50)])
    same("pipeline", piped.get(blocking=True, timeout=60), [9, 81])
    same("locked task", locked.get(blocking=True, timeout=60), "done")
    same("revoked task", value(revoked), None)
    same("left over", (huey.pending_count(), huey.scheduled_count()), (0, 0))
    stop(worker)


if __name__ == "__main__":
    main(jobs)
