package io.cartwheel.resp.server.dispatch;

import org.jspecify.annotations.NullMarked;

/** Predicts the length of a session's next reply with values. On the session's loop. */
@NullMarked
final class ValueEstimate {
  /** A new client's values are assumed to be this large, until some have been read. */
  private static final int UNKNOWN_BYTES = 64 * 1024;

  /** One large reply is forgotten after a few dozen small ones. */
  private static final int FORGET_SHARE = 8;

  private boolean hasSamples;
  private long recentBytes = UNKNOWN_BYTES;

  /**
   * A read whose reply is too long runs again later, but a write cannot. So writes with values have
   * a slow start of their own: each of their replies halves this.
   */
  private long slowStartBytes = UNKNOWN_BYTES;

  void onReply(PendingCall call, long bytes) {
    recentBytes = hasSamples ? Math.max(bytes, recentBytes - recentBytes / FORGET_SHARE) : bytes;
    hasSamples = true;
    if (!call.isRead()) {
      slowStartBytes /= 2;
    }
  }

  /** About how large the larger of the latest replies were. */
  long recentBytes() {
    return recentBytes;
  }

  /** The same, or this if the session has had no such reply. */
  long recentBytesOr(long otherBytes) {
    return hasSamples ? recentBytes : otherBytes;
  }

  /** What the call counts as among those that run ahead of the client. */
  long cautiousBytes(PendingCall call) {
    return call.isRead() ? recentBytes : Math.max(recentBytes, slowStartBytes);
  }
}
