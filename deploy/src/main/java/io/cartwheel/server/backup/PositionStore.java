package io.cartwheel.server.backup;

import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The positions in a target, as one run sees them. The first part has the ring key of an undivided
 * restore, so whichever restore takes that over stops all parts.
 *
 * @param run the ID of the invocation
 */
record PositionStore(RedisConnection target, RingPart part, String run) {
  /** Another command has begun or resumed a restore into the same target. */
  static final class TakenOverException extends IOException {
    TakenOverException() {
      this("");
    }

    TakenOverException(String detail) {
      super("stopped, because another restore has taken over the target" + detail);
    }
  }

  /** That of a part, or for number 1 also of an undivided restore; null if there is none. */
  @Nullable RestorePosition load(int number) throws IOException {
    return number == 1 ? read("RESTORER", "PROGRESS") : read("RESTORER", "PART", number);
  }

  private @Nullable RestorePosition read(Object... command) throws IOException {
    return RestorePosition.parse(Replies.text(Retries.call(target, command)));
  }

  /** This run's, unless another run has taken over, and so may have deleted this one's keys. */
  RestorePosition loadOwn() throws IOException {
    RestorePosition own = load(part.number());
    if (own == null || !own.run().id().equals(run)) {
      throw new TakenOverException();
    }
    // A finished part writes no more, and the first part's position goes when all are finished.
    if (!part.isFirst() && own.chunk() != RestorePosition.FINISHED) {
      RestorePosition first = load(1);
      if (first == null || !first.run().sharesSessionWith(own.run())) {
        throw new TakenOverException();
      }
    }
    return own;
  }

  /**
   * Advances this run's position. If that overwrites a takeover of the same moment, the other run
   * stops at its next check instead.
   */
  void store(RestorePosition position) throws IOException {
    loadOwn();
    takeOver(position);
  }

  /** Stores this run's position in place of any other. */
  void takeOver(RestorePosition position) throws IOException {
    write(position.text());
  }

  void clear() throws IOException {
    write("");
  }

  private void write(String text) throws IOException {
    if (part.isFirst()) {
      Retries.call(target, "RESTORER", "PROGRESS", text);
    } else {
      Retries.call(target, "RESTORER", "PART", part.number(), text);
    }
  }

  /** The sum of all parts of the latest divided restore that was completed; null for none. */
  @Nullable RestorePosition loadReceipt() throws IOException {
    return read("RESTORER", "PART", 1);
  }

  void storeReceipt(RestorePosition sum) throws IOException {
    Retries.call(target, "RESTORER", "PART", 1, sum.text());
  }
}
