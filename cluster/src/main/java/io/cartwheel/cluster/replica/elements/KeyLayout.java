package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackChange;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.replica.rows.PackedRecords;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds out in which form an open key is stored, and moves its rows between the two forms:
 *
 * <ul>
 *   <li><em>packed</em>: the key's record is a {@link Pack}, and there is no other record or page;
 *   <li><em>unpacked</em>: each row has a record, and the index is stored in pages.
 * </ul>
 *
 * <p>On the shard's loop only.
 */
final class KeyLayout {
  private enum State {
    /** Nothing has been read. */
    UNKNOWN,
    /** An I/O thread reads the key's record. */
    FETCHING,
    /** The key's record is no pack. The root of the index will tell whether there are elements. */
    NO_PACK,
    /** {@link #pack} has all elements, which may be none. */
    PACKED,
    /** The row store reads and writes the rows, one by one. */
    UNPACKED
  }

  private final Key key;
  private final ElementPorts ports;
  private final PackedRecords records;
  private State state = State.UNKNOWN;
  private @Nullable PackRecord pack;

  /** Rows that were staged before the form was known, as by a blind write of an uncached key. */
  private Map<EntryId, StoredRow> deferred = Map.of();

  private List<Runnable> awaitingForm = List.of();
  private boolean cachesRead = true;

  KeyLayout(ElementPorts ports, Key key) {
    this.key = key;
    this.ports = ports;
    this.records = ports.rows().lookup().records();
  }

  /**
   * Reads the key's record, or begins to.
   *
   * @param onFetched run if an I/O thread has had to read it
   */
  void lookUp(DecodedPacks decoded, Runnable onFetched) {
    PackRecord cached = decoded.findPack(key);
    if (cached != null || !records.mayBePacked(key)) {
      onFound(cached);
      return;
    }
    Disk disk = ports.disk();
    byte[] warm = disk.recordIfWarm(key);
    if (warm == null && cachesRead) {
      records.cacheAbsent(key);
    }
    state = State.FETCHING;
    if (warm != StorageEngine.COLD) {
      onRead(ifPack(warm));
      return;
    }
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
    PackRecord found;
    try {
      found = record.map(RecordDecoder::decodePack).map(PackRecord::of).orElse(null);
    } catch (StorageException damaged) {
      ports.disk().fail(damaged);
      return;
    }
    if (cachesRead) {
      record.ifPresent(bytes -> records.cache(key, bytes));
    }
    onFound(found);
  }

  private void onFound(@Nullable PackRecord found) {
    if (found != null) {
      hold(found);
    } else if (ports.indexes().mayHave(key)) {
      state = State.NO_PACK;
    } else {
      onNoElements();
    }
  }

  /** The key has neither a pack nor a stored index, and may become a pack. */
  void onNoElements() {
    hold(PackRecord.of(Pack.EMPTY));
  }

  /** The key is packed, and this is its current record. */
  void hold(PackRecord current) {
    pack = current;
    enter(State.PACKED);
  }

  /** Gives each packed or deferred row a record of its own. */
  void unpack() {
    Pack all = pack == null ? Pack.EMPTY : pack.pack();
    if (!all.head().isAbsent()) {
      records.unpack(key, all.head());
    }
    for (Pack.Entry entry : all.entries()) {
      records.unpack(ElementId.of(key, entry.name()), entry.row());
    }
    deferred.forEach(records::unpack);
    deferred = Map.of();
    pack = null;
    enter(State.UNPACKED);
  }

  /** The reverse, for a key whose elements have not changed in this turn. */
  void repack(PackRecord all) {
    records.pack(key, all);
    hold(all);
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
   * Keeps a staged row back if the key's form is not known yet; returns whether it has.
   *
   * @param isString whether it is the key's own row, without an element context before and after
   */
  boolean defer(EntryId id, StoredRow row, boolean isString) {
    if (deferred.isEmpty() && (isString || isUnpacked())) {
      return false;
    }
    deferred = deferred.isEmpty() ? new LinkedHashMap<>() : deferred;
    deferred.put(id, row);
    return true;
  }

  boolean hasDeferred() {
    return !deferred.isEmpty();
  }

  /**
   * Adds the deferred rows to the pack that has been read; returns false if the result is no pack.
   *
   * @param floor the highest that a deferred head has had
   */
  boolean tryPackDeferred(Frontier floor) {
    Pack found = Objects.requireNonNull(pack).pack();
    if (deferred.size() > 1 + found.entries().size() + ports.packing().elements()) {
      return false;
    }
    Pack all = found.with(deferred);
    Pack next = all.sifted();
    if (!next.implies(floor.join(found.head().row().elements().floor()))
        || !ports.packing().admit(next)) {
      return false;
    }
    deferred.keySet().stream().filter(ElementId.class::isInstance).forEach(records::onPacked);
    deferred = Map.of();
    // The listeners know the deferred rows, so only what the floor drops is news to them.
    ports.rows().stager().stage(PackChange.between(key, all, PackRecord.of(next)));
    return true;
  }

  /**
   * Keeps a pack that has yet to be read out of the row cache, which a pass over all would flush.
   */
  void bypassCache() {
    cachesRead = state != State.UNKNOWN && cachesRead;
  }

  boolean isUnread() {
    return state == State.UNKNOWN;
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

  /** The current record if the key is packed, else null. */
  @Nullable PackRecord pack() {
    return pack;
  }
}
