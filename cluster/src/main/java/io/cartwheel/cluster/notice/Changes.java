package io.cartwheel.cluster.notice;

import io.cartwheel.cluster.shard.Ring;
import org.jspecify.annotations.Nullable;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.message.Notice;
import java.util.Map;
import java.util.LinkedHashMap;
import io.cartwheel.cluster.environment.EventLoop;
import java.util.function.Consumer;
import java.util.Timer;
import io.cartwheel.cluster.shard.Shard;
/**
 * Makes one notice of those in which the owners of a key tell of the same change. It waits for the last of them, or for a moment; to pass
 * on the first and drop the others would be wrong: a client could read again from owners that lack the change, and never hear of it. On the shard's loop only.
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
  private final Consumer<Notice.Changed> onChanged;
  private final Map<Notice.Changed, Told> waiting = new LinkedHashMap<>();
  private long waitingBytes;

  Changes(Shard shard, Consumer<Notice.Changed> onChanged) {
    this.shard = shard;
    this.onChanged = onChanged;
  }

  void onTold(Notice.Changed change) {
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
    return ring.table() == null ? 0 : ring.ownersOf(entry).committed().stream().filter(ring::isReachable).count();
  }

  private void passOn(Notice.Changed change, Told told) {
    if (told.timer != null) {
      told.timer.cancel();
    }
    waiting.remove(change);
    waitingBytes -= change.sizeBytes();
    onChanged.accept(change);
  }
}
