"""django-redis. Its manual's URL ends in /1."""
from common import *
import django
from django.conf import settings

settings.configure(CACHES={"default": {
    "BACKEND": "django_redis.cache.RedisCache", "LOCATION": URL + "/1",
    "OPTIONS": {"CLIENT_CLASS": "django_redis.client.DefaultClient"}}})
django.setup()
from django.core.cache import cache


def single_keys():
    cache.set("hits", 1, 100)
    same("incr", cache.incr("hits"), 2)
    same("ttl", 90 < cache.ttl("hits") <= 100, True)
    cache.incr_version("hits")
    same("next version", cache.get("hits", version=2), 2)
    with cache.lock("report", timeout=5):
        same("second holder", cache.lock("report").acquire(blocking=False), False)


def set_many():
    rows = {f"product:{n}": n for n in range(50)}
    cache.set_many(rows)
    same("get_many", dict(cache.get_many(list(rows))), rows)


def delete_pattern():
    for n in range(30):
        cache.set(f"view:{n}", n)
    same("keys", len(cache.keys("view:*")), 30)
    same("deleted", cache.delete_pattern("view:*"), 30)
    same("left", list(cache.iter_keys("view:*")), [])


main(single_keys, set_many, delete_pattern)
