package io.cartwheel.resp.fake;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.RowChange;
import io.cartwheel.cluster.collection.StoredKey;
import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A key with its elements in maps. Each row is cold once, so that commands are broken off and run
 * again.
 */
final class InMemoryKey implements StoredKey {
  private final Key key;
  private final Map<EntryId, StoredRow> rows = new HashMap<>();
  private final Map<Long, Page> pages = new HashMap<>();
  private final Set<EntryId> warm = new HashSet<>();
  private final Set<EntryId> wanted = new HashSet<>();
  private final Map<Long, InMemoryKey> snapshots = new HashMap<>();
  private final Pages file =
      new Pages() {
        @Override
        public Page find(long number) {
          return pages.get(number);
        }

        @Override
        public Page edit(Page page) {
          // Snapshots share the old one.
          Page copy = page.copy();
          add(copy);
          return copy;
        }

        @Override
        public void add(Page page) {
          pages.put(page.number(), page);
        }

        @Override
        public void remove(long number) {
          pages.remove(number);
        }
      };
  private ElementIndex index = new ElementIndex(new CountedTree(file));
  private long lastSnapshot;

  InMemoryKey(Key key) {
    this.key = key;
  }

  void store(EntryId id, StoredRow after) {
    Row before = rows.getOrDefault(id, StoredRow.ABSENT).row();
    rows.put(id, after);
    warm.remove(id);
    if (id instanceof Key) {
      index.onHead(after.row().elements());
    } else {
      index.tryFollow(List.of(new RowChange(id.element(), before, after.row())));
    }
  }

  void learnFrom(InMemoryKey other) {
    other.rows.forEach(
        (id, row) -> store(id, rows.getOrDefault(id, StoredRow.ABSENT).merge(row.row())));
  }

  /** What was not at hand is now. */
  void fetch() {
    warm.addAll(wanted);
    wanted.clear();
    snapshots.values().forEach(InMemoryKey::fetch);
  }

  void learn(EntryId id, Row row) {
    store(id, rows.getOrDefault(id, StoredRow.ABSENT).merge(row));
  }

  @Override
  public Key key() {
    return key;
  }

  @Override
  public StoredRow find(EntryId id, Use use) {
    if (id instanceof Key || warm.contains(id)) {
      return rows.getOrDefault(id, StoredRow.ABSENT);
    }
    wanted.add(id);
    return null;
  }

  @Override
  public Page page(long number) {
    return pages.get(number);
  }

  @Override
  public ElementIndex index() {
    return index;
  }

  @Override
  public long snapshot(StoredRow head) {
    snapshots.put(++lastSnapshot, copy());
    return lastSnapshot;
  }

  InMemoryKey copy() {
    InMemoryKey copy = new InMemoryKey(key);
    copy.rows.putAll(rows);
    copy.pages.putAll(pages);
    copy.index = index.in(copy.file);
    return copy;
  }

  @Override
  public StoredKey snapshot(long name) {
    return snapshots.get(name);
  }

  @Override
  public void dropSnapshot(long name) {
    snapshots.remove(name);
  }

  int snapshots() {
    return snapshots.size();
  }

  @Override
  public int missing() {
    return wanted.size();
  }
}
