"""A Celery producer and worker that find their broker through Sentinel, for JobQueueFailoverTest.

Each line of the input says up to which number jobs are to be queued. Each job appends its number to worked.txt.
"""
from common import *
from celery import Celery

app = Celery("celery_failover",
             broker=";".join("sentinel://127.0.0.1:" + port for port in os.environ["SENTINEL_PORTS"].split(",")))
# Jobs that the worker had prefetched when its connection broke return to the queue after the visibility timeout.
app.conf.broker_transport_options = {"master_name": "mymaster", "visibility_timeout": 5}
# Otherwise the worker exits on any error reply, such as the -NOQUORUM of a write whose coordinator is killed.
app.conf.broker_channel_error_retry = True


@app.task(name="job")
def job(number):
    time.sleep(0.01)
    with open("worked.txt", "a") as worked:
        worked.write(f"{number}\n")


def add(number):
    while True:
        try:
            return job.delay(number)
        except Exception as error:
            print(error)
            time.sleep(0.1)


if __name__ == "__main__":
    worker = spawn("-m", "celery", "-A", "celery_failover", "worker", "-c", "2", "-l", "warning")
    queued = 0
    for line in sys.stdin:
        for number in range(queued, int(line)):
            add(number)
        queued = int(line)
    stop(worker)
