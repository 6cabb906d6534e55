"""redis-py, with its defaults or with the settings of docs/reference/without-a-gateway.md.

The class Applications of ClientFailoverTest describes the arguments and the output.
"""
import os
import ssl
import sys
import threading
import time

import redis
from redis.backoff import ConstantBackoff
from redis.cluster import ClusterNode
from redis.retry import Retry

HOST = "127.0.0.1"
PACE_SECONDS = int(os.environ["PACE_MILLIS"]) / 1000
TLS = dict(ssl=True, ssl_ca_certs=os.environ["CA_FILE"]) if "CA_FILE" in os.environ else {}
stopped = threading.Event()
# The tests' certificates lack the key identifiers that the default context of Python 3.13 requires.
ssl.create_default_context = lambda: ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)


def connect(mode, is_tuned, ports):
    def options(timeout, retries):
        tuned = dict(socket_connect_timeout=1, socket_timeout=timeout, retry=Retry(ConstantBackoff(0.1), retries))
        return {**TLS, **tuned} if is_tuned else TLS

    if mode == "standalone":
        return redis.Redis(HOST, ports[0], **options(3, 10))
    if mode == "cluster":
        return redis.RedisCluster(startup_nodes=[ClusterNode(HOST, port) for port in ports], **options(3, 10))
    sentinel = redis.Sentinel([(HOST, port) for port in ports], sentinel_kwargs=options(1, 0))
    return sentinel.master_for("mymaster", **options(3, 0))


def run(role, prefix, _library, mode, tuned, ports):
    def report(start, result):
        os.write(1, f"{prefix} {role} {int(start * 1000)} {int(time.time() * 1000)} {result}\n".encode())

    client, number = None, 0
    while not stopped.is_set():
        start, number = time.time(), number + 1
        try:
            if client is None:
                client = connect(mode, tuned == "true", [int(port) for port in ports.split(",")])
            if role == "SUBSCRIBER":
                if mode == "cluster" and tuned == "true":
                    client.nodes_manager.initialize()
                with client.pubsub(ignore_subscribe_messages=True) as subscriber:
                    subscriber.subscribe(os.environ["CHANNEL"])
                    for message in subscriber.listen():
                        report(time.time(), int(message["data"]))
            elif role == "WORKER":
                if job := client.brpop(f"{prefix}:jobs", 1):
                    report(start, int(job[1]))
                continue
            else:
                client.set(f"{prefix}:register", number)
                client.incr(f"{prefix}:{number}")
                report(start, number)
        except (redis.RedisError, redis.exceptions.RedisClusterException) as error:
            report(start, f"{number} {type(error).__name__}: {error}")
        time.sleep(PACE_SECONDS)


for argument in sys.argv[1:]:
    for name in ("WRITER", "WORKER", "SUBSCRIBER"):
        threading.Thread(target=run, args=(name, *argument.split())).start()
sys.stdin.read()
stopped.set()
