package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.KeyDigest;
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
    ClosedKey closed = keys.closedOrOpen(key);
    if (closed != null) {
      StoredRow head = headOf(closed.layout);
      ElementState state = closed.state();
      if (head != null && state != null) {
        reader.accept(head, state);
        return;
      }
    }
    readOpen(key, reader, onOverloaded);
  }

  /** Both as one {@link KeyDigest}; empty if the key is not in memory. */
  OptionalLong digestIfResident(Key key) {
    ClosedKey closed = keys.closedOrOpen(key);
    if (closed != null) {
      ElementState state = closed.state();
      return state == null ? OptionalLong.empty() : digestOf(closed.layout, state.digest());
    }
    OpenKey open = keys.open(key).open;
    return open.catchUp() ? digestOf(open.layout, open.index().digest()) : OptionalLong.empty();
  }

  private OptionalLong digestOf(KeyLayout layout, long elements) {
    StoredRow head = headOf(layout);
    return head == null || ErasedValues.areIn(head.row(), ports.shard().hybrid().expiry())
        ? OptionalLong.empty()
        : OptionalLong.of(KeyDigest.of(head.row(), elements));
  }

  /** Null if the head is not in memory, or if earlier merges are queued for it. */
  private @Nullable StoredRow headOf(KeyLayout layout) {
    Key key = layout.key();
    StoredRow packed = ports.rows().lookup().isAwaited(key) ? null : layout.find(key);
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
            held.open.whenResident(
                () -> {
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
