package io.cartwheel.resp.command.collection;

import org.jspecify.annotations.NullMarked;

/**
 * A sliding window over the requests of one blocking command, so that a command on thousands of
 * keys does not fill its node's queues. On the connection's loop.
 */
@NullMarked
final class RequestWindow {
  /** How many requests are under way at most. */
  static final int SIZE = 64;

  /** The requests that have yet to be sent. */
  @FunctionalInterface
  interface Source {
    /**
     * Returns false if there is none.
     *
     * @param onEnded to be run on the loop when the request has ended, which may be at once
     */
    boolean sendNext(Runnable onEnded);
  }

  private final Source source;
  private int underWay;
  private boolean isFilling;

  /** How many requests must end before {@link #onWindowEnded} runs; 0 if nobody waits. */
  private int awaited;

  private Runnable onWindowEnded = () -> {};

  RequestWindow(Source source) {
    this.source = source;
  }

  /** Sends requests until the window is full, and goes on as they end. */
  void fill() {
    // Requests that end at once would otherwise recurse once for each key.
    if (isFilling) {
      return;
    }
    isFilling = true;
    while (underWay < SIZE && source.sendNext(this::onEnded)) {
      underWay++;
    }
    isFilling = false;
  }

  /**
   * Runs a task once as many requests have ended as are under way.
   *
   * @return false if none is under way; the task is then not run
   */
  boolean afterOneWindow(Runnable then) {
    awaited = underWay;
    onWindowEnded = then;
    return awaited > 0;
  }

  private void onEnded() {
    underWay--;
    fill();
    if (awaited > 0 && --awaited == 0) {
      onWindowEnded.run();
    }
  }
}
