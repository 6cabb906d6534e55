package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.Items;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;

/**
 * Packs an unpacked collection that a write has found small: one that has shrunk, whose elements
 * arrived before its head, or that an earlier release has stored. It reads the rows in the
 * background, so no commit waits for it. On the shard's loop only.
 */
final class Repacker {

  private final OpenKey open;
  private boolean isUnderWay;

  /**
   * Set if the rows were larger than the index suggested; the key stays unpacked while it is open.
   */
  private boolean isTooLarge;

  /** Whether the coordinator of the write that is being merged has stored a pack. */
  private boolean isPackedAtPeer;

  /** The limits that an attempt under way applies. */
  private Pack.Limits limits = Pack.Limits.NONE;

  Repacker(OpenKey open) {
    this.open = open;
  }

  /**
   * A peer's swap is about to be merged row by row. This replica follows the peer up to the full
   * limits, or a key between them and their half could never be swapped again.
   */
  void onPackedAtPeer() {
    isPackedAtPeer = true;
    isTooLarge = false;
  }

  /** A change of the key has been committed. */
  void onCommitted(ElementIndex index) {
    boolean followsPeer = isPackedAtPeer;
    isPackedAtPeer = false;
    if (isUnderWay || isTooLarge || !open.layout.isUnpacked()) {
      return;
    }
    limits = followsPeer ? open.ports.packing() : open.ports.packing().halved();
    if (isCandidate(index)) {
      isUnderWay = true;
      open.use();
      open.ports.loop().execute(this::readRows);
    }
  }

  /** Only without tombstones does the index name all rows. */
  private boolean isCandidate(ElementIndex index) {
    return open.layout.isUnpacked()
        && index.live() > 0
        && index.live() <= limits.elements()
        && index.dead() == 0
        && index.doubtfulTime() == 0
        && index.abandonedPages() == 0;
  }

  /** A change in this turn may be in the batch already; its commit brings another chance. */
  private boolean isStillCandidate() {
    return !open.isChanged() && isCandidate(open.index());
  }

  private void readRows() {
    List<Item> items = isStillCandidate() ? itemsByName() : List.of();
    // The index knows each size to within a factor of two.
    if (items.isEmpty() || items.stream().mapToLong(Items::sizeBytes).sum() / 2 > limits.bytes()) {
      end();
      return;
    }
    List<EntryId> ids = new ArrayList<>(List.of(open.key));
    items.forEach(item -> ids.add(ElementId.of(open.key, item.key())));
    // As an update it queues behind all reads of these rows, so no read meets a deleted record.
    open.ports.rows().update(ids, rows -> pack(ids, rows), Durability.BUFFERED, () -> {});
  }

  /** Empty if pages are being fetched; the next write finds them in memory. */
  private List<Item> itemsByName() {
    try {
      return open.index().tree().items(0, open.index().live());
    } catch (CacheMiss pages) {
      return List.of();
    }
  }

  private List<StoredRow> pack(List<EntryId> ids, List<StoredRow> rows) {
    List<Pack.Entry> live = new ArrayList<>();
    for (int i = 1; i < ids.size(); i++) {
      if (Element.isIn(rows.get(i).row())) {
        live.add(new Pack.Entry(ids.get(i).element(), rows.get(i)));
      }
    }
    Pack pack = new Pack(rows.get(0), live);
    if (isStillCandidate()
        && open.index().live() == live.size()
        && pack.implies(open.index().context().floor())) {
      isTooLarge = !limits.admit(pack);
      if (!isTooLarge && open.index().tree().tryCollapse()) {
        open.repack(pack);
      }
    }
    end();
    return rows;
  }

  private void end() {
    isUnderWay = false;
    open.leave();
  }
}
