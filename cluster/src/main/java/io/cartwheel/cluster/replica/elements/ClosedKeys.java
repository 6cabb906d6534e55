package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.StoredRow;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The packed keys that a shard serves without opening them: those that this turn has changed, and a
 * few recent ones. A write's merge follows its digest read, and finds the pack decoded; a hot key
 * keeps its {@link ChangeRun}. No key is both here and open. On the shard's loop only.
 */
final class ClosedKeys {
  /** Few enough that they die young, which costs the garbage collector nothing. */
  private static final int MAX_RECENT = 128;

  private final ElementPorts ports;
  private final long maxBytes;
  private final LongConsumer onResized;
  private Map<Key, ClosedKey> changed = new LinkedHashMap<>();

  /** The unchanged ones, least recently used first. */
  private final Map<Key, ClosedKey> recent = new LinkedHashMap<>(16, 0.75f, true);

  private long recentBytes;

  /**
   * @param maxBytes for the unchanged keys; the latest one is kept in any case
   * @param onResized told by how many bytes these have grown
   */
  ClosedKeys(ElementPorts ports, long maxBytes, LongConsumer onResized) {
    this.ports = ports;
    this.maxBytes = maxBytes;
    this.onResized = onResized;
  }

  @Nullable ClosedKey find(Key key) {
    ClosedKey found = findChanged(key);
    return found != null ? found : recent.get(key);
  }

  @Nullable ClosedKey findChanged(Key key) {
    return changed.isEmpty() ? null : changed.get(key);
  }

  /** Adds a packed key that has no staged rows. */
  void add(ClosedKey key) {
    resize(key.sizeBytes());
    for (Iterator<ClosedKey> oldest = recent.values().iterator();
        oldest.hasNext() && (recent.size() >= MAX_RECENT || recentBytes > maxBytes); ) {
      resize(-oldest.next().sizeBytes());
      oldest.remove();
    }
    recent.put(key.layout.key(), key);
  }

  /** Returns null if the key is not here. */
  @Nullable ClosedKey remove(Key key) {
    ClosedKey removed = recent.remove(key);
    if (removed == null) {
      return changed.remove(key);
    }
    resize(-removed.sizeBytes());
    return removed;
  }

  private void resize(long bytes) {
    recentBytes += bytes;
    onResized.accept(bytes);
  }

  /** Takes a row of a key that is here, for the next commit. */
  void stage(ClosedKey key, EntryId id, StoredRow after) {
    if (!key.layout.hasStagedRows()) {
      remove(key.layout.key());
      changed.put(key.layout.key(), key);
      ports.rows().onIndexChanged();
    }
    key.stage(id, after);
  }

  boolean hasChanged() {
    return !changed.isEmpty();
  }

  /**
   * Prepares the changed keys for the commit.
   *
   * @param opener opens, and so removes, a key whose rows cannot be stored as a pack
   */
  void prepareCommit(Consumer<Key> opener) {
    if (changed.isEmpty()) {
      return;
    }
    for (ClosedKey key : List.copyOf(changed.values())) {
      if (!key.sift() || !key.layout.canWriteWithoutIndex()) {
        opener.accept(key.layout.key());
      }
    }
  }

  /** Adds the changed packs to the commit; called again if the engine does not take it. */
  void write() {
    changed.values().forEach(key -> key.layout.writePack());
  }

  /** Returns the keys that the commit has stored. */
  Iterable<ClosedKey> onCommitted() {
    if (changed.isEmpty()) {
      return List.of();
    }
    Iterable<ClosedKey> committed = changed.values();
    changed = new LinkedHashMap<>();
    for (ClosedKey key : committed) {
      key.layout.onCommitted();
      add(key);
    }
    return committed;
  }
}
