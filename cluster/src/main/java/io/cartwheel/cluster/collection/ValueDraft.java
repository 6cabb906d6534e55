package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.version.Derivations;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StringCounters;
import io.cartwheel.cluster.version.VersionVector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of a {@link Draft} that holds a value without elements: a string or a document. */
final class ValueDraft {
  private final KeyWriter writer;
  private final ExecutionContext execution;
  private List<Sibling> siblings;

  /** The longest value that this request has set. */
  private int longestBytes;

  ValueDraft(List<Sibling> siblings, KeyWriter writer, ExecutionContext execution) {
    this.siblings = siblings;
    this.writer = writer;
    this.execution = execution;
  }

  /** The live values; at most one after a change. */
  List<Sibling> siblings() {
    return siblings;
  }

  byte type() {
    return siblings.isEmpty() ? Draft.NONE : siblings.get(0).type();
  }

  void clear() {
    siblings = List.of();
  }

  void set(byte[] value, byte type, long expiryMillis) {
    // Only the last value is stored: a script may set many bits of a long bitmap.
    execution.onChanged(Math.max(0, value.length - longestBytes));
    longestBytes = Math.max(longestBytes, value.length);
    Sibling sibling = writer.stamp().head(type, value, execution.storedExpiry(expiryMillis));
    siblings = sibling.isLive(execution.nowMillis()) ? List.of(sibling) : List.of();
  }

  /**
   * Marks the value just set as {@code shown} plus an amount, so that concurrent amounts add up.
   */
  void markAsIncrement(@Nullable Sibling shown, VersionVector context) {
    if (!siblings.isEmpty()) {
      Sibling fresh = StringCounters.counted(siblings.get(0), shown, context);
      ExecutionContext.Coordinator at = execution.coordinator();
      if (at.isLinked()) {
        fresh = fresh.derived(Derivations.of(fresh, shown, context, at.sharedVersion()));
      }
      siblings = List.of(fresh);
    }
  }
}
