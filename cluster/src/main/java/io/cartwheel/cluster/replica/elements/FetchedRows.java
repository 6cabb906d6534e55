package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.collection.StoredKey;
import io.cartwheel.cluster.collection.StoredKey.Use;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.StoredRow;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one key that had to come from the disk. They stay here, and follow what is staged,
 * until those who wanted them are done: the cache might not keep them for so long. On the shard's
 * loop only.
 */
final class FetchedRows {
  /** About what the objects around a row cost. */
  static final int OVERHEAD_BYTES = 200;

  /** So many are asked of the store at once. */
  private static final int AT_ONCE = 256;

  private static final int FEW = 4;

  private final ElementPorts ports;
  private final KeyLayout layout;
  private final Runnable onFetched;
  private Map<EntryId, StoredRow> kept = new HashMap<>();
  private final Set<EntryId> wanted = new LinkedHashSet<>();
  private MemoryShare reservation;

  /** The generation before {@link #kept}, and its memory. A row that is used again moves up. */
  private Map<EntryId, StoredRow> older = Map.of();

  private @Nullable MemoryShare olderReservation;

  private int fetching;

  /**
   * @param onFetched run when all have come
   */
  FetchedRows(ElementPorts ports, KeyLayout layout, Runnable onFetched) {
    this.layout = layout;
    this.ports = ports;
    this.onFetched = onFetched;
    this.reservation = new MemoryShare(ports.budget());
  }

  /** As {@link StoredKey#find}. */
  @Nullable StoredRow find(EntryId id, Use use) {
    StoredRow row = null;
    if (!ports.rows().lookup().isAwaited(id)) {
      PackRecord pack = layout.pack();
      row = pack == null ? null : pack.pack().find(id);
      row = row != null ? row : findKept(id);
      if (row == null && use == Use.OVERWRITE) {
        row = ports.rows().lookup().findToOverwrite(id);
      }
      if (row == null) {
        // Once one is missing, the engine is asked for the others only when they are fetched.
        row =
            wanted.isEmpty() && use != Use.READ_IN_RANGE
                ? ports.rows().lookup().warm(id)
                : ports.rows().lookup().find(id);
      }
    }
    if (row == null) {
      if (!isFetching()) {
        ports.loop().execute(this::fetch);
      }
      wanted.add(id);
    }
    return row;
  }

  private @Nullable StoredRow findKept(EntryId id) {
    StoredRow row = kept.isEmpty() ? null : kept.get(id);
    if (row == null && !older.isEmpty()) {
      row = older.get(id);
      if (row != null) {
        keep(id, row);
      }
    }
    return row;
  }

  private boolean keep(EntryId id, StoredRow row) {
    boolean fits =
        kept.containsKey(id) || reservation.take(OVERHEAD_BYTES + KeyedRow.sizeOf(id, row.row()));
    if (fits) {
      kept.put(id, row);
    }
    return fits;
  }

  private void fetch() {
    List<EntryId> some =
        wanted.stream().limit(ports.rows().lookup().isBusyReading() ? FEW : AT_ONCE).toList();
    some.forEach(wanted::remove);
    fetching += some.size();
    some.forEach(id -> ports.rows().readAmongMany(id, row -> onRead(id, row)));
  }

  private void onRead(EntryId id, StoredRow row) {
    if (!keep(id, row)) {
      wanted.clear();
    }
    fetching--;
    if (fetching == 0) {
      ports.loop().execute(wanted.isEmpty() ? onFetched : this::fetch);
    }
  }

  void onStaged(EntryId id, StoredRow row) {
    if (!kept.isEmpty()) {
      kept.replace(id, row);
    }
    if (!older.isEmpty()) {
      older.replace(id, row);
    }
  }

  int missing() {
    return fetching + wanted.size();
  }

  boolean isFetching() {
    return fetching > 0 || !wanted.isEmpty();
  }

  MemoryShare reservation() {
    return reservation;
  }

  /** Lets go of the rows that nobody has used since the last call. */
  void age() {
    forgetOlder();
    older = kept;
    olderReservation = reservation;
    kept = new HashMap<>();
    reservation = new MemoryShare(ports.budget());
  }

  private void forgetOlder() {
    if (olderReservation != null) {
      olderReservation.giveBack();
      olderReservation = null;
      older = Map.of();
    }
  }

  /** Nobody wants them any more. */
  void forget() {
    forgetOlder();
    kept = kept.isEmpty() ? kept : new HashMap<>();
    reservation.giveBack();
  }
}
