package io.cartwheel.resp.protocol;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Arrays for what clients have just sent, which the {@link RespDecoder}s of one thread lend each
 * other: nearly always all of it is parsed in the same turn, so that a client that says nothing
 * needs none. For one thread.
 */
public final class ReadBuffers {
  /** Enough for a few dozen commands with small values. */
  static final int BYTES = 8 * 1024;

  /** More are not made: with thousands of clients, each would keep one while it waits its turn. */
  private static final int MOST = 64;

  private final ArrayDeque<byte[]> free = new ArrayDeque<>();
  private int lent;

  /** An array for this many bytes: one of {@link #BYTES} if that is enough, and one is left. */
  byte[] take(int bytes) {
    if (bytes > BYTES || (bytes < BYTES && lent >= MOST)) {
      return new byte[bytes];
    }
    lent++;
    byte @Nullable [] kept = free.poll();
    return kept == null ? new byte[BYTES] : kept;
  }

  /** Any array that {@link #take} has returned. */
  void giveBack(byte[] buffer) {
    if (buffer.length == BYTES && --lent < MOST) {
      free.push(buffer);
    }
  }
}
