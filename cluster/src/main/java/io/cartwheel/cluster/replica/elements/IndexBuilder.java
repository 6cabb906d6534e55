package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.RowChange;
import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.replica.rows.disk.BulkWriter;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.StorageEngine;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Builds the stored index of an unpacked collection from its rows, before the node starts. The key
 * must have no pages. Waits for the disk.
 */
public final class IndexBuilder {
  /** With more pages in memory, all are written and forgotten. */
  private static final int MAX_RESIDENT_PAGES = 1_024;

  private final StorageEngine engine;
  private final BulkWriter writer;
  private final byte[] place;
  private final boolean hasHead;
  private final Map<Long, Page> resident = new TreeMap<>();
  private final ElementIndex index = new ElementIndex(new CountedTree(new StoredPages()));

  /**
   * @param head absent if the key has none
   */
  public IndexBuilder(StorageEngine engine, BulkWriter writer, Key key, StoredRow head) {
    this.engine = engine;
    this.writer = writer;
    this.place = StorageKey.bytesOf(key);
    this.hasHead = !head.isAbsent();
    index.onHead(head.row().elements());
  }

  /** Takes the next element, and removes from its row what lies below the floor. */
  // Identity is meant: siftedBy returns the row itself if all stays.
  @SuppressWarnings("ReferenceEquality")
  public void add(EntryId element, Row stored) {
    Row row = ElementSieve.sift(stored, index.context());
    if (row.isEmpty()) {
      writer.batch().delete(NodeStore.ROWS, StorageKey.bytesOf(element));
    } else if (row != stored) {
      byte[] sifted = RowCodec.encode(new StoredRow(row, null));
      writer.batch().put(NodeStore.ROWS, StorageKey.bytesOf(element), sifted);
    }
    index.tryFollow(List.of(new RowChange(element.element(), Row.EMPTY, row)));
    if (resident.size() > MAX_RESIDENT_PAGES) {
      writePages();
      writer.flush();
    }
  }

  /** After the last element. */
  public void finish() {
    index.onSifted();
    index.onSwept(index.context().floor(), Long.MAX_VALUE);
    writePages();
    if (!index.isVacant() || !index.context().isEmpty()) {
      byte[] root = IndexRoot.encode(hasHead, index, null);
      writer.batch().put(NodeStore.PAGES, PageFile.placeOf(place, 0), root);
    }
  }

  private void writePages() {
    resident.forEach((number, page) ->
        writer.batch().put(NodeStore.PAGES, PageFile.placeOf(place, number), page.bytes()));
    resident.clear();
  }

  private final class StoredPages implements Pages {
    @Override
    public Page find(long number) {
      return resident.computeIfAbsent(number, this::read);
    }

    private Page read(long number) {
      byte[] stored = engine.get(NodeStore.PAGES, PageFile.placeOf(place, number));
      return Page.of(number, Objects.requireNonNull(stored).clone());
    }

    @Override
    public Page edit(Page page) {
      return page;
    }

    @Override
    public void add(Page page) {
      resident.put(page.number(), page);
    }

    @Override
    public void remove(long number) {
      resident.remove(number);
      writer.batch().delete(NodeStore.PAGES, PageFile.placeOf(place, number));
    }
  }
}
