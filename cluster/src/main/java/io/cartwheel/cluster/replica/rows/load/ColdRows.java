package io.cartwheel.cluster.replica.rows.load;

import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.RowBound;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The operations that wait for rows to be read. An operation whose rows are all at hand runs at
 * once. Otherwise it joins the queues of all its rows at the same moment, and runs when it heads
 * them all and all rows are there. So operations on one row keep their order, and no two can wait
 * for each other. A row is held here while anything queues for it, and follows what is staged. On
 * the shard's loop only.
 */
public final class ColdRows {

  /** A waiting operation; compared by identity. */
  private static final class Operation {
    final List<? extends EntryId> ids;
    final Set<EntryId> distinctIds;
    final Consumer<List<StoredRow>> body;

    /**
     * So many of its first rows are there, and it heads their queues; that stays so until it runs.
     */
    int ready;

    @Nullable RowBound bound;

    /** Of its rows that are there, if it has a bound. */
    long bytes;

    Operation(List<? extends EntryId> ids, Consumer<List<StoredRow>> body) {
      this.ids = ids;
      this.distinctIds = new LinkedHashSet<>(ids);
      this.body = body;
    }
  }

  /** A row that something waits for. */
  private static final class Slot {
    /** Null until it has been read. */
    @Nullable StoredRow row;

    final Queue<Operation> queue = new ArrayDeque<>();
  }

  private final int maxWaiting;
  private final Consumer<EntryId> loader;
  private final Function<EntryId, @Nullable StoredRow> warm;
  private final StorageMetrics metrics;
  private final Map<EntryId, Slot> slots = new HashMap<>();

  /** How many of the slots are those of each key's elements. */
  private final Map<Key, Integer> elementSlots = new HashMap<>();

  private int waiting;

  /** What all operations with a bound hold. */
  private long boundBytes;

  /**
   * @param maxWaiting how many operations may wait at once, of those that can be refused: each
   *     holds a peer's message, which may carry a whole value
   * @param loader begins to read a row; {@link #onLoaded} follows in a later task
   * @param warm returns the row if it is at hand, else null
   */
  public ColdRows(
      int maxWaiting,
      Consumer<EntryId> loader,
      Function<EntryId, @Nullable StoredRow> warm,
      StorageMetrics metrics) {
    this.maxWaiting = maxWaiting;
    this.loader = loader;
    this.warm = warm;
    this.metrics = metrics;
  }

  /** How many operations wait. */
  public int waiting() {
    return waiting;
  }

  /** Whether anything queues for the row. */
  public boolean isAwaited(EntryId id) {
    return !slots.isEmpty() && slots.containsKey(id);
  }

  /** Whether anything queues for an element of the key. */
  public boolean isAnyElementAwaited(Key key) {
    return !elementSlots.isEmpty() && elementSlots.containsKey(key);
  }

  private void countSlot(EntryId id, int more) {
    if (!(id instanceof Key)) {
      elementSlots.merge(Key.of(id), more, (a, b) -> a + b == 0 ? null : a + b);
    }
  }

  /** The row if it is at hand and nothing queues for it, else null. */
  private @Nullable StoredRow ifResident(EntryId id) {
    return isAwaited(id) ? null : warm.apply(id);
  }

  /** Like {@link #submit(List, Consumer, boolean)}, for one row. */
  public boolean submit(EntryId id, Consumer<StoredRow> body, boolean mayBeRefused) {
    return submit(id, ifResident(id), body, mayBeRefused);
  }

  /**
   * The same where the caller has looked.
   *
   * @param row null if it is to be read, or if something queues for it
   */
  public boolean submit(
      EntryId id, @Nullable StoredRow row, Consumer<StoredRow> body, boolean mayBeRefused) {
    if (row != null) {
      body.accept(row);
      return true;
    }
    List<StoredRow> none = Collections.singletonList(null);
    return await(new Operation(List.of(id), rows -> body.accept(rows.get(0))), none, mayBeRefused);
  }

  /**
   * Runs {@code body} with the rows of {@code ids}, now or as soon as it may.
   *
   * @return false if it would have to wait, may be refused, and too many are waiting already
   */
  public boolean submit(
      List<? extends EntryId> ids, Consumer<List<StoredRow>> body, boolean mayBeRefused) {
    return submit(ids, body, mayBeRefused, null);
  }

