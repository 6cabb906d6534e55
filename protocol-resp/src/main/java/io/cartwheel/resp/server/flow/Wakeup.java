package io.cartwheel.resp.server.flow;

import org.jspecify.annotations.NullMarked;

/** The event for which a session waits when its turn ends. Each gives the session another turn. */
@NullMarked
public enum Wakeup {
  /** The client sends more bytes. */
  INPUT,
  /** A command that has begun is answered, or the client takes some of its replies. */
  REPLY,
  /** The {@link ClientBudget} grants the memory that the session has queued for. */
  MEMORY,
  /** The loop's concurrency limit admits another command. */
  ADMISSION,
  /** One of the loop's long commands ends. */
  LONG_ADMISSION,
  /** The scheduler's next tick: the session polls for a condition that sends no event. */
  TICK,
  /** The connection closes, and no further command begins. */
  CLOSE;

  /** Whether the session has a place in a queue of the {@link SessionScheduler}. */
  public boolean isQueued() {
    return this == ADMISSION || this == LONG_ADMISSION;
  }
}
