package io.cartwheel.resp.command;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What this node is to the clients of its Sentinel. Safe for use by all threads. */
@NullMarked
public final class SentinelRole {
  /** Where clients reach the master. */
  public record Master(String host, int port) {}

  private volatile Supplier<@Nullable Master> sentinel = () -> null;

  /** Called when the Sentinel port opens, with the source of {@link #otherMaster}. */
  public void follow(Supplier<@Nullable Master> ownSentinel) {
    sentinel = ownSentinel;
  }

  /** Null if this node has no Sentinel port, or its Sentinel names no other node. */
  public @Nullable Master otherMaster() {
    return sentinel.get();
  }
}
