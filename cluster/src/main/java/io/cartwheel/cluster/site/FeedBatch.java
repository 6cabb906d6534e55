package io.cartwheel.cluster.site;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.Row;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Changed rows that travel to another site together, and their room in the budget. A large row can
 * be <em>deferred</em>: the batch then keeps only its name, and its state is read again later.
 */
@NullMarked
final class FeedBatch {
  /** What a queued row takes on the heap besides its bytes. */
  private static final int OVERHEAD_BYTES = 160;

  /**
   * @param heapBytes of the row's latest known state
   */
  record Deferred(EntryId entry, long heapBytes) {}

  final long readTime;
  final long vouchedBefore;
  private final ByteBudget budget;
  private final Map<EntryId, KeyedRow> rows = new LinkedHashMap<>();
  private final Map<EntryId, Deferred> deferred = new LinkedHashMap<>();
  private boolean isInFlight;

  FeedBatch(ByteBudget budget, long readTime, long vouchedBefore) {
    this.budget = budget;
    this.readTime = readTime;
    this.vouchedBefore = vouchedBefore;
  }

  static boolean isLarge(KeyedRow row) {
    return heapBytes(row) > ByteBudget.SMALL_BYTES;
  }

  private static long heapBytes(KeyedRow row) {
    return OVERHEAD_BYTES + row.sizeBytes();
  }

  private static long nameBytes(EntryId entry) {
    return heapBytes(new KeyedRow(entry, Row.EMPTY));
  }

  /** Replaces an earlier state of the entry. Without room, the batch is left without any. */
  boolean tryPut(KeyedRow row) {
    forgetDeferred(row.entry());
    giveBack(rows.put(row.entry(), row));
    boolean hasRoom = budget.take(heapBytes(row));
    if (!hasRoom) {
      rows.remove(row.entry());
    }
    return hasRoom;
  }

  /** Like {@link #tryPut}, but needs room only for the name. */
  boolean tryDefer(KeyedRow row) {
    EntryId entry = row.entry();
    giveBack(rows.remove(entry));
    boolean hasRoom = isDeferred(entry) || budget.take(nameBytes(entry));
    if (hasRoom) {
      deferred.put(entry, new Deferred(entry, heapBytes(row)));
    }
    return hasRoom;
  }

  boolean isDeferred(EntryId entry) {
    return deferred.containsKey(entry);
  }

  @Nullable Deferred firstDeferred() {
    return deferred.isEmpty() ? null : deferred.values().iterator().next();
  }

  /** Returns whether the entry was deferred. */
  boolean forgetDeferred(EntryId entry) {
    boolean wasDeferred = deferred.remove(entry) != null;
    if (wasDeferred) {
      budget.giveBack(nameBytes(entry));
    }
    return wasDeferred;
  }

  boolean hasLargeRow() {
    return rows.values().stream().anyMatch(FeedBatch::isLarge);
  }

  /** Returns the rows that are not deferred; they are in flight until {@link #dropRows}. */
  List<KeyedRow> beginFlight() {
    isInFlight = true;
    return List.copyOf(rows.values());
  }

  boolean hasInFlight(EntryId entry) {
    return isInFlight && rows.containsKey(entry);
  }

  void dropRows() {
    isInFlight = false;
    rows.values().forEach(this::giveBack);
    rows.clear();
  }

  void dropAll() {
    dropRows();
    List.copyOf(deferred.keySet()).forEach(this::forgetDeferred);
  }

  boolean isEmpty() {
    return rows.isEmpty() && deferred.isEmpty();
  }

  private void giveBack(@Nullable KeyedRow row) {
    if (row != null) {
      budget.giveBack(heapBytes(row));
    }
  }
}
