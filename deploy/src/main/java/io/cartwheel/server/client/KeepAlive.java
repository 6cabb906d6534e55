package io.cartwheel.server.client;

import java.io.IOException;

/**
 * Keeps a server's idle {@code timeout} from closing a connection, by sending empty lines. Unlike
 * PING they get no reply, so they are safe while the connection's owner is in the middle of a
 * pipeline.
 */
final class KeepAlive {
  /** Half of the shortest timeout that Redis allows. */
  private static final long INTERVAL_MILLIS = 500;

  private final RedisConnection connection;
  private final Thread thread = new Thread(this::run, "keep-alive");

  KeepAlive(RedisConnection connection) {
    this.connection = connection;
  }

  void start() {
    thread.setDaemon(true);
    thread.start();
  }

  void stop() {
    thread.interrupt();
  }

  private void run() {
    try {
      Backoff.sleep(INTERVAL_MILLIS);
      requireEmptyLinesIgnored();
      while (true) {
        connection.sendEmptyLine();
        Backoff.sleep(INTERVAL_MILLIS);
      }
    } catch (IOException ended) {
      // The owner notices a broken connection at its next command.
    }
  }

  /** A proxy may take an empty line for a protocol error, so a spare connection tries it first. */
  private void requireEmptyLinesIgnored() throws IOException {
    try (RedisConnection spare = RedisConnection.open(connection.url())) {
      spare.sendEmptyLine();
      spare.call("PING");
    }
  }
}
