package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackChange;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.replica.rows.ElementIndexes;
import io.cartwheel.cluster.replica.rows.commit.SecondaryIndex;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.WriteBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Connects one shard's collections to its row store. Each staged row goes to its key's index or
 * pack, which joins the same commit, so elements, orders and sizes never disagree on the disk. The
 * commit waits if an index page has to be read first. On the shard's loop only.
 */
final class ElementCommits implements ElementIndexes, SecondaryIndex {
  private final ResidentKeys keys;
  private final ElementUpkeep upkeep;
  private final WholePacks packs;

  ElementCommits(ResidentKeys keys, ElementUpkeep upkeep, WholePacks packs) {
    this.keys = keys;
    this.upkeep = upkeep;
    this.packs = packs;
  }

  @Override
  public boolean onStaging(EntryId id, StoredRow before, StoredRow after) {
    boolean isString =
        id instanceof Key && before.row().elements().isEmpty() && after.row().elements().isEmpty();
    Key key = Key.of(id);
    if (!isString && id instanceof Key) {
      upkeep.onHeadStaged(key, after.row());
    }

    PinnedKey held = isString ? keys.ifOpen(key) : keys.open(key);
    if (held == null) {
      return false;
    }
    boolean isDeferred = held.open.defer(id, after, isString);
    if (held.onStaged(id, before, after) && !isString) {
      keys.onDeparture(key);
    }
    if (!isString && id instanceof Key && deletes(before.row(), after.row())) {
      held.isDeleted = true;
    }
    return isDeferred;
  }

  @Override
  public void onStaging(PackChange change) {
    upkeep.onPackStaged(change);
    PinnedKey held = keys.ifOpen(change.key());
    if (held != null) {
      held.onPackStaged(change);
      keys.count(held);
    } else if (change.next().isDecoded()) {
      keys.decoded.put(change.key(), change.next());
    }
  }

  @Override
  public boolean tryStagePacked(List<Draft.Made> rows) {
    return packs.tryStage(rows);
  }

  /** Whether a change of a key's row ends a collection other than by removing its last element. */
  private static boolean deletes(Row before, Row after) {
    return !before.elements().floor().covers(after.elements().floor())
        && after.count() > 0
        && !after.sibling(0).isCollection()
        && !(after.sibling(0).type() == Sibling.EMPTIED
            && after.sibling(0).form() == Sibling.Form.TOMBSTONE);
  }

  @Override
  public @Nullable StoredRow findPacked(EntryId id) {
    Pack pack = keys.findPack(Key.of(id));
    return pack == null ? null : pack.find(id);
  }

  @Override
  public @Nullable PackChange accept(PackSwap swap) {
    return packs.accept(swap);
  }

  @Override
  public boolean tryPrepareFirst(PackChange change) {
    return packs.tryPrepareFirst(change);
  }

  @Override
  public boolean isReadingRecord(Key key) {
    PinnedKey held = keys.ifOpen(key);
    return held != null && held.open.layout.isFetching();
  }

  @Override
  public boolean isUnpacked(EntryId id) {
    return keys.isUnpacked(Key.of(id));
  }

  @Override
  public void whenFormKnown(EntryId id, Runnable task) {
    OpenKey key = keys.openUncounted(Key.of(id)).open;
    key.use();
    key.load();
    key.layout.whenKnown(() -> {
      task.run();
      key.leave();
    });
  }

  @Override
  public boolean lack(ElementId id) {
    PinnedKey held = keys.ifOpen(Key.of(id));
    return held != null && held.open.lacks(id.element());
  }

  @Override
  public boolean keepOldRowOf(ElementId id) {
    PinnedKey held = keys.ifOpen(Key.of(id));
    return held != null && !held.snapshots.isEmpty();
  }

  @Override
  public boolean catchUp() {
    boolean hasCaughtUp = true;
    for (PinnedKey held : keys.changed()) {
      hasCaughtUp &= held.open.layout.isPacked() || held.open.catchUp();
    }
    return hasCaughtUp;
  }

  @Override
  public boolean hasChanged() {
    return !keys.changed().isEmpty();
  }

  @Override
  public void addChangesTo(WriteBatch batch) {
    for (PinnedKey held : keys.changed()) {
      held.open.addChangesTo(batch);
    }
  }

  @Override
  public void onCommitted() {
    if (keys.changed().isEmpty()) {
      return;
    }
    for (PinnedKey held : keys.takeChanged()) {
      held.onCommitted();
      if (held.open.layout.isUnpacked()) {
        ElementIndex index = held.open.index();
        upkeep.scheduleWork(held, index, held.isDeleted);
        held.repacker.onCommitted(index);
      }
      held.isDeleted = false;
      keys.count(held);
    }
  }
}
