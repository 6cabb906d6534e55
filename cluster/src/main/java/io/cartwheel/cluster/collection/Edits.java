package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.StoredKey.Use;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.version.Count;
import io.cartwheel.cluster.version.Derivation;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.FieldRenewals;
import io.cartwheel.cluster.version.Frontier;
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
 * The elements of a key with the changes of a {@link Draft} laid over them. Most commands change
 * something and are done: the index is copied only for one that then asks for an order.
 */
final class Edits {
  /** About what a {@link Known} takes besides its rows. */
  static final int KNOWN_BYTES = 192;

  /** An element that has been read, whether it is there or not. */
  static final class Known {
    private final ElementId id;
    private StoredRow stored;

    /** With the changes, and without what has been deleted. */
    private Row row;

    /** What the index has. */
    private Row indexed;

    /** It may be a copy, and be asked for any number of times. */
    private @Nullable Element shown;

    private boolean isChanged;

    private Known(ElementId id, StoredRow stored, Row row) {
      this.id = id;
      this.stored = stored;
      this.row = row;
      this.indexed = row;
    }

    ElementId id() {
      return id;
    }

    StoredRow stored() {
      return stored;
    }

    Row row() {
      return row;
    }

    boolean isChanged() {
      return isChanged;
    }

    /** What its row shows; null for nothing. */
    @Nullable Element element() {
      if (shown == null && !row.isEmpty()) {
        shown = Element.of(kind(), kind().nameIn(id.element()), row);
      }
      return shown;
    }

    private ElementKind kind() {
      return ElementKind.ALL.get(id.element()[0]);
    }
  }

  /** The row that an element had before a write, linked to the command's earlier writes. */
  private record Undo(Known known, Row row, @Nullable Undo earlier) {}

  private final StoredKey stored;
  private ExecutionContext execution;
  private final Supplier<Stamp> stamp;
  private final ElementContext context;
  private Map<ElementId, Known> read = new LinkedHashMap<>();
  private List<Known> changed = new ArrayList<>();

  /** The changes that the index lacks. */
  private final List<Known> unindexed = new ArrayList<>();

  private final long[] counts = new long[ElementKind.ALL.size()];
  private ElementIndex index;
  private boolean isIndexOwn;
  private boolean isCleared;

  /**
   * How many fields have expired and are still in the index; they are not counted, and each is
   * removed when it is found.
   */
  private long overdue;

  private int expired;
  private boolean isEdited;
  private long elementsRead;
  private int writes;
  private long writtenBytes;
  private boolean logsUndo;
  private @Nullable Undo undo;

  Edits(StoredKey stored, ExecutionContext execution, Supplier<Stamp> stamp) {
    this.stored = stored;
    this.execution = execution;
    this.stamp = stamp;
    this.index = stored.index();
    this.context = index.context();
    Arrays.setAll(counts, code -> index.count(ElementKind.ALL.get(code)));
  }

