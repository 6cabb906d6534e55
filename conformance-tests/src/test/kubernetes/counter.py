"""An application that writes numbered keys and counts with INCR, and remembers what was acknowledged.

usage: counter.py HOST [CA_FILE]

With a CA_FILE, its connections to HOST use TLS.
It answers on port 8080, in lines of NAME=VALUE:
  /report                  what it has seen since the last report
  /status                  the number of its acknowledged keys, and the address of its server
  /check?host=H&keys=N     reads its first N acknowledged keys (all by default) from H (by default HOST)
  /reconnect               makes it open a new connection
"""
import os
import socket
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import parse_qsl, urlsplit

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

HOST = sys.argv[1]
TLS = {"ssl": True, "ssl_ca_certs": sys.argv[2], "ssl_check_hostname": True} if len(sys.argv) > 2 else {}
NAME = socket.gethostname()
BATCH = 200


def connect(host):
    """One connection without retries, so that no failure stays hidden."""
    return redis.Redis(host, password=os.environ["PASSWORD"], socket_connect_timeout=5, socket_timeout=30,
                       retry=Retry(NoBackoff(), 0), single_connection_client=True, decode_responses=True,
                       **(TLS if host == HOST else {}))


def log(text):
    print(time.strftime("%H:%M:%S"), text, flush=True)


class Counter:
    def __init__(self):
        self.lock = threading.Lock()
        self.reconnect = threading.Event()
        self.acknowledged = []
        self.count = 0
        # The INCRs since the last acknowledged one, each of which may have taken effect.
        self.sent = 0
        self.server = ""
        self.start_period()

    def start_period(self):
        self.writes = self.miscounts = self.error_replies = self.connection_errors = self.longest_pause = 0
        self.last_write = time.monotonic()
        self.first_error = ""

    def run(self):
        client, number = None, 0
        while True:
            number += 1
            try:
                if self.reconnect.is_set() or not client:
                    self.reconnect.clear()
                    self.server = ""
                    client = connect(HOST)
                    self.server = client.client_info()["laddr"]
                    log(f"connected to {self.server}")
                self.write(client, number)
            except (redis.RedisError, OSError) as error:
                if self.note_error(error):
                    client = None
            time.sleep(0.1)

    def write(self, client, number):
        client.set(f"{NAME}:{number}", number)
        self.acknowledged.append(number)
        self.sent += 1
        count = client.incr(f"{NAME}:count")
        with self.lock:
            if not self.count < count <= self.count + self.sent:
                self.miscounts += 1
                log(f"the counter went from {self.count} to {count} in {self.sent} INCRs")
            self.count, self.sent = count, 0
            self.writes += 1
            self.note_pause()
            self.last_write = time.monotonic()

    def note_pause(self):
        pause = time.monotonic() - self.last_write
        self.longest_pause = max(self.longest_pause, pause)
        if pause > 1:
            log(f"no write for {pause:.1f} s")

    def note_error(self, error):
        """Returns whether the connection is broken."""
        # redis-py counts the replies WRONGPASS and LOADING among its ConnectionErrors, as subclasses.
        broken = type(error) is redis.ConnectionError or isinstance(error, (redis.TimeoutError, OSError))
        log(repr(error))
        with self.lock:
            self.connection_errors += broken
            self.error_replies += not broken
            self.first_error = self.first_error or repr(error)
        return broken

    def report(self):
        with self.lock:
            self.note_pause()
            seen = {"writes": self.writes, "miscounts": self.miscounts, "errorReplies": self.error_replies,
                    "connectionErrors": self.connection_errors, "longestPauseMillis": int(self.longest_pause * 1000),
                    "firstError": self.first_error}
            self.start_period()
        return seen

    def status(self):
        return {"keys": len(self.acknowledged), "server": self.server}

    def check(self, host=HOST, keys=None):
        numbers = self.acknowledged[:int(keys) if keys else None]
        client, wrong = connect(host), []
        for start in range(0, len(numbers), BATCH):
            batch = numbers[start:start + BATCH]
            values = client.mget([f"{NAME}:{number}" for number in batch])
            wrong += [(number, value) for number, value in zip(batch, values) if value != str(number)]
        client.close()
        return {"checked": len(numbers), "wrong": len(wrong), "examples": wrong[:10]}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        url = urlsplit(self.path)
        actions = {"/report": counter.report, "/status": counter.status, "/check": counter.check,
                   "/reconnect": counter.reconnect.set}
        try:
            answer = actions[url.path](**dict(parse_qsl(url.query))) or {}
        except redis.RedisError as error:
            answer = {"error": repr(error)}
        self.send_response(200)
        self.end_headers()
        self.wfile.write("".join(f"{name}={value}\n" for name, value in answer.items()).encode())


counter = Counter()
threading.Thread(target=HTTPServer(("", 8080), Handler).serve_forever, daemon=True).start()
counter.run()
