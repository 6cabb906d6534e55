package io.cartwheel.storage;

import java.time.Instant;

/**
 * A store has gone back to an earlier state, as a database does that fails over to a lagging
 * standby. It lacks the writes since then, and can have only a part of the batches just before.
 *
 * @param stateMillis when the store last changed before that state, since 1970; 0 if unknown
 * @param acknowledge to be run once the caller has durably recorded the rollback; until then every
 *     opening reports it, and discards the write log
 */
public record Rollback(long stateMillis, Runnable acknowledge) {
  /** The state to which the store has gone back, for messages. */
  public String describeState() {
    return stateMillis == 0 ? "an earlier state" : Instant.ofEpochMilli(stateMillis).toString();
  }
}
