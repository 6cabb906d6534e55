package io.cartwheel.cluster.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One key at one replica, all in memory. Beside each row it keeps which writes the row stands for,
 * as plain sets that know nothing of dots and floors.
 */
final class ModelReplica implements StoredKey {
  static final Key KEY = new Key(new byte[] {'k'});

  /**
   * A row as it travels. Each set has a bit for each write.
   *
   * @param written those that have written it
   * @param ended those whose elements these have certainly removed
   * @param replaced of a head: those whose heads they have overwritten
   * @param heard all that their replicas had heard of
   */
  record Tagged(EntryId id, StoredRow stored, long written, long ended, long replaced, long heard) {
    static Tagged absent(EntryId id) {
      return new Tagged(id, StoredRow.ABSENT, 0, 0, 0, 0);
    }

    Tagged with(StoredRow row, Tagged news) {
      return row.isAbsent()
          ? absent(id)
          : new Tagged(
              id,
              row,
              written | news.written,
              ended | news.ended,
              replaced | news.replaced,
              heard | news.heard);
    }
  }

  private final Map<EntryId, Tagged> rows = new LinkedHashMap<>();
  private final Pages pages = Pages.over(number -> null);
  private ElementIndex index = new ElementIndex(new CountedTree(pages));
  private long heard;

  Tagged row(EntryId id) {
    return rows.getOrDefault(id, Tagged.absent(id));
  }

  /** An element's row, unless all of it is below the floor: the head then stands for it. */
  Tagged standing(EntryId id) {
    return ElementSieve.sift(find(id, Use.READ).row(), index.context()).isEmpty()
        ? Tagged.absent(id)
        : row(id);
  }

  List<Tagged> rows() {
    return List.copyOf(rows.values());
  }

  long heard() {
    return heard;
  }

  /** Returns whether the row brings anything new. */
  boolean merge(Tagged theirs) {
    StoredRow own = find(theirs.id, Use.READ);
    store(own.merge(theirs.stored.row()), theirs);
    return !own.equals(find(theirs.id, Use.READ));
  }

  /** As a node does: doubtful items are sifted, and other rows below the floor stay. */
  void store(StoredRow after, Tagged news) {
    heard |= news.heard;
    Tagged before = row(news.id);
    if (news.id instanceof ElementId) {
      Row sifted = ElementSieve.sift(after.row(), index.context());
      index.tryFollow(List.of(new RowChange(news.id.element(), before.stored.row(), sifted)));
      rows.put(news.id, standing(news.id).with(new StoredRow(sifted, null), news));
      return;
    }
    rows.put(KEY, before.with(after, news));
    index.onHead(after.row().elements());
    for (Item item : index.tree().upTo(index.doubtfulTime(), Items.FIRST, Integer.MAX_VALUE)) {
      merge(row(ElementId.of(KEY, item.key())));
    }
    index.onSifted();
  }

  /**
   * As a node does that packs the key, closes it and reads it again: the rows pass through the
   * record, those below the floor go, and the index is rebuilt. Returns false if it may not pack.
   */
  boolean reopenPacked() {
    Map<EntryId, StoredRow> all = new LinkedHashMap<>();
    rows.forEach((id, row) -> all.put(id, row.stored));
    Pack pack = Pack.EMPTY.with(all);
    if (!pack.implies(index.context().floor())) {
      return false;
    }
    ByteWriter out = new ByteWriter();
    PackCodec.write(out, pack);
    Pack read = PackCodec.decode(out.buffer(), 0, out.size());
    long digest = index.tree().digest();
    index = ElementIndex.of(read, 0, pages);
    for (Pack.Entry entry : read.entries()) {
      store(entry.row(), row(ElementId.of(KEY, entry.name())));
    }
    index.onSifted();
    assertEquals(digest, index.tree().digest());
    return true;
  }

  @Override
  public Key key() {
    return KEY;
  }

  @Override
  public StoredRow find(EntryId id, Use use) {
    return row(id).stored;
  }

  @Override
  public Page page(long number) {
    return pages.find(number);
  }

  @Override
  public ElementIndex index() {
    return index;
  }

  @Override
  public long snapshot(StoredRow head) {
    throw new UnsupportedOperationException();
  }

  @Override
  public StoredKey snapshot(long name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void dropSnapshot(long name) {
    throw new UnsupportedOperationException();
  }
}
