package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * How far the {@link Scrub} is. Times are in cluster time, since they outlast the process.
 *
 * @param begunMillis when the last round ended, or else when the first one began
 * @param step the next one of this round
 * @param isHurried whether an operator has asked for this round
 * @param findings of this round
 * @param lastFindings of the last complete round
 */
record ScrubCursor(
    long begunMillis, int step, boolean isHurried, long findings, long lastFindings) {
  private static final int FORMAT = 1;

  /** The first round, until {@link #noLaterThan} dates it. */
  static final ScrubCursor UNDATED = new ScrubCursor(Long.MAX_VALUE, 0, false, 0, 0);

  ScrubCursor afterStep(int found) {
    return new ScrubCursor(begunMillis, step + 1, isHurried, findings + found, lastFindings);
  }

  ScrubCursor afterRound(long nowMillis) {
    return new ScrubCursor(nowMillis, 0, false, 0, findings);
  }

  /** From the beginning again, and without waiting between the steps. */
  ScrubCursor hurried() {
    return new ScrubCursor(begunMillis, 0, true, 0, findings + lastFindings);
  }

  /** A clock that was ahead must not put the scrub off. */
  ScrubCursor noLaterThan(long nowMillis) {
    return new ScrubCursor(
        Math.min(begunMillis, nowMillis), step, isHurried, findings, lastFindings);
  }

  byte[] bytes() {
    return new ByteWriter()
        .writeByte(FORMAT)
        .writeLong(begunMillis)
        .writeVarint(step)
        .writeBoolean(isHurried)
        .writeVarint(findings)
        .writeVarint(lastFindings)
        .toByteArray();
  }

  /** Null for none, and for one of a later format. */
  static @Nullable ScrubCursor of(byte @Nullable [] stored) {
    if (stored == null || stored.length == 0 || stored[0] != FORMAT) {
      return null;
    }
    ByteReader in = new ByteReader(stored, 1, stored.length - 1);
    return new ScrubCursor(
        in.readLong(),
        in.readVarint(Integer.MAX_VALUE),
        in.readBoolean(),
        in.readVarint(),
        in.readVarint());
  }
}
