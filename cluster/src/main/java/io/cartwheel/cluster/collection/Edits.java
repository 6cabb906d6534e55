package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.StoredKey.Use;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.version.Derivation;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.Tally;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a key with the changes of a {@link Draft} laid over them. It counts them, hides
 * expired fields, and can undo a command.
 */
final class Edits {

  /** The row that an element had before a write, linked to the command's earlier writes. */
  private record Undo(KnownElement known, Row row, @Nullable Undo earlier) {}

  private final StoredKey stored;
  private ExecutionContext execution;
  private final Supplier<Stamp> stamp;
  private final ElementContext context;
  private Map<ElementId, KnownElement> read = new LinkedHashMap<>();
  private List<KnownElement> changed = new ArrayList<>();

  private final long[] counts = new long[ElementKind.ALL.size()];
  private final IndexDraft index;
  private boolean isCleared;

  /**
   * How many fields have expired and are still in the index; they are not counted, and each is
   * removed when it is found.
   */
  private long overdue;

  private int expired;
  private boolean isEdited;
  private boolean isLoud;
  private boolean mayWake;
  private long elementsRead;
  private int writes;
  private long writtenBytes;
  private boolean logsUndo;
  private @Nullable Undo undo;

  Edits(StoredKey stored, ExecutionContext execution, Supplier<Stamp> stamp) {
    this.stored = stored;
    this.execution = execution;
    this.stamp = stamp;
    ElementIndex before = stored.index();
    this.index = new IndexDraft(stored, before);
    this.context = before.context();
    Arrays.setAll(counts, code -> before.count(ElementKind.ALL.get(code)));
  }

  /** See {@link Draft#resume}. The rollback restores the changed rows, but not their index. */
  Runnable resume(ExecutionContext next) {
    List<KnownElement> savedChanged = changed;
    int savedSize = changed.size();
    long[] savedCounts = counts.clone();
    boolean wasCleared = isCleared;
    boolean wasEdited = isEdited;
    execution = next;
    logsUndo = savedSize > 0;
    undo = null;
    return () -> {
      for (Undo write = undo; write != null; write = write.earlier) {
        write.known.change(write.row);
      }
      changed = savedChanged;
      changed.subList(savedSize, changed.size()).clear();
      System.arraycopy(savedCounts, 0, counts, 0, counts.length);
      isCleared = wasCleared;
      isEdited = wasEdited;
    };
  }

  /** How often elements have been put or removed. */
  int writes() {
    return writes;
  }

  /** The names and rows of all those writes. */
  long writtenBytes() {
    return writtenBytes;
  }

  /** How many elements are {@link KnownElement}. */
  int knownCount() {
    return read.size();
  }

  /** Leaves out the fields that have expired; before all else. */
  void hideExpired() {
    overdue = index.current().expired(execution.nowMillis());
    counts[ElementKind.FIELD.code()] -= overdue;
  }

  /** Removes some of these. */
  void removeExpired(int most, long maxBytes) {
    List<byte[]> elements = new ArrayList<>();
    long bytes = 0;
    for (Item item : index.current().firstToExpire(Math.min(most, overdue))) {
      if (bytes < maxBytes) {
        elements.add(Items.storedOf(item));
        bytes += Items.expiringBytes(item);
      }
    }
    getAll(elements, Use.READ);
  }

  /** As {@link ElementIndex#held}; fields that have expired do not stand in its way. */
  List<Item> held(int most) {
    return index.current().held(most);
  }

  long overdue() {
    return overdue;
  }

  /** How many have been removed. */
  int expired() {
    return expired;
  }

  /** Whether it has writes, and each has removed an expired field or was made quietly. */
  boolean isQuiet() {
    return !isLoud && !isCleared && (isEdited || expired > 0);
  }

  /** Whether every write so far has removed an expired field. */
  boolean hasOnlyExpired() {
    return !isEdited;
  }

  ExecutionContext execution() {
    return execution;
  }

  Stamp stamp() {
    return stamp.get();
  }

  /** The floor and the writes that the stored index knows. */
  ElementContext context() {
    return context;
  }

  void onRead(long elements, long bytes) {
    elementsRead += elements;
    execution.onRead(elements, bytes);
  }

  /** The request has read all elements in earlier steps. */
  void onReadInFull() {
    elementsRead += stored.index().live();
  }

  /** By the whole request so far; an element can count more than once. */
  long elementsRead() {
    return stored.elementsRead() + elementsRead;
  }

  StoredKey stored() {
    return stored;
  }

  long count(ElementKind kind) {
    return counts[kind.code()];
  }

  /** The greatest type of which an element lives; 0 if none does. */
  byte type() {
    return ElementIndex.typeOf(counts);
  }

