"""The methods of Driver.java and Structures.java, by redis-py: python3 redis_py.py TARGET-AS-JSON

ProcessDriver.java drives it, and describes the lines of input and output.
"""
import json
import sys
import threading
import traceback

import redis

WAIT_SECONDS = 20

target = json.loads(sys.argv[1])
connect = redis.RedisCluster if target["cluster"] else redis.Redis
client = connect(host=target["host"], port=target["port"], client_name=target["name"], decode_responses=True)
output_lock = threading.Lock()
listeners = []


def emit(**line):
    with output_lock:
        print(json.dumps(line), flush=True)


def get_all(keys):
    return client.mget_nonatomic(keys) if target["cluster"] else client.mget(keys)


def count(key, seconds):
    # The pipeline of a cluster client is no transaction.
    pipeline = client.pipeline()
    pipeline.incr(key)
    pipeline.expire(key, seconds)
    return pipeline.execute()[0]


def subscribe(kind, topic):
    pubsub = client.pubsub()
    (pubsub.psubscribe if kind == "PATTERN" else pubsub.subscribe)(
        **{topic: lambda message: emit(message=message["data"])})
    listeners.append((pubsub, pubsub.run_in_thread(sleep_time=0.05, daemon=True)))


def unsubscribe(kind, topic):
    pubsub, thread = listeners.pop()
    (pubsub.punsubscribe if kind == "PATTERN" else pubsub.unsubscribe)(topic)
    thread.stop()
    thread.join()


def read_group(key, group, consumer):
    [(_, entries)] = client.xreadgroup(group, consumer, {key: ">"})
    return [{"id": entry_id, "fields": fields} for entry_id, fields in entries]


METHODS = {
    "put": lambda key, value, millis: client.set(key, value, px=millis),
    "getAll": get_all,
    "getAndRenew": lambda key, millis: client.getex(key, px=millis),
    "delete": lambda key: client.delete(key) == 1,
    "scan": lambda pattern, page: list(client.scan_iter(match=pattern, count=page)),
    "flushAll": client.flushall,
    "lock": lambda key, token, millis: bool(client.set(key, token, nx=True, px=millis)),
    "count": count,
    "subscribe": subscribe,
    "unsubscribe": unsubscribe,
    "publish": lambda kind, channel, message: client.publish(channel, message),
    "putFields": lambda key, fields: client.hset(key, mapping=fields),
    "fields": client.hgetall,
    "addMember": lambda key, member: client.sadd(key, member) == 1,
    "members": lambda key: list(client.smembers(key)),
    "enqueue": client.rpush,
    "take": lambda key: client.blpop(key, WAIT_SECONDS)[1],
    "addPoints": lambda key, player, points: client.zincrby(key, points, player),
    "best": lambda key, most: [
        {"player": player, "points": points} for player, points in client.zrevrange(key, 0, most - 1, withscores=True)],
    "createGroup": lambda key, group: client.xgroup_create(key, group, "$", mkstream=True),
    "append": client.xadd,
    "readGroup": read_group,
    "acknowledge": client.xack,
}

for request in sys.stdin.buffer:
    method, *arguments = json.loads(request)
    try:
        emit(result=METHODS[method](*arguments))
    except Exception:
        emit(error=traceback.format_exc())
