package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.KeyDigest;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.message.ElementState;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ErasedValues;
import io.cartwheel.cluster.version.StoredRow;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a key's head and the digest of its elements, both of one moment. On the shard's loop only.
 */
final class KeyStates {
  private final ElementPorts ports;
  private final ResidentKeys keys;

  KeyStates(ElementPorts ports, ResidentKeys keys) {
    this.ports = ports;
    this.keys = keys;
  }

  /** Calls one of the two, at once if the key is in memory. The head may lack its values. */
  void read(Key key, BiConsumer<StoredRow, ElementState> reader, Runnable onOverloaded) {
    Pack pack = findSifted(key);
    StoredRow head = pack == null ? null : headOf(key, pack);
    if (pack != null && head != null) {
      reader.accept(head, ChangeRun.stateOf(pack));
    } else {
      readOpen(key, reader, onOverloaded);
    }
  }

  private @Nullable Pack findSifted(Key key) {
    Pack pack = keys.findPack(key);
    return pack != null && pack.isSifted() ? pack : null;
  }

  /** Both as one {@link KeyDigest}; empty if the key is not in memory. */
  OptionalLong digestIfResident(Key key) {
    Pack pack = findSifted(key);
    if (pack != null) {
      return digestOf(headOf(key, pack), pack.digest());
    }
    OpenKey open = keys.open(key).open;
    return open.catchUp()
        ? digestOf(ports.rows().lookup().latestVersions(key), open.index().digest())
        : OptionalLong.empty();
  }

  private OptionalLong digestOf(@Nullable StoredRow head, long elements) {
    return head == null || ErasedValues.areIn(head.row(), ports.shard().hybrid().expiry())
        ? OptionalLong.empty()
        : OptionalLong.of(KeyDigest.of(head.row(), elements));
  }

  /** Null if the head is not in memory, or if earlier merges are queued for it. */
  private @Nullable StoredRow headOf(Key key, Pack pack) {
    StoredRow packed = ports.rows().lookup().isAwaited(key) ? null : pack.find(key);
    return packed != null ? packed : ports.rows().lookup().latestVersions(key);
  }

  private void readOpen(
      Key key, BiConsumer<StoredRow, ElementState> reader, Runnable onOverloaded) {
    PinnedKey held = keys.open(key);
    held.open.hold();
    // First, so that the head of a pack is not read by itself.
    held.open.load();
    Consumer<StoredRow> onHead =
        head -> {
          if (held.open.catchUp()) {
            reader.accept(head, held.peers.state(held.open.index()));
            held.release();
          } else {
            held.open.whenResident(() -> {
              readOpen(key, reader, onOverloaded);
              held.release();
            });
          }
        };
    if (!ports.rows().tryReadVersions(key, onHead)) {
      held.release();
      onOverloaded.run();
    }
  }
}
