package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.VectorLimit;
import io.cartwheel.cluster.version.VersionVector;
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

  /** In a shared draft, the stamp before the present one. */
  private @Nullable Stamp previous;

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

  /**
   * See {@link Draft#resume}. Another request or instant gets the next dot: NOLOOP counts a key's
   * writers by their dots, and readers tell by its time whether a write came after their instant.
   */
  Runnable resume(ExecutionContext next) {
    ExecutionContext savedExecution = execution;
    Stamp savedStamp = stamp;
    Stamp savedPrevious = previous;
    boolean isSameWrite =
        next.request().equals(execution.request()) && next.nowMillis() == execution.nowMillis();
    if (stamp != null && !isSameWrite) {
      previous = stamp;
      stamp = null;
    }
    execution = next;
    return () -> {
      execution = savedExecution;
      stamp = savedStamp;
      previous = savedPrevious;
    };
  }

  /** The stored versions, with those that the draft has made before its present stamp. */
  VersionVector withEarlierStamps(VersionVector context) {
    return previous == null
        ? context
        : context.join(VersionVector.of(previous.dot(), previous.time()));
  }

  /** The context of the command that is writing. */
  ExecutionContext execution() {
    return execution;
  }

  /** The time of the latest stored write to the key or one of its elements. */
  long latestTime() {
    return Math.max(before.row().latestTime(), known.written().latestBeyond(Frontier.EMPTY));
  }

  Stamp stamp() {
    if (stamp == null) {
      ExecutionContext.Coordinator at = execution.coordinator();
      stamp =
          new Stamp(
              at.dots()
                  .next(previous == null ? ownMint() : previous.mint(), before.row().context()),
              at.clock().tickAfter(previous == null ? latestTime() : previous.time()),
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
    long time = execution.coordinator().completeness().timeOf(stored.key(), keyspace);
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
