package io.cartwheel.server.migration.live;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.SlotOwner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The connections to a server, or to the masters of a Redis Cluster, by the keys that each has. */
@NullMarked
final class Masters {
  private record Master(BitSet slots, Shard shard) {}

  private final List<Master> masters;

  private Masters(List<Master> masters) {
    this.masters = masters;
  }

  /**
   * @param resources closes the connections
   */
  static Masters open(ServerUrl url, Shard.Options options, Resources resources)
      throws IOException {
    List<Master> masters = new ArrayList<>();
    Shard named = resources.add(Shard.open(url, options));
    if (named.info().isRedisCluster()) {
      for (SlotOwner owner : named.info().slotOwners()) {
        masters.add(new Master(owner.slots(), resources.add(Shard.open(owner.url(), options))));
      }
    } else {
      masters.add(new Master(SlotOwner.ofAll(url).slots(), named));
    }
    return new Masters(masters);
  }

  List<Shard> all() {
    return masters.stream().map(Master::shard).toList();
  }

  Shard ownerOf(byte[] name) {
    int slot = Position.slotOf(name);
    return masters.stream().filter(one -> one.slots.get(slot)).findFirst().orElseThrow().shard;
  }
}
