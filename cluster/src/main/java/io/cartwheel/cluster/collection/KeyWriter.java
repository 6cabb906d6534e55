package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.VectorLimit;
import org.jspecify.annotations.Nullable;

/** The author of one write to a key: its stamp, and the earlier writes that its floor may pass. */
final class KeyWriter {
  /** So many writers of elements are told apart; more while they are younger than a day. */
  private static final int ACTORS = 10;

  private static final long YOUNG_MILLIS = 86_400_000;

  private final StoredKey stored;
  private final StoredRow before;
  private final ElementContext known;
  private ExecutionContext execution;
  private @Nullable Stamp stamp;

  /**
   * @param before the key's own row
   * @param known what that row and the index know of the elements
   */
  KeyWriter(StoredKey stored, StoredRow before, ElementContext known, ExecutionContext execution) {
    this.stored = stored;
    this.before = before;
    this.known = known;
    this.execution = execution;
  }

  /** See {@link Draft#resume}. */
  Runnable resume(ExecutionContext next, RequestId jointRequest) {
    ExecutionContext savedExecution = execution;
    Stamp savedStamp = stamp;
    execution = next;
    if (stamp != null && !stamp.request().equals(next.request())) {
      stamp = new Stamp(stamp.mint(), stamp.time(), jointRequest);
    }
    return () -> {
      execution = savedExecution;
      stamp = savedStamp;
    };
  }

  /** The context of the command that is writing. */
  ExecutionContext execution() {
    return execution;
  }

  Stamp stamp() {
    if (stamp == null) {
      long latestTime =
          Math.max(before.row().latestTime(), known.written().latestBeyond(Frontier.EMPTY));
      ExecutionContext.Coordinator at = execution.coordinator();
      stamp =
          new Stamp(
              at.dots().next(ownMint(), before.row().context()),
              at.clock().tickAfter(latestTime),
              execution.request());
    }
    return stamp;
  }

  /** The actor that this write continues, all of whose writes are here; null for none. */
  private StoredRow.@Nullable Mint ownMint() {
    StoredRow.Mint held = before.mint();
    if (held == null || !execution.coordinator().dots().continues(held, before.row().context())) {
      return null;
    }
    long lastTime = known.written().timeOf(held.actor());
    boolean goesOn = lastTime == 0 || stored.hasKeptSince(lastTime);
    return goesOn ? held : null;
  }

  /** The writes whose elements have all arrived here, unless they were overwritten. */
  Frontier completeWrites(Keyspace keyspace) {
    long time = execution.coordinator().completeness().timeIn(keyspace);
    Frontier ofSnapshot = stored.completeWrites();
    if (ofSnapshot != null) {
      // A write that is complete by now, and has brought nothing since, was complete then.
      return ofSnapshot.join(known.written().upTo(Math.min(time, stored.oldestLateArrival() - 1)));
    }
    Frontier complete = known.written().upTo(time);
    StoredRow.Mint own = ownMint();
    return own == null
        ? complete
        : complete.join(Frontier.of(own.actor(), known.written().timeOf(own.actor())));
  }

  /** Another site may have renewed a field that had expired here: its source is not spent. */
  Frontier spent() {
    Frontier spent = stored.spent();
    return execution.coordinator().isLinked() && !spent.isEmpty()
        ? spent.upTo(stored.index().tree().oldestTime() - 1)
        : spent;
  }

  /** Adds this write to those that have changed elements. */
  ElementContext withOwnWrite(ElementContext next) {
    long time = stamp().time();
    Frontier written =
        next.written()
            .join(Frontier.of(stamp().mint().actor(), time))
            .shortened(ACTORS, time - HybridClock.ofMillis(YOUNG_MILLIS))
            .shortened(ACTORS * VectorLimit.HARD_FACTOR, time);
    return new ElementContext(written, next.floor());
  }
}
