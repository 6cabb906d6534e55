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

  @FunctionalInterface
  interface Action {
    void run() throws IOException;
  }

  private final Action trial;
  private final Action sendEmptyLine;
  private final Thread thread = new Thread(this::run, "keep-alive");

  /**
   * @param trial runs first, and throws if the server does not ignore empty lines
   */
  KeepAlive(Action trial, Action sendEmptyLine) {
    this.trial = trial;
    this.sendEmptyLine = sendEmptyLine;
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
      Thread.sleep(INTERVAL_MILLIS);
      trial.run();
      while (true) {
        sendEmptyLine.run();
        Thread.sleep(INTERVAL_MILLIS);
      }
    } catch (IOException | InterruptedException ended) {
      // The owner notices a broken connection at its next command.
    }
  }
}
