package io.cartwheel.cluster.bus.tracking;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.request.ClusterBus.Change;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes one notice of those in which the owners of a slot tell of the same write, with all its
 * keys. It waits for the last owner, or for a moment. To pass on the first notice and drop the
 * others would be wrong: a client could read again from owners that lack the change, and never hear
 * of it. On the shard's loop only.
 */
public final class Changes {
  /** How long the other owners are waited for; who tells later is passed on again. */
  private static final int PATIENCE_MILLIS = 50;

  /** Beyond this much nothing waits. */
  private static final int MAX_BYTES = 1 << 20;

  /** A change whose request is unknown stands alone. */
  private record WriteId(
      @Nullable RequestId request, int slot, ClusterEvent.@Nullable Changed alone) {
    static WriteId of(ClusterEvent.Changed change) {
      int slot = Position.slot(change.entry().position());
      return new WriteId(change.writer(), slot, change.writer() == null ? change : null);
    }
  }

  private static final class Write {
    private final WriteId id;

    /** By change, how many owners have yet to tell of it. */
    private final Map<ClusterEvent.Changed, Long> missingOwners = new LinkedHashMap<>(2);

    private EventLoop.@Nullable Timer timer;

    Write(WriteId id) {
      this.id = id;
    }
  }

  private final Shard shard;
  private final Consumer<List<Change>> onChanged;
  private final Map<WriteId, Write> waiting = new LinkedHashMap<>();

  /** The writes of which the current batch of notices has told. */
  private final Set<Write> told = new LinkedHashSet<>();

  private long waitingBytes;

  public Changes(Shard shard, Consumer<List<Change>> onChanged) {
    this.shard = shard;
    this.onChanged = onChanged;
  }

  public void onTold(ClusterEvent.Changed change) {
    Write write = waiting.computeIfAbsent(WriteId.of(change), Write::new);
    Long missing = write.missingOwners.get(change);
    if (missing == null) {
      missing = reachableOwners(change.entry());
      waitingBytes += change.sizeBytes();
    }
    write.missingOwners.put(change, missing - 1);
    told.add(write);
  }

  /** No write is passed on within a batch, whose next notice may name another of its keys. */
  public void onBatchEnded() {
    for (Write write : told) {
      if (waitingBytes > MAX_BYTES
          || write.missingOwners.values().stream().allMatch(missing -> missing <= 0)) {
        passOn(write);
      } else if (write.timer == null) {
        write.timer = shard.loop().schedule(PATIENCE_MILLIS, () -> passOn(write));
      }
    }
    told.clear();
  }

  private long reachableOwners(EntryId entry) {
    Ring ring = shard.ring();
    return ring.table() == null
        ? 0
        : ring.ownersOf(entry).committed().stream().filter(ring.health()::isReachable).count();
  }

  private void passOn(Write write) {
    if (write.timer != null) {
      write.timer.cancel();
    }
    waiting.remove(write.id);
    List<Change> changes = new ArrayList<>(write.missingOwners.size());
    for (ClusterEvent.Changed change : write.missingOwners.keySet()) {
      waitingBytes -= change.sizeBytes();
      changes.add(new Change(change.entry(), change.writer()));
    }
    onChanged.accept(changes);
  }
}