  /** As {@link #get}; null if it is not in memory. */
  @Nullable KnownElement find(byte[] element, Use use) {
    ElementId id = ElementId.of(stored.key(), element);
    KnownElement known = read.get(id);
    if (known != null && (use == Use.OVERWRITE || known.row().isWhole())) {
      return known;
    }
    StoredRow found = stored.find(id, use);
    if (found == null) {
      return null;
    }
    onRead(1, found.row().sizeBytes());
    known = new KnownElement(id, found, restOf(found.row()));
    if (overdue > 0 && known.hasExpired(execution.nowMillis())) {
      if (expired == ExecutionContext.MAX_EXPIRED) {
        throw overdueFields();
      }
      overdue--;
      expired++;
      counts[ElementKind.FIELD.code()]++;
      write(known, null, null, null);
    }
    read.put(id, known);
    return known;
  }

  private Row restOf(Row row) {
    return isCleared ? row.discard(row.context()) : ElementSieve.sift(row, context);
  }

  /** What is stored under these bytes; one that is to be overwritten must not be shown before. */
  KnownElement get(byte[] element, Use use) {
    KnownElement known = find(element, use);
    if (known == null) {
      throw new CacheMiss();
    }
    return known;
  }

  /** The same for several; those that are not in memory are fetched together. */
  List<KnownElement> getAll(List<byte[]> elements, Use use) {
    List<KnownElement> all = new ArrayList<>(elements.size());
    for (byte[] element : elements) {
      KnownElement known = find(element, use);
      if (known != null) {
        all.add(known);
      }
    }
    if (all.size() < elements.size()) {
      throw new CacheMiss();
    }
    return all;
  }

  /** A command's write; {@link ElementWrites} decides what it records for merges. */
  void edit(
      KnownElement known,
      @Nullable Element element,
      @Nullable Tally tally,
      @Nullable Derivation derivation) {
    isEdited = true;
    isLoud |= !execution.isChangingQuietly();
    write(known, element, tally, derivation);
  }

  private void write(
      KnownElement known,
      @Nullable Element element,
      @Nullable Tally tally,
      @Nullable Derivation derivation) {
    Row before = known.row();
    Sibling fresh =
        element == null ? stamp.get().tombstone() : element.toSibling(stamp.get()).with(tally);
    Row after = before.discard(before.context()).with(fresh.derived(derivation));
    long bytes = known.id().element().length + after.sizeBytes();
    execution.onChanged(bytes);
    writes++;
    writtenBytes += bytes;
    if (logsUndo && known.isChanged()) {
      undo = new Undo(known, before, undo);
    }
    mayWake |= element != null && known.kind().isAwaited() && !Element.isIn(before);
    counts[known.kind().code()] += (element == null ? 0 : 1) - (Element.isIn(before) ? 1 : 0);
    if (!known.isChanged()) {
      changed.add(known);
    }
    index.beforeChange(known);
    known.change(after);
  }

  /** Makes sure that the old rows of all that is overwritten have their values. */
  void requireValues() {
    boolean areResident = true;
    for (KnownElement known : read.values()) {
      if (!known.stored().row().isWhole()) {
        StoredRow whole = stored.find(known.id(), Use.READ);
        areResident &= whole != null;
        known.complete(Objects.requireNonNullElse(whole, known.stored()));
        execution.onRead(0, known.stored().row().sizeBytes());
      }
    }
    if (!areResident) {
      throw new CacheMiss();
    }
  }

  /** Deletes all elements. */
  void clear() {
    // The consumers of a stream that goes get an error.
    mayWake |= type() == Sibling.STREAM;
    // A savepoint may refer to the old list.
    changed = changed.isEmpty() ? changed : new ArrayList<>();
    Arrays.fill(counts, 0);
    overdue = 0;
    index.clear();
    isCleared = true;
    read = new LinkedHashMap<>();
  }

  /** As {@link Draft#takeMayWake}. */
  boolean takeMayWake() {
    boolean taken = mayWake;
    mayWake = false;
    return taken;
  }

  boolean isCleared() {
    return isCleared;
  }

  /** Those with new rows; not to be changed. */
  List<KnownElement> changed() {
    return changed;
  }

  /** The index with all changes, for the orders of one kind. */
  ElementIndex index(ElementKind kind) {
    requireOrders(kind);
    return index.ordering(kind);
  }

  /** As {@link IndexDraft#requirePages}. */
  void requirePages() {
    index.requirePages();
  }

  /** As {@link Draft#expectPages}. */
  void expectPages() {
    index.arePagesResident(0);
  }

  /** Ranks of fields would count those that are {@link #overdue}. */
  void requireOrders(ElementKind kind) {
    if (kind == ElementKind.FIELD && overdue > 0) {
      throw overdueFields();
    }
  }

  private CacheMiss overdueFields() {
    execution.onOverdue();
    return new CacheMiss();
  }
}
