package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.replica.rows.PackedRecords;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides in which records the rows of one key are stored, and writes them unless the key is known
 * to be unpacked. After every commit a key is in exactly one of two forms:
 *
 * <ul>
 *   <li><em>packed</em>: the key's record is a {@link Pack}, and there is no other record or page;
 *   <li><em>unpacked</em>: each row has a record, and the index is stored in pages.
 * </ul>
 *
 * <p>A pack always has a head with an element context, so a write of a plain string never has to
 * look for one. On the shard's loop only.
 */
final class KeyLayout {

  private enum State {
    /** Nothing has been read. */
    UNKNOWN,

    /** The key's record is not in memory, and no read has begun. */
    COLD,
    /** An I/O thread reads the key's record. */
    FETCHING,
    /** The key's record is no pack. The root of the index will tell whether there are elements. */
    NO_PACK,
    /** {@link #pack} has all committed elements, which may be none. */
    PACKED,
    /** The row store reads and writes the rows, one by one. */
    UNPACKED
  }

  private final Key key;
  private final ElementPorts ports;
  private final PackedRecords records;

  private State state = State.UNKNOWN;
  private Pack pack = Pack.EMPTY;
  private long packBytes;

  /** The staged rows that the next commit must get from here. */
  private Map<EntryId, StoredRow> unwritten = Map.of();

  /** {@link #pack} with the unwritten rows; null until it is needed. */
  private @Nullable Pack current;

  /** While the key is being packed again: the elements whose records the next commit deletes. */
  private List<ElementId> superseded = List.of();

  /** What the last attempt at the commit has written, if it was a pack. */
  private @Nullable Pack written;

  /** Set once an attempt at the commit has written the unpacked form; later ones do the same. */
  private boolean isUnpacking;

  private List<Runnable> awaitingForm = List.of();
  private boolean cachesRead = true;
  private boolean isSifting;

  KeyLayout(ElementPorts ports, Key key) {
    this.key = key;
    this.ports = ports;
    this.records = ports.rows().lookup().records();
  }

  Key key() {
    return key;
  }

  /** Finds out the key's form as far as that is possible without waiting for the disk. */
  void lookUp() {
    if (state != State.UNKNOWN) {
      return;
    }
    Pack cached = records.findCached(key);
    if (cached != null || !records.mayBePacked(key)) {
      onFound(cached);
      return;
    }
    state = State.COLD;
    byte[] warm = ports.disk().recordIfWarm(key);
    if (warm == null && cachesRead) {
      records.cacheAbsent(key);
    }
    if (warm != StorageEngine.COLD) {
      onRead(ifPack(warm));
    }
  }

  /** Whether {@link #lookUp} has left the record to be {@linkplain #fetch fetched}. */
  boolean isCold() {
    return state == State.COLD;
  }

  /** Reads the key's record on an I/O thread. */
  void fetch(Runnable onFetched) {
    state = State.FETCHING;
    Disk disk = ports.disk();
    disk.onIo(
        () -> ifPack(disk.record(key)),
        ports.loop(),
        found -> {
          onRead(found);
          onFetched.run();
        });
  }

  private static Optional<byte[]> ifPack(byte @Nullable [] record) {
    return Optional.ofNullable(record).filter(bytes -> PackCodec.isPack(bytes, 0, bytes.length));
  }

  private void onRead(Optional<byte[]> record) {
    Pack found;
    try {
      found = record.map(RecordDecoder::decodePack).orElse(null);
    } catch (StorageException damaged) {
      ports.disk().fail(damaged);
      return;
    }
    if (cachesRead) {
      record.ifPresent(bytes -> records.cache(key, bytes));
    }
    onFound(found);
  }

  private void onFound(@Nullable Pack found) {
    if (found != null) {
      hold(found);
      enter(State.PACKED);
    } else if (ports.indexes().mayHave(key)) {
      state = State.NO_PACK;
    } else {
      onRoot(false);
    }
  }

  /** The key has no pack. Without a stored index it has no elements, and may become one. */
  void onRoot(boolean isStored) {
    enter(isStored ? State.UNPACKED : State.PACKED);
  }

  private void enter(State known) {
    state = known;
    if (!awaitingForm.isEmpty()) {
      awaitingForm.forEach(ports.loop()::execute);
      awaitingForm = List.of();
    }
  }

  /** Runs a task, later, when the key is known to be packed or unpacked. */
  void whenKnown(Runnable task) {
    if (isPacked() || isUnpacked()) {
      ports.loop().execute(task);
    } else {
      awaitingForm = awaitingForm.isEmpty() ? new ArrayList<>() : awaitingForm;
      awaitingForm.add(task);
    }
  }

  /**
   * Keeps a pack that has yet to be read out of the row cache, which a pass over all would flush.
   */
  void bypassCache() {
    cachesRead = state != State.UNKNOWN && cachesRead;
  }

  boolean isFetching() {
    return state == State.FETCHING;
  }

  /** Whether only the root of the index is left to be read. */
  boolean hasNoPack() {
    return state == State.NO_PACK;
  }

  boolean isPacked() {
    return state == State.PACKED;
  }

  boolean isUnpacked() {
    return state == State.UNPACKED;
  }

  /** Whether the next commit has to delete a stored index if it writes a pack. */
  boolean isRepacking() {
    return !superseded.isEmpty();
  }

