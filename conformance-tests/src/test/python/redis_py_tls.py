"""redis-py over TLS, for LocalTlsTest: python3 redis_py_tls.py DIRECTORY PORT CLUSTER-PORT SENTINEL-PORT

Writes and reads keys of many slots in each mode, and prints the modes that have worked.
"""
import sys

import redis

directory, port, cluster_port, sentinel_port = sys.argv[1], *map(int, sys.argv[2:])
tls = {
    "ssl": True,
    "ssl_ca_certs": f"{directory}/ca.crt",
    "ssl_certfile": f"{directory}/client.crt",
    "ssl_keyfile": f"{directory}/client.key",
    "ssl_check_hostname": True,
}
clients = {
    "plain": lambda: redis.Redis("127.0.0.1", port, **tls),
    "cluster": lambda: redis.RedisCluster("127.0.0.1", cluster_port, **tls),
    "sentinel": lambda: redis.Sentinel([("127.0.0.1", sentinel_port)], sentinel_kwargs=tls, **tls).master_for("mymaster"),
}
for mode, connect in clients.items():
    client = connect()
    for i in range(30):
        client.set(f"redis-py:{mode}:{i}", i)
        assert client.get(f"redis-py:{mode}:{i}") == str(i).encode()
    print(mode)
