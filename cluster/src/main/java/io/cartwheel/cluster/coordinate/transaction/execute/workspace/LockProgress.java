package io.cartwheel.cluster.coordinate.transaction.execute.workspace;

import io.cartwheel.cluster.ring.NodeName;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What an attempt has asked and heard of the lock of one key. For one thread at a time. */
@NullMarked
public final class LockProgress {
  private boolean mayBeLocked;
  private boolean isLeftBehind;
  private @Nullable NodeName awaitedAt;
  private long awaitedSinceMicros = Long.MAX_VALUE;

  public void onAsked() {
    mayBeLocked = true;
  }

  public boolean mayBeLocked() {
    return mayBeLocked;
  }

  /** An owner has not confirmed its lock, so no member of its shared batch may use the key. */
  public void leaveBehind() {
    isLeftBehind = true;
  }

  public boolean isLeftBehind() {
    return isLeftBehind;
  }

  /** An owner's reply has named blocked clients. The key's coordinator has precedence. */
  public void onAwaitedAt(NodeName owner, NodeName coordinator, long sinceMicros) {
    awaitedSinceMicros = Math.min(awaitedSinceMicros, sinceMicros);
    awaitedAt = awaitedAt == null || owner.equals(coordinator) ? owner : awaitedAt;
  }

  /** When the key's oldest blocked client arrived; the greatest time if it has none. */
  long awaitedSinceMicros() {
    return awaitedSinceMicros;
  }

  /** The owner at which clients are blocked on the key; null unless a lock's reply has said so. */
  public @Nullable NodeName awaitedAt() {
    return awaitedAt;
  }
}