  /** Whether it is packed, and this turn has not changed more than a pack can hold. */
  boolean mayStayPacked() {
    return isPacked()
        && !isUnpacking
        && unwritten.size() <= 1 + pack.entries().size() + ports.packing().elements();
  }

  /** The current row if the key is packed, else null; also for a head that is stored by itself. */
  @Nullable StoredRow find(EntryId id) {
    if (!isPacked()) {
      return null;
    }
    StoredRow staged = unwritten.isEmpty() ? null : unwritten.get(id);
    if (staged != null) {
      return staged;
    }
    if (id instanceof Key) {
      return pack.head().isAbsent() ? null : pack.head();
    }
    return pack.find(id.element());
  }

  /** The current rows of a key that {@link #mayStayPacked}. */
  Pack current() {
    if (current == null) {
      current = unwritten.isEmpty() ? pack : pack.with(unwritten);
    }
    return current;
  }

  /** The rows of a packed key as of the last commit. */
  Pack committed() {
    return pack;
  }

  boolean hasStagedRows() {
    return !unwritten.isEmpty();
  }

  /** Repeats this turn's changes of a packed key to a listener that has missed them. */
  void replayStaged(RowStore.Listener listener) {
    unwritten.forEach(
        (id, row) ->
            listener.onStaged(id, id instanceof Key ? pack.head() : pack.find(id.element()), row));
  }

  /**
   * Sifts all rows of a key that {@link #mayStayPacked}. They are in memory, so those below the
   * floor go in the commit that raises it.
   *
   * @return false if one had to stay, because an operation is queued for it
   */
  boolean siftPack(ElementContext context) {
    boolean hasSiftedAll = true;
    for (Pack.Entry entry : current().entries()) {
      ElementId id = ElementId.of(key, entry.name());
      if (ports.rows().lookup().isAwaited(id)) {
        hasSiftedAll &= entry.isSiftedBy(context);
      } else {
        sift(id, entry.row(), context);
      }
    }
    return hasSiftedAll;
  }

  /** Removes from an element's current row what is below a floor. */
  // Identity is meant: siftedBy returns the row itself if all stays.
  @SuppressWarnings("ReferenceEquality")
  void sift(EntryId id, StoredRow stored, ElementContext by) {
    Row rest = stored.row().siftedBy(by);
    if (rest != stored.row()) {
      isSifting = true;
      ports.rows().stage(id, stored, rest.isEmpty() ? StoredRow.ABSENT : new StoredRow(rest, null));
      isSifting = false;
    }
  }

  /** Whether what is being staged is only the work of {@link #sift}. */
  boolean isSifting() {
    return isSifting;
  }

  /**
   * A row is being staged.
   *
   * @param isString whether it is the key's own row, without an element context before and after
   * @return whether it is written from here; if not, the row store writes it as a record
   */
  boolean take(EntryId id, StoredRow row, boolean isString) {
    // Records from here come last in the batch, and would overwrite a later change of the turn.
    boolean takes = !unwritten.isEmpty() || !(isString || isUnpacked());
    if (takes) {
      unwritten = unwritten.isEmpty() ? new LinkedHashMap<>() : unwritten;
      unwritten.put(id, row);
      current = null;
    }
    return takes;
  }

  /** The next commit packs an unpacked key, whose elements have not changed in this turn. */
  void repack(Pack all) {
    state = State.PACKED;
    hold(all);
    superseded = all.entries().stream().map(entry -> ElementId.of(key, entry.name())).toList();
  }

  /**
   * Adds the key's rows to the commit; called again if the engine does not take it.
   *
   * @param mayPack whether the index has nothing but its root
   * @return whether they are a pack; if not, the caller has to store the index
   */
  boolean write(boolean mayPack, Frontier indexFloor) {
    superseded.forEach(id -> records.write(id, StoredRow.ABSENT));
    if (mayPack && fitsPack(indexFloor)) {
      writePack();
      return true;
    }
    writeUnpacked();
    return false;
  }

  private boolean fitsPack(Frontier floor) {
    return mayStayPacked() && current().implies(floor) && ports.packing().admit(current());
  }

  /** Whether the current rows can be stored as a pack as they are. */
  boolean canWriteWithoutIndex() {
    return fitsPack(pack.head().row().elements().floor()) && current().isSifted();
  }

  /** Like {@link #write}, for rows that are known to fit a pack. */
  void writePack() {
    written = current();
    records.write(key, written);
  }

  private void writeUnpacked() {
    isUnpacking = true;
    written = null;
    if (!pack.head().isAbsent() && !unwritten.containsKey(key)) {
      records.write(key, pack.head());
    }
    for (Pack.Entry entry : pack.entries()) {
      ElementId id = ElementId.of(key, entry.name());
      if (!unwritten.containsKey(id)) {
        records.write(id, entry.row());
      }
    }
    unwritten.forEach(records::write);
  }

  void onCommitted() {
    state = written == null ? State.UNPACKED : State.PACKED;
    hold(written == null ? Pack.EMPTY : written);
    written = null;
    isUnpacking = false;
    superseded = List.of();
    unwritten = Map.of();
  }

  /** About what it keeps on the heap between turns. */
  long sizeBytes() {
    return packBytes;
  }

  private void hold(Pack committed) {
    pack = committed;
    current = null;
    packBytes = pack.heapBytes();
  }
}
