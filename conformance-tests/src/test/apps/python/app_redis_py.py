"""redis-py as applications use it: a lock, pipeline() (a MULTI unless told otherwise), a watched transfer."""
from common import *
from concurrent.futures import ThreadPoolExecutor
import redis

r = redis.Redis(HOST, PORT, decode_responses=True)


def lock():
    def add(_):
        with r.lock("lock:stock", timeout=5, sleep=0.01):
            r.set("stock", int(r.get("stock") or 0) + 1)
    list(ThreadPoolExecutor(4).map(add, range(50)))
    same("stock", r.get("stock"), "50")


def pipeline():
    replies = r.pipeline().hset("user:1", "name", "Ann").sadd("users", 1).incr("signups").execute()
    same("replies", replies, [1, 1, 1])


def transfer():
    a, b = "account:a", "account:b"
    r.mset({a: 100, b: 0})

    def move(pipe):
        have = int(pipe.get(a))
        pipe.multi()
        pipe.set(a, have - 1).incr(b)
    list(ThreadPoolExecutor(4).map(lambda _: r.transaction(move, a, b), range(40)))
    same("balances", r.mget(a, b), ["60", "40"])


main(lock, pipeline, transfer)