  /** See {@link Draft#resume}. The rollback restores the changed rows, but not their index. */
  Runnable resume(ExecutionContext next) {
    List<Known> savedChanged = changed;
    int savedSize = changed.size();
    long[] savedCounts = counts.clone();
    boolean wasCleared = isCleared;
    boolean wasEdited = isEdited;
    execution = next;
    logsUndo = savedSize > 0;
    undo = null;
    return () -> {
      for (Undo write = undo; write != null; write = write.earlier) {
        write.known.row = write.row;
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

  /** How many elements are {@link Known}. */
  int knownCount() {
    return read.size();
  }

  /** Leaves out the fields that have expired; before all else. */
  void hideExpired() {
    overdue = index.expired(execution.nowMillis());
    counts[ElementKind.FIELD.code()] -= overdue;
  }

  /** Removes some of these. */
  void removeExpired(int most, long maxBytes) {
    List<byte[]> elements = new ArrayList<>();
    long bytes = 0;
    for (Item item : index().firstToExpire(Math.min(most, overdue))) {
      if (bytes < maxBytes) {
        elements.add(Items.storedOf(item));
        bytes += Items.expiringBytes(item);
      }
    }
    getAll(elements, Use.READ);
  }

  /** As {@link ElementIndex#held}; fields that have expired do not stand in its way. */
  List<Item> held(int most) {
    return index().held(most);
  }

  long overdue() {
    return overdue;
  }

  /** How many have been removed. */
  int expired() {
    return expired;
  }

  /** Whether every write so far has removed an expired field. */
  boolean hasOnlyExpired() {
    return !isEdited;
  }

  ExecutionContext execution() {
    return execution;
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
  @Nullable Known find(byte[] element, Use use) {
    ElementId id = ElementId.of(stored.key(), element);
    Known known = read.get(id);
    if (known != null && (use == Use.OVERWRITE || known.row.isWhole())) {
      return known;
    }
    StoredRow found = stored.find(id, use);
    if (found == null) {
      return null;
    }
    onRead(1, found.row().sizeBytes());
    known = new Known(id, found, restOf(found.row()));
    if (overdue > 0 && hasExpired(known)) {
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

  private boolean hasExpired(Known known) {
    Element element = known.element();
    return element != null
        && element.expiryMillis() != Sibling.NO_EXPIRY
        && element.expiryMillis() <= execution.nowMillis();
  }

  private Row restOf(Row row) {
    return isCleared ? row.discard(row.context()) : row.siftedBy(context);
  }

  /** What is stored under these bytes; one that is to be overwritten must not be shown before. */
  Known get(byte[] element, Use use) {
    Known known = find(element, use);
    if (known == null) {
      throw new CacheMiss();
    }
    return known;
  }

  /** The same for several; those that are not in memory are fetched together. */
  List<Known> getAll(List<byte[]> elements, Use use) {
    List<Known> all = new ArrayList<>(elements.size());
    for (byte[] element : elements) {
      Known known = find(element, use);
      if (known != null) {
        all.add(known);
      }
    }
    if (all.size() < elements.size()) {
      throw new CacheMiss();
    }
    return all;
  }

  /**
   * Overwrites all that is known of an element.
   *
   * @param element null to remove it
   */
  void put(Known known, @Nullable Element element) {
    isEdited = true;
    // A counter keeps its increments, or they would be added again from a concurrent one.
    // That holds also if this step has deleted the key, as the STORE commands do.
    Row last = isCleared && !known.isChanged ? known.stored.row().siftedBy(context) : known.row;
    Count seen = element != null && last.hasTally() ? Element.countOf(known.kind(), last) : null;
    write(
        known,
        element,
        seen == null ? null : seen.overwritten(writerOf(known.row)),
        element == null ? ofRemoval(known) : ofOverwrite(known));
  }

  private @Nullable Derivation ofRemoval(Known known) {
    return recordsSource(known.kind())
        ? FieldRenewals.ofRemoval(known.row, stamp.get().time())
        : null;
  }

  private @Nullable Derivation ofOverwrite(Known known) {
    return recordsSource(known.kind())
        ? FieldRenewals.ofOverwrite(
            known.row,
            Frontier.of(stamp.get().mint().actor(), stamp.get().time()),
            execution.coordinator().completeness().receivedTime())
        : null;
  }

  /** How to read an element for {@link #removeHidden}. */
  Use useToRemove(ElementKind kind) {
    return recordsSource(kind) ? Use.READ_REMOVED : Use.READ;
  }

  /** Removes an element that is not shown, if another site may have renewed it or its key. */
  void removeHidden(Known known) {
    boolean wentWithKey =
        isCleared
            && !known.isChanged
            && execution.coordinator().isLinked()
            && Element.isIn(known.stored.row().siftedBy(context));
    if (wentWithKey || (recordsSource(known.kind()) && FieldRenewals.mayHaveExpired(known.row))) {
      put(known, null);
    }
  }

  /** As {@link #increment}, for the same value with another expiry. */
  void renew(Known known, Element renewed) {
    isEdited = true;
    if (!recordsSource(known.kind())) {
      increment(known, renewed);
      return;
    }
    Count before = Objects.requireNonNull(Element.countOf(known.kind(), known.row));
    // Any value gets a tally, which keeps the time at which it was set.
    write(
        known,
        renewed,
        before.kept(writerOf(known.row)),
        FieldRenewals.ofRenewal(known.row, stamp.get().time()));
  }

  private boolean recordsSource(ElementKind kind) {
    return kind == ElementKind.FIELD && execution.coordinator().recordsSources();
  }

  /** As {@link #put}, for what was there plus some amount. */
  void increment(Known known, Element sum) {
    isEdited = true;
    ElementKind kind = known.kind();
    Tally tally =
        Count.incremented(
            Element.countOf(kind, known.row), sum.value(), kind.notation(), writerOf(known.row));
    if (tally == null) {
      put(known, sum);
    } else {
      write(known, sum, tally, ofOverwrite(known));
    }
  }

  private Tally.Writer writerOf(Row before) {
    long actor = stamp.get().mint().actor();
    // The row may have forgotten the writes that are under the floor.
    long previousTime = Math.max(before.context().timeOf(actor), context.floor().timeOf(actor));
    return new Tally.Writer(actor, stamp.get().time(), previousTime);
  }

  // Identity is meant: each change makes another row.
  @SuppressWarnings("ReferenceEquality")
  private void write(
      Known known,
      @Nullable Element element,
      @Nullable Tally tally,
      @Nullable Derivation derivation) {
    Row before = known.row;
    Sibling fresh =
        element == null ? stamp.get().tombstone() : element.toSibling(stamp.get()).with(tally);
    Row after = before.discard(before.context()).with(fresh.derived(derivation));
    long bytes = known.id.element().length + after.sizeBytes();
    execution.onChanged(bytes);
    writes++;
    writtenBytes += bytes;
    if (logsUndo && known.isChanged) {
      undo = new Undo(known, before, undo);
    }
    counts[known.kind().code()] += (element == null ? 0 : 1) - (Element.isIn(before) ? 1 : 0);
    known.row = after;
    known.shown = null;
    if (!known.isChanged) {
      known.isChanged = true;
      changed.add(known);
    }
    if (known.indexed == before) {
      unindexed.add(known);
    }
  }

  /** Makes sure that the old rows of all that is overwritten have their values. */
  void requireValues() {
    boolean areResident = true;
    for (Known known : read.values()) {
      if (!known.stored.row().isWhole()) {
        StoredRow whole = stored.find(known.id, Use.READ);
        areResident &= whole != null;
        known.stored = Objects.requireNonNullElse(whole, known.stored);
        execution.onRead(0, known.stored.row().sizeBytes());
      }
    }
    if (!areResident) {
      throw new CacheMiss();
    }
  }

  /** Deletes all elements. */
  void clear() {
    // A savepoint may refer to the old list.
    changed = changed.isEmpty() ? changed : new ArrayList<>();
    unindexed.clear();
    Arrays.fill(counts, 0);
    overdue = 0;
    index = new ElementIndex(new CountedTree(Pages.over(stored::page)));
    isIndexOwn = true;
    isCleared = true;
    read = new LinkedHashMap<>();
  }

  boolean isCleared() {
    return isCleared;
  }

  /** Those with new rows; not to be changed. */
  List<Known> changed() {
    return changed;
  }

  /** The index with all changes, for the orders of one kind. */
  ElementIndex index(ElementKind kind) {
    requireOrders(kind);
    if (kind == ElementKind.FIELD
        && !unindexed.isEmpty()
        && index.canStayPacked(unindexed.size())) {
      followInPack();
    }
    return index();
  }

  /** A small hash is listed in the order of its pack, which is cheaper to copy than to index. */
  private void followInPack() {
    List<Pack.Entry> written = new ArrayList<>(unindexed.size());
    for (Known known : unindexed) {
      written.add(new Pack.Entry(known.id.element(), new StoredRow(known.row, null)));
      known.indexed = known.row;
    }
    unindexed.clear();
    index = index.packedWith(written, Pages.over(stored::page));
    isIndexOwn = true;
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

  private ElementIndex index() {
    if (!unindexed.isEmpty()) {
      if (unindexed.size() > RowChange.TOGETHER) {
        requirePages();
      }
      if (!isIndexOwn) {
        index = index.in(Pages.over(stored::page));
        isIndexOwn = true;
      }
      for (int from = 0; from < unindexed.size(); from += RowChange.TOGETHER) {
        if (!index.tryFollow(unindexedFrom(from))) {
          // Otherwise the command would run again for each page that the later changes miss.
          arePagesResident(from + RowChange.TOGETHER);
          throw new CacheMiss();
        }
      }
      unindexed.forEach(known -> known.indexed = known.row);
      unindexed.clear();
    }
    return index;
  }

  /**
   * Makes sure that the pages which the changes concern are in memory; others are fetched together.
   */
  void requirePages() {
    if (!unindexed.isEmpty() && stored.missesPages() && !arePagesResident(0)) {
      throw new CacheMiss();
    }
  }

  /** For the unindexed changes from this one on; asks for all pages that are not. */
  private boolean arePagesResident(int first) {
    boolean areResident = true;
    for (int from = first;
        from < unindexed.size() && !index.isOnePage();
        from += RowChange.TOGETHER) {
      areResident &= index.canFollow(unindexedFrom(from));
    }
    return areResident;
  }

  private List<RowChange> unindexedFrom(int from) {
    int to = Math.min(unindexed.size(), from + RowChange.TOGETHER);
    List<RowChange> changes = new ArrayList<>(to - from);
    for (int i = from; i < to; i++) {
      Known known = unindexed.get(i);
      changes.add(new RowChange(known.id.element(), known.indexed, known.row));
    }
    return changes;
  }
}
