"""redis-py through Sentinel, for SentinelClientsTest: python3 redis_py_sentinel.py PASSWORD SENTINEL-PASSWORD PORT...

Sets each key that it reads from the input, and prints the reply or the error.
"""
import sys

import redis

password, sentinel_password, *ports = sys.argv[1:]
sentinel = redis.Sentinel([("127.0.0.1", int(port)) for port in ports], sentinel_kwargs={"password": sentinel_password})
master = sentinel.master_for("mymaster", password=password)

for key in sys.stdin:
    try:
        master.set(key.strip(), "v")
        print("OK", flush=True)
    except redis.RedisError as error:
        print(repr(error), flush=True)
