package io.cartwheel.cluster.bus;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes one notice of those in which the owners of a key tell of the same change. It waits for the
 * last of them, or for a moment; to pass on the first and drop the others would be wrong: a client
 * could read again from owners that lack the change, and never hear of it. On the shard's loop
 * only.
 */
final class Changes {
  /** How long the other owners are waited for; who tells later is passed on again. */
  private static final int PATIENCE_MILLIS = 50;

  /** Beyond this much nothing waits. */
  private static final int MAX_BYTES = 1 << 20;

  private static final class Told {
    private int owners;
    private EventLoop.@Nullable Timer timer;
  }

  private final Shard shard;
  private final Consumer<ClusterEvent.Changed> onChanged;
  private final Map<ClusterEvent.Changed, Told> waiting = new LinkedHashMap<>();
  private long waitingBytes;

  Changes(Shard shard, Consumer<ClusterEvent.Changed> onChanged) {
    this.shard = shard;
    this.onChanged = onChanged;
  }

  void onTold(ClusterEvent.Changed change) {
    Told told = waiting.computeIfAbsent(change, any -> new Told());
    waitingBytes += told.owners == 0 ? change.sizeBytes() : 0;
    told.owners++;
    if (told.owners >= reachableOwners(change.entry()) || waitingBytes > MAX_BYTES) {
      passOn(change, told);
    } else if (told.timer == null) {
      told.timer = shard.loop().schedule(PATIENCE_MILLIS, () -> passOn(change, told));
    }
  }

  private long reachableOwners(EntryId entry) {
    Ring ring = shard.ring();
    return ring.table() == null
        ? 0
        : ring.ownersOf(entry).committed().stream().filter(ring::isReachable).count();
  }

  private void passOn(ClusterEvent.Changed change, Told told) {
    if (told.timer != null) {
      told.timer.cancel();
    }
    waiting.remove(change);
    waitingBytes -= change.sizeBytes();
    onChanged.accept(change);
  }
}