  /** The same within a bound, if there is one. */
  public boolean submit(
      List<? extends EntryId> ids,
      Consumer<List<StoredRow>> body,
      boolean mayBeRefused,
      @Nullable RowBound bound) {
    List<StoredRow> rows = new ArrayList<>(ids.size());
    boolean ready = true;
    long bytes = 0;
    for (EntryId id : ids) {
      StoredRow row = ifResident(id);
      ready &= row != null;
      rows.add(row);
      if (bound != null && row != null) {
        bytes += row.row().sizeBytes();
        if (bytes > bound.maxBytes()) {
          bound.onTooLarge().run();
          return true;
        }
      }
    }
    if (ready) {
      body.accept(rows);
      return true;
    }
    if (bound != null && boundBytes + bytes > bound.maxBytes()) {
      bound.onCrowded().run();
      return true;
    }
    Operation operation = new Operation(ids, body);
    operation.bound = bound;
    operation.bytes = bytes;
    return await(operation, rows, mayBeRefused);
  }

  /**
   * @param rows those at hand, null for the others
   */
  private boolean await(Operation operation, List<@Nullable StoredRow> rows, boolean mayBeRefused) {
    if (mayBeRefused && waiting >= maxWaiting) {
      metrics.overloads.inc();
      return false;
    }
    List<? extends EntryId> ids = operation.ids;
    boundBytes += operation.bytes;
    waiting++;
    metrics.waiting.inc();
    Set<EntryId> joined = new LinkedHashSet<>();
    for (int i = 0; i < ids.size(); i++) {
      if (joined.add(ids.get(i))) {
        enqueue(ids.get(i), rows.get(i), operation);
      }
    }
    return true;
  }

  private void enqueue(EntryId id, @Nullable StoredRow warmRow, Operation operation) {
    Slot slot = slots.get(id);
    if (slot == null) {
      slot = new Slot();
      slot.row = warmRow;
      slots.put(id, slot);
      countSlot(id, 1);
      if (warmRow == null) {
        loader.accept(id);
      }
    }
    slot.queue.add(operation);
  }

  /** The slot of a row that something waits for. */
  @SuppressWarnings("NullAway")
  private Slot slotOf(EntryId id) {
    return slots.get(id);
  }

  /** A floor can change a packed element that is still being loaded; its load then finds that. */
  public void onStaged(EntryId id, StoredRow row) {
    Slot slot = slots.get(id);
    if (slot != null && slot.row != null) {
      slot.row = row;
    }
  }

  /** The disk has answered: runs what can run now. */
  public void onLoaded(EntryId id, StoredRow row) {
    slotOf(id).row = row;
    Queue<EntryId> moved = new ArrayDeque<>(List.of(id));
    for (Operation operation : List.copyOf(slotOf(id).queue)) {
      count(operation, row, moved);
    }
    while (!moved.isEmpty()) {
      runFrom(moved.remove(), moved);
    }
  }

  /** One more row of an operation is there; gives the operation up if that is too much. */
  private void count(Operation operation, StoredRow row, Queue<EntryId> moved) {
    RowBound bound = operation.bound;
    if (bound == null) {
      return;
    }
    operation.bytes += row.row().sizeBytes();
    boundBytes += row.row().sizeBytes();
    if (boundBytes > bound.maxBytes()) {
      operation.distinctIds.forEach(its -> slotOf(its).queue.remove(operation));
      moved.addAll(operation.distinctIds);
      onLeft(operation);
      (operation.bytes > bound.maxBytes() ? bound.onTooLarge() : bound.onCrowded()).run();
    }
  }

  private void onLeft(Operation operation) {
    boundBytes -= operation.bytes;
    waiting--;
    metrics.waiting.dec();
  }

  /**
   * Runs what can run at the head of a row's queue, and notes the other rows whose queues moved.
   */
  private void runFrom(EntryId id, Queue<EntryId> moved) {
    Slot slot = slots.get(id);
    while (slot != null && !slot.queue.isEmpty() && mayRun(slot.queue.element())) {
      Operation operation = slot.queue.element();
      List<StoredRow> rows = new ArrayList<>(operation.ids.size());
      for (EntryId its : operation.ids) {
        rows.add(slotOf(its).row);
      }
      for (EntryId its : operation.distinctIds) {
        slotOf(its).queue.remove();
        if (!its.equals(id)) {
          moved.add(its);
        }
      }
      onLeft(operation);
      operation.body.accept(rows);
    }
    // A row that is still being read keeps its slot: no change may pass that read.
    if (slot != null && slot.queue.isEmpty() && slot.row != null) {
      slots.remove(id);
      countSlot(id, -1);
    }
  }

  private boolean mayRun(Operation operation) {
    for (; operation.ready < operation.ids.size(); operation.ready++) {
      Slot slot = slotOf(operation.ids.get(operation.ready));
      if (slot.row == null || slot.queue.element() != operation) {
        return false;
      }
    }
    return true;
  }
}
