package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.KeyDigest;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackBase;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.OptimisticReads;
import io.cartwheel.cluster.shard.SmallKeys;
import io.cartwheel.cluster.version.StoredRow;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** Serves optimistic reads from the row cache. */
record CachedKeys(ElementPorts ports, KeyStates states, ResidentKeys keys, SmallKeys small)
    implements OptimisticReads {
  @Override
  public @Nullable PackBase peek(Key key) {
    PackBase base = ports.rows().lookup().tryLocalReadWhole(key);
    if (base == null || !base.pack().isSifted() || PeerDigests.needsHigherFloor(base.pack())) {
      return null;
    }
    Pack pack = base.pack();
    StoredRow head = withUsableMint(key, pack.head());
    return head == pack.head()
        ? base
        : new PackBase(new Pack(head, pack.entries()), base.fingerprint());
  }

  @Override
  public Pack.Limits packing() {
    return ports.packing();
  }

  private StoredRow withUsableMint(Key key, StoredRow head) {
    StoredRow.Mint mint = head.mint();
    long lastTime = mint == null ? 0 : head.row().elements().written().timeOf(mint.actor());
    return lastTime == 0 || lastTime > keys.departureTime(key)
        ? head
        : new StoredRow(head.row(), null);
  }

  @Override
  public void readDigest(Key key, ObjLongConsumer<StoredRow> reader, Runnable onOverloaded) {
    StoredRow plain = ports.rows().lookup().latestVersions(key);
    if (plain != null
        && plain.row().elements().isEmpty()
        && !ports.indexes().mayHave(key)
        && !keys.isOpen(key)) {
      tell(key, plain, 0, reader);
    } else {
      states.read(key, (head, state) -> tell(key, head, state.digest(), reader), onOverloaded);
    }
  }

  private void tell(Key key, StoredRow head, long elements, ObjLongConsumer<StoredRow> reader) {
    ports
        .rows()
        .whenCommitted(
            key,
            () -> reader.accept(withUsableMint(key, head), KeyDigest.of(head.row(), elements)));
  }
}
