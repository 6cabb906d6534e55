package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.Deadlines;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.HiddenValues;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A key as a request sees and changes it, at its coordinator. Nothing is stored: {@link #finish}
 * returns the new rows.
 *
 * <p>The elements decide the key's type. Each write repeats the type in the head, for readers of
 * the head alone, and {@link #settle} repairs a head that concurrent writes have left wrong. The
 * draft keeps its parts in step: {@link HeadDraft} for the head, {@link Edits} for single elements,
 * {@link FloorDraft} for bulk deletes, and {@link ValueDraft} for a string.
 *
 * <p>The constructor and every method may throw {@link CacheMiss} or {@link StepTooLarge}. The
 * draft must then be discarded, or rolled back if it is a {@link SharedDraft}, so code that works
 * on drafts must have no other effect. For one thread.
 */
public final class Draft {
  /** The type of a key that does not exist. */
  public static final byte NONE = 0;

  /** The most expired fields that one step removes, since other commands on the key wait for it. */
  public static final int EXPIRED_SLICE = 256;

  /** A row that a draft has made. */
  public record Made(EntryId id, StoredRow before, StoredRow after) {}

  private final StoredKey stored;
  private final Keyspace keyspace;
  private ExecutionContext execution;
  private final StoredRow before;
  private final KeyWriter writer;
  private final Edits edits;
  private final FloorDraft floor;

  /** What the key shows while it has no elements. */
  private final ValueDraft value;

  private final HeadDraft head;

  /** Set once a write of an earlier command must leave a version, for those who watch the key. */
  private boolean hasEarlierChanges;

  private @Nullable Rewrite rewrite;
  private boolean isMovedHere;

  public Draft(StoredKey stored, Keyspace keyspace, ExecutionContext execution) {
    this.stored = stored;
    this.keyspace = keyspace;
    this.execution = execution;
    StoredRow found = stored.find(stored.key(), StoredKey.Use.READ);
    ElementIndex index = stored.index();
    if (found == null) {
      throw new CacheMiss();
    }
    this.before = found;
    ElementContext known = found.row().elements().join(index.context());
    this.writer = new KeyWriter(stored, found, known, execution);
    // An element can arrive before its head, and then the other heads are not emptied.
    Row heads =
        found.row().count() > 1
            ? ElementSieve.withoutEmptiedHeads(found.row().knowing(known))
            : found.row();
    Row row = Deadlines.imposedOn(heads, execution.nowMillis());
    execution.onRead(0, row.sizeBytes());
    this.edits = new Edits(stored, execution, writer::stamp);
    this.floor = new FloorDraft(edits, writer, keyspace, found.row(), known);
    this.head = new HeadDraft(edits, writer, keyspace, found.row(), row);
    if (head.hasExpired()) {
      edits.clear();
    }
    this.value = new ValueDraft(head.valuesIn(row), writer);
    edits.hideExpired();
    if (edits.overdue() <= EXPIRED_SLICE) {
      removeExpired();
    }
    if (isOverdue() && edits.type() == NONE) {
      head.onEmptied();
    }
  }

  /**
   * Removes a slice of the expired fields. The constructor does so only if all fit into one slice,
   * so that a large backlog delays only the commands that need the fields in order.
   */
  public void removeExpired() {
    if (isOverdue() && expiredElements() == 0) {
      edits.removeExpired(EXPIRED_SLICE, execution.coordinator().maxBytes() / 4);
      endCommand();
    }
  }

  public Key key() {
    return stored.key();
  }

  /** The key's own row as it is stored, with expired and hidden siblings. */
  public Row storedHead() {
    return before.row();
  }

  /** Another draft of the key, without the changes made here; also after this one has thrown. */
  public Draft afresh() {
    return new Draft(stored, keyspace, execution);
  }

  long elementsRead() {
    return edits.elementsRead();
  }

  /**
   * Asks for the pages that the index will need to follow the changes so far; also after this draft
   * has thrown.
   */
  public void expectPages() {
    edits.expectPages();
  }

  /** As {@link StoredKey#missing}. */
  public int missing() {
    return stored.missing();
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  public ExecutionContext execution() {
    return execution;
  }

  /**
   * The dot of this write; it may be another when the request is run again. Its actor has seen all
   * that it has written before.
   */
  public Dot dot() {
    return writer.stamp().dot();
  }

  /** The dot of this write, with the right to continue its actor. */
  public StoredRow.Mint mint() {
    return writer.stamp().mint();
  }

  /** How many elements had expired, and have been removed here. */
  public int expiredElements() {
    return edits.expired();
  }

  /**
   * Whether expired fields remain. They are hidden, and {@link ExecutionContext#isOverdue} may
   * follow.
   */
  public boolean isOverdue() {
    return edits.overdue() > 0;
  }

  /** Whether no command has changed anything; expired fields may have been removed. */
  public boolean isMaintenance() {
    return head.isMaintenance();
  }

  /** As {@link Sibling#type}, or {@link #NONE}. A key that loses its last element is gone. */
  public byte type() {
    byte type = edits.type();
    return type != NONE ? type : value.type();
  }

  /** What a read of the key's own row showed before any change. */
  public Reading original() {
    return head.original();
  }

  /** What a read would show after the changes so far. */
  public Reading reading() {
    return new Reading(
        original().context(),
        edits.type() == NONE ? value.siblings() : List.of(head.shownHead(hasChanges())),
        head.isOverwritten() ? List.of() : original().hidden());
  }

  /** Its elements of one kind. The caller has checked the type. */
  public Elements elements(ElementKind kind) {
    return new Elements(edits, kind);
  }

  /** What {@link #elements} would be if there were none; only to be read. */
  public Elements noElements(ElementKind kind) {
    Edits none = new Edits(stored, execution, writer::stamp);
    none.clear();
    return new Elements(none, kind);
  }

  /** As {@link CollectionMetadata#note}; empty for a new collection. */
  public byte[] note() {
    return head.note();
  }

  /** Sets the note, which is stored only together with another change. */
  public void note(byte[] note) {
    head.note(note);
  }

  /** Sets when the collection expires, or {@link Sibling#NO_EXPIRY}. */
  public void expireAt(long millis) {
    head.expireAt(millis);
  }

  /**
   * Deletes all that this replica holds of the key, of whatever type; see {@link ObservedRemoval}.
   */
  public void delete() {
    overwrite(false);
  }

  private void overwrite(boolean isIncrement) {
    if (hasExpired()) {
      floor.deleteExpired();
    }
    edits.clear();
    value.clear();
    head.overwrite(isIncrement);
  }

  /** For a delete that finds the key missing; see {@link HiddenValues#needTombstone}. */
  public void deleteHidden() {
    if (!head.isOverwritten()
        && HiddenValues.needTombstone(
            before.row(), execution.coordinator().isLinked(), execution.nowMillis())) {
      delete();
    }
  }

  /**
   * Removes all elements of one kind but those in some ranges, at the cost of the elements that
   * stay; see {@link Rewrite}.
   *
   * @param order of this key
   * @return the time of the latest earlier write to an element that stays; empty, having changed
   *     nothing, if the elements have to be removed one by one
   */
  public OptionalLong tryKeepOnly(Ranking order, List<Rewrite.Range> kept) {
    if (!keyspace.consistency().isTransactional() || before.row().count() != 1) {
      return OptionalLong.empty();
    }
    Rewrite tried = new Rewrite(edits, floor, head);
    OptionalLong latestTime = tried.tryKeepOnly(order, kept);
    rewrite = latestTime.isPresent() ? tried : rewrite;
    return latestTime;
  }

  /** Null unless it has rewritten the key, and that has not been rolled back. */
  @Nullable Rewrite rewrite() {
    return edits.isCleared() ? rewrite : null;
  }

  /** The request deletes the key from which this one has got its contents. */
  public void markMovedHere() {
    isMovedHere = true;
  }

  boolean isMovedHere() {
    return isMovedHere;
  }

  /** The hybrid time of this write. */
  public long writeTime() {
    return writer.stamp().time();
  }

  /** The hybrid time of the latest stored write. Each write that sees it gets a later time. */
  public long latestWriteTime() {
    return writer.latestTime();
  }

  /** Deletes some elements of a key that is too large for {@link #delete}; false if it is not. */
  public boolean deletePart() {
    return floor.deletePart();
  }

  /**
   * @throws StepTooLarge if {@link #deleteAsOf} a snapshot taken now would not fit into a step
   */
  public void requireDeletable() {
    floor.requireDeletable();
  }

  /**
   * Deletes what a snapshot of this key knew, as a delete would that is concurrent with all writes
   * since. The draft may still show the deleted elements, so only {@link #finish} may follow.
   */
  public void deleteAsOf(Draft snapshot) {
    head.deleteValuesOf(snapshot.before.row());
    if (edits.type() == NONE) {
      return;
    }
    if (floor.isUnchangedSince(snapshot.floor)) {
      edits.onReadInFull();
      delete();
    } else {
      floor.deleteAsOf(snapshot.floor);
      head.markChanged();
    }
  }

  /** As {@link CollectionMetadata#bornMillis}; 0 if it is no collection. */
  public long bornMillis() {
    return edits.type() == NONE ? 0 : head.born().bornMillis();
  }

  /** Overwrites the key with a value that has no elements. */
  public void set(byte[] bytes, byte type, long valueExpiryMillis) {
    delete();
    value.set(bytes, type, valueExpiryMillis);
  }

  /** As {@link #set}, for the one string that is there, if any, plus some amount. */
  public void increment(byte[] sum, long sumExpiryMillis) {
    Sibling shown = reading().single();
    overwrite(true);
    value.set(sum, shown == null ? Sibling.STRING : shown.type(), sumExpiryMillis);
    value.markAsIncrement(shown, original().context());
  }

  /** As {@link #set} or {@link #increment}, for a value that shares blocks with the one here. */
  public void edit(BlockString blocks, byte type, long valueExpiryMillis, boolean isIncrement) {
    Sibling shown = isIncrement ? reading().single() : null;
    overwrite(isIncrement);
    value.set(blocks, type, valueExpiryMillis);
    if (isIncrement) {
      value.markAsIncrement(shown, original().context());
    }
  }

  /** The changes made here do not count as a client's: an imported key stays imported. */
  public void keepImportMark() {
    head.keepImportMark();
  }

  /** A command has ended: if it has emptied the collection, the next command creates a new one. */
  public void endCommand() {
    if (edits.type() == NONE && (edits.isCleared() || !edits.changed().isEmpty())) {
      head.onEmptied();
    }
  }

  /** Whether the head agrees with the elements, and nothing has expired. */
  public boolean isSettled() {
    return expiredElements() == 0
        && !isOverdue()
        && CollectionMetadata.agrees(before.row(), stored.index(), execution.nowMillis());
  }

  /** Whether all elements that were there have been deleted together. */
  public boolean isCleared() {
    return edits.isCleared();
  }

  /** Whether the collection that was there has expired. */
  public boolean hasExpired() {
    return head.hasExpired();
  }

  /** Rewrites the head, unless the key {@link #isSettled}. */
  public void settle() {
    if (!isSettled()) {
      head.markChanged();
    }
  }

  /** As {@link StoredKey#snapshot(StoredRow)}; without the changes made here. */
  public long snapshot() {
    if (type() == Sibling.HASH) {
      edits.requireOrders(ElementKind.FIELD);
    }
    edits.requireValues();
    return stored.snapshot(before, writer.completeWrites(keyspace));
  }

  /** A draft of a snapshot, to be read as at the time when it was taken; null if it is gone. */
  public @Nullable Draft ofSnapshot(long name, long takenMillis) {
    StoredKey kept = stored.snapshot(name);
    return kept == null
        ? null
        : new Draft(
            kept,
            keyspace,
            new ExecutionContext(execution.coordinator(), execution.request(), takenMillis));
  }

  /** As {@link StoredKey#dropSnapshot}. */
  public void dropSnapshot(long name) {
    stored.dropSnapshot(name);
  }

  /** How often elements have been put or removed; it orders the elements of one {@link #dot}. */
  public int elementWrites() {
    return edits.writes();
  }

  /**
   * Whether a change since the last call can end the wait of a client that is blocked on the key.
   */
  public boolean takeMayWake() {
    return edits.takeMayWake();
  }

  /** Grows with each change of the key or an element. */
  int revision() {
    return head.writes() + edits.writes();
  }

  /** Whether {@link #finish} has rows to return. */
  boolean hasChanges() {
    boolean isInVain = type() == NONE && before.row().isEmpty() && floor.isEmpty();
    return hasEarlierChanges || !edits.changed().isEmpty() || (!isInVain && head.isChanged());
  }

  /**
   * Whether another command may follow, and {@link #finish} needs nothing more from the stored key.
   * Deleting stored elements does, and siblings and expired elements are resolved by a write.
   */
  boolean isResumable() {
    return before.row().count() <= 1
        && !hasExpired()
        && !isOverdue()
        && expiredElements() == 0
        && (!edits.isCleared() || floor.isEmpty());
  }

  /**
   * Hands a {@linkplain #isResumable resumable} draft to the next command, and sets a savepoint.
   *
   * @return rolls back to the savepoint. If the command has thrown or changed the {@link
   *     #revision}, only {@link #finish} may follow
   */
  Runnable resume(ExecutionContext next) {
    hasEarlierChanges = hasChanges();
    Savepoint savepoint = Savepoint.set(next, writer, edits, value, head);
    execution = next;
    return () -> {
      savepoint.rollBack();
      floor.reset();
      execution = writer.execution();
    };
  }

  /** Fixes what {@link #finish} would take from the present command: its stamp and its instant. */
  void suspend() {
    endCommand();
    writer.stamp();
    if (edits.type() != NONE) {
      head.born();
    }
  }

  /** At least what its rows will add to a {@link RemoteKey}, and what its reads keep alive. */
  long sizeBytes() {
    return (long) edits.writes() * (RemoteKey.ROW_OVERHEAD_BYTES + key().bytes().length)
        + (long) edits.knownCount() * KnownElement.OVERHEAD_BYTES
        + 2 * (edits.writtenBytes() + value.longestBytes());
  }

  /** The rows to be stored in one batch, the head first; none if nothing has changed. */
  public List<Made> finish() {
    if (execution.isAbandoned() || !hasChanges()) {
      return List.of();
    }
    if (head.isOverwritten()) {
      floor.deleteAll();
    }
    edits.requirePages();
    Row next = head.nextRow(value).knowing(floor.nextContext(head.isOverwritten()));
    List<Made> made = new ArrayList<>(1 + edits.changed().size());
    made.add(new Made(key(), before, new StoredRow(next, writer.stamp().mint())));
    for (KnownElement one : edits.changed()) {
      made.add(new Made(one.id(), one.stored(), new StoredRow(one.row(), null)));
    }
    return made;
  }
}
