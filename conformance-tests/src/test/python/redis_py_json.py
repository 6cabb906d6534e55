"""The JSON interface of redis-py, for JsonClientsTest: redis_py_json.py PORT"""

import sys

import redis


def expect(actual, expected):
    assert actual == expected, f"{actual!r}, not {expected!r}"


client = redis.Redis("127.0.0.1", int(sys.argv[1]), decode_responses=True)
json = client.json()
key = "json:python"

expect([module["name"] for module in client.module_list()], ["ReJSON", "bf"])
expect(json.set(key, ".", {"name": "😀", "n": 2**62, "on": True, "tags": []}), True)
expect(json.set(key, "$.n", 2, nx=True), None)
expect(json.arrappend(key, ".tags", "a", "c"), 2)
expect(json.arrinsert(key, "$.tags", 1, "b"), [3])
expect(json.arrindex(key, ".tags", "b"), 1)
expect(json.arrpop(key, ".tags"), "c")
expect(json.arrtrim(key, "$.tags", 1, 1), [1])
expect(json.arrlen(key, "$.*"), [None, None, None, 1])
expect(json.numincrby(key, ".n", 1), 2**62 + 1)
expect(json.toggle(key, ".on"), False)
expect(json.strappend(key, "!", ".name"), 5)
expect(json.strlen(key, "$.name"), [5])
expect(json.type(key), "object")
expect(json.objkeys(key), ["name", "n", "on", "tags"])
expect(json.objlen(key), 4)
expect(json.resp(key, ".tags"), ["[", "b"])
expect(json.debug("MEMORY", key, ".tags"), 5)
expect(json.get(key, "$.on", "$.tags", no_escape=True), {"$.on": [False], "$.tags": [["b"]]})
expect(json.clear(key, "$.n"), 1)
expect(json.mget([key, "json:none"], ".n"), [0, None])
expect(json.pipeline().delete(key, "$.on").get(key).execute(), [1, {"name": "😀!", "n": 0, "tags": ["b"]}])
expect(json.forget(key), 1)
expect(json.get(key), None)
