"""RQ: a worker with its scheduler on three queues; retries, delays, a dependency, registries."""
from common import *
from datetime import timedelta
from redis import Redis
from rq import Queue, Retry, Worker, get_current_job


def square(n):
    if n % 10 == 0 and get_current_job().retries_left == 2:
        raise ValueError("first attempt")
    return n * n


def broken():
    raise ValueError("always")


def jobs():
    redis = Redis(HOST, PORT)
    queues = [Queue(name, connection=redis) for name in ("high", "default", "low")]
    default = queues[1]
    made = [queues[n % 3].enqueue("app_rq.square", n, retry=Retry(max=2)) for n in range(48)]
    made.append(default.enqueue_in(timedelta(seconds=1), "app_rq.square", 48))
    made.append(default.enqueue("app_rq.square", 49, depends_on=made[-1]))
    bad = default.enqueue("app_rq.broken")
    worker = spawn("-m", "rq.cli", "worker", "--with-scheduler", "-q", "--url", URL, "high", "default", "low")
    until("all finished", lambda: all(job.get_status() == "finished" for job in made) and bad.is_failed, 120)
    same("results", [job.return_value() for job in made], [n * n for n in range(50)])
    same("finished registries", sum(q.finished_job_registry.count for q in queues), 50)
    same("failed registry", default.failed_job_registry.get_job_ids(), [bad.id])
    same("workers", Worker.count(connection=redis), 1)
    stop(worker)
    default.failed_job_registry.requeue(bad.id)
    same("requeued", default.count, 1)


def empty():
    queue = Queue("unwanted", connection=Redis(HOST, PORT))
    made = queue.enqueue_many([Queue.prepare_data("app_rq.square", (n,)) for n in range(50)])
    queue.empty()
    same("left", (queue.count, queue.connection.exists(made[0].key)), (0, 0))


if __name__ == "__main__":
    main(jobs, empty)
