package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.message.CacheMessage.KeysRead;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tells all owners which keys this node's clients have read. A read reaches only R of them, and the
 * others would take the key for unused.
 */
final class ReadReports {
  /** Per tick. Further reads are not reported; a hot key will be read again. */
  private static final int MAX_POSITIONS = 16_384;

  private final Shard home;
  private final int partitions;
  private long[] positions = {};
  private int count;

  ReadReports(Shard home, int partitions) {
    this.home = home;
    this.partitions = partitions;
  }

  /** From any thread. */
  void onRead(long position) {
    if (!home.ring().reachable().isEmpty()) {
      add(position);
    }
  }

  private synchronized void add(long position) {
    if (count < MAX_POSITIONS) {
      positions = count < positions.length ? positions : Arrays.copyOf(positions, 2 * count + 1);
      positions[count++] = position;
    }
  }

  private synchronized long[] takeAll() {
    long[] taken = Arrays.copyOf(positions, count);
    count = 0;
    return taken;
  }

  /** On the home shard's loop. Leaves out the keys that have been written since. */
  void send(ReferenceBits references) {
    Map<NodeName, List<Long>> byOwner = new TreeMap<>();
    for (long position : Arrays.stream(takeAll()).filter(references::isSet).distinct().toArray()) {
      for (NodeName owner :
          home.ring().owners(Position.partition(position, partitions)).keepers()) {
        byOwner.computeIfAbsent(owner, any -> new ArrayList<>()).add(position);
      }
    }
    byOwner.keySet().retainAll(home.ring().reachable());
    byOwner.forEach((owner, read) -> home.send(owner, new KeysRead(read)));
  }
}
