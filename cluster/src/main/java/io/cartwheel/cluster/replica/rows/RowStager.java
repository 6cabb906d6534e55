package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.PackChange;
import io.cartwheel.cluster.replica.rows.commit.BlockWrites;
import io.cartwheel.cluster.replica.rows.commit.GroupCommit;
import io.cartwheel.cluster.replica.rows.commit.RowTable;
import io.cartwheel.cluster.replica.rows.load.ColdRows;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stages the changes of one shard's rows, each as a record of its own or in its key's pack, and
 * tells the listeners. The caller passes the current rows, and must ask for a commit. On the
 * shard's loop only.
 */
public final class RowStager {
  // The row store sets these up.
  final List<RowListener> listeners = new ArrayList<>();
  final BlockWrites blocks = new BlockWrites();
  Keyspaces keyspaces;
  @Nullable ElementIndexes indexes;

  private final RowTable table;
  private final GroupCommit commit;
  private final ColdRows cold;
  private final VectorPruner vectorLimit;

  RowStager(
      RowTable table,
      GroupCommit commit,
      ColdRows cold,
      Keyspaces keyspaces,
      VectorPruner vectorLimit) {
    this.table = table;
    this.commit = commit;
    this.cold = cold;
    this.keyspaces = keyspaces;
    this.vectorLimit = vectorLimit;
  }

  void stage(EntryId id, StoredRow before, StoredRow after) {
    if (mayChangePack(id, before, after)) {
      stage(List.of(new Draft.Made(id, before, after)));
    } else {
      stageRow(id, before, after);
    }
  }

  /** Stages rows of any keys; each pack changes once. */
  void stage(List<? extends EntryId> ids, List<StoredRow> before, List<StoredRow> after) {
    Map<Key, List<Draft.Made>> byPack = Map.of();
    for (int i = 0; i < ids.size(); i++) {
      EntryId id = ids.get(i);
      if (mayChangePack(id, before.get(i), after.get(i))) {
        byPack = byPack.isEmpty() ? new LinkedHashMap<>() : byPack;
        byPack
            .computeIfAbsent(Key.of(id), key -> new ArrayList<>())
            .add(new Draft.Made(id, before.get(i), after.get(i)));
      } else {
        stageRow(id, before.get(i), after.get(i));
      }
    }
    if (!byPack.isEmpty()) {
      byPack.values().forEach(this::stage);
    }
  }

  /** Stages rows of one key, which change its pack in one step. */
  public void stage(List<Draft.Made> rows) {
    if (rows.isEmpty()) {
      return;
    }
    Draft.Made first = rows.get(0);
    List<Draft.Made> current = rows;
    if (indexes != null && mayChangePack(first.id(), first.before(), first.after())) {
      current = new ArrayList<>(rows);
      current.replaceAll(this::asStored);
      if (indexes.tryStagePacked(current)) {
        return;
      }
    }
    for (Draft.Made row : current) {
      stageRow(row.id(), row.before(), row.after());
    }
  }

  /**
   * Stages the next pack of a key, for the {@link ElementIndexes}. The change must have its
   * elements if {@link #needsElements}, or if operations are queued for any.
   */
  public void stage(PackChange change) {
    Key key = change.key();
    StoredRow head = blocks.layOut(key, change.headBefore(), change.next().head());
    Objects.requireNonNull(indexes).onStaging(change);
    table.stage(key, change.next());
    commit.onStaged(key, keyspaces.of(key).fsync() != Keyspace.Fsync.NO);
    cold.onStaged(key, head);
    if (cold.isAnyElementAwaited(key)) {
      change.requireElements().forEach(row -> cold.onStaged(row.id(), row.after()));
    }
    boolean changesHead = change.changesHead();
    List<Draft.Made> elements = change.elements();
    for (int i = 0; i < listeners.size(); i++) {
      RowListener listener = listeners.get(i);
      if (changesHead) {
        listener.onStaged(key, change.headBefore(), head);
      }
      listener.onPackStaged(key, change.summary());
      if (elements != null && listener.needsElements(key)) {
        elements.forEach(row -> listener.onStaged(row.id(), row.before(), row.after()));
      }
    }
  }

  /** Stages the pack of a key that has no head; false if its rows must be merged one by one. */
  public boolean tryStageFirst(PackChange change) {
    boolean isReady = indexes != null && indexes.tryPrepareFirst(change);
    if (isReady) {
      stage(change);
    }
    return isReady;
  }

  /**
   * Whether any listener {@linkplain RowListener#needsElements needs} the elements of this pack.
   */
  public boolean needsElements(Key key) {
    for (int i = 0; i < listeners.size(); i++) {
      if (listeners.get(i).needsElements(key)) {
        return true;
      }
    }
    return false;
  }

  /** A pack's head has an element context, so a write of a plain string need not look for one. */
  @SuppressWarnings("ReferenceEquality") // A step that leaves a row alone returns the row itself.
  private boolean mayChangePack(EntryId id, StoredRow before, StoredRow after) {
    boolean isString =
        id instanceof Key && before.row().elements().isEmpty() && after.row().elements().isEmpty();
    return after != before && !isString && indexes != null && !indexes.isUnpacked(id);
  }

  private Draft.Made asStored(Draft.Made row) {
    return new Draft.Made(
        row.id(),
        Objects.requireNonNullElse(table.findStaged(row.id()), row.before()),
        limited(keyspaces.of(row.id()), row.before(), row.after()));
  }

  @SuppressWarnings("ReferenceEquality") // A step that leaves a row alone returns the row itself.
  private void stageRow(EntryId id, StoredRow before, StoredRow after) {
    if (after == before) {
      return;
    }
    Keyspace keyspace = keyspaces.of(id);
    StoredRow limited = limited(keyspace, before, after);
    StoredRow staged = table.findStaged(id);
    StoredRow earlier = staged != null ? staged : before;
    if (limited.equals(earlier)) {
      return;
    }
    StoredRow laidOut = blocks.layOut(id, earlier, limited);
    table.stage(id, laidOut, indexes != null && indexes.onStaging(id, earlier, laidOut));
    commit.onStaged(id, keyspace.fsync() != Keyspace.Fsync.NO);
    cold.onStaged(id, laidOut);
    for (int i = 0; i < listeners.size(); i++) {
      listeners.get(i).onStaged(id, earlier, laidOut);
    }
  }

  @SuppressWarnings("ReferenceEquality") // The limit returns the row itself if it cuts nothing.
  private StoredRow limited(Keyspace keyspace, StoredRow before, StoredRow row) {
    Row cut = vectorLimit.prune(keyspace, before.row(), row.row());
    return cut == row.row() ? row : new StoredRow(cut, row.mint());
  }

  /**
   * Whether the vector limit leaves the head as it is, and the elements as far as they are known.
   */
  public boolean isWithinVectorLimit(PackChange change) {
    Keyspace keyspace = keyspaces.of(change.key());
    StoredRow head = change.next().head();
    boolean isWithin = Objects.equals(limited(keyspace, change.headBefore(), head), head);
    List<Draft.Made> elements = change.elements();
    for (int i = 0; elements != null && isWithin && i < elements.size(); i++) {
      Draft.Made row = elements.get(i);
      isWithin = Objects.equals(limited(keyspace, row.before(), row.after()), row.after());
    }
    return isWithin;
  }
}
