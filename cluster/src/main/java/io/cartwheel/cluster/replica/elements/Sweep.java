package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.Items;
import io.cartwheel.cluster.replica.rows.RowWalk;
import io.cartwheel.cluster.replica.rows.Walker;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageIterator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Deletes a key's rows below its floor, and the pages that its index has abandoned, as a pass of
 * the {@link Walker}. Replicas sweep independently, because the floor already hides these rows. On
 * the shard's loop only.
 */
final class Sweep {
  private static final int SLICE_PAGES = 512;

  /** How often a sweep that waits for a reader checks again. */
  private static final int POLL_MILLIS = 200;

  /**
   * A sweep of fewer rows costs about as much as the command that caused it. Such sweeps must keep
   * up with the commands, so they run side by side, outside the walker's turns.
   */
  private static final int SMALL_ROWS = 256;

  /** Is told when the sweep has ended. */
  interface Done {
    /**
     * @param deadLeft the approximate number of dead rows that remain
     * @param workedNanos how long it took, without its waits for readers
     */
    void onEnded(long deadLeft, long workedNanos);
  }

  private final OpenKey open;
  private final Walker.Pass pass;
  private final boolean isSmall;
  private final ElementContext context;
  private final long abandonedPages;
  private final BooleanSupplier mustWait;
  private final BooleanSupplier isUrgent;
  private final Done ended;
  private final long begunNanos;
  private long waitedNanos;
  private long deadLeft;

  /**
   * @param mustWait whether a snapshot still needs the dead rows
   * @param isUrgent whether the sweep skips its rests
   */
  Sweep(
      OpenKey open,
      ElementIndex index,
      BooleanSupplier mustWait,
      BooleanSupplier isUrgent,
      Done ended) {
    this.open = open;
    this.pass = open.ports.walker().newPass();
    this.isSmall = index.dead() + index.live() < SMALL_ROWS;
    this.context = index.context();
    this.abandonedPages = index.abandonedPages();
    this.mustWait = mustWait;
    this.isUrgent = isUrgent;
    this.ended = ended;
    this.begunNanos = open.ports.shard().nanos();
    this.deadLeft = index.dead();
  }

  void start() {
    // Pages that are not committed yet would not be found.
    open.ports.rows().then(Durability.BUFFERED, () -> rest(() -> pagesFrom(1)));
  }

  private <T> void read(Consumer<Consumer<T>> reader, ToIntFunction<T> rows, Consumer<T> then) {
    if (isSmall) {
      reader.accept(then);
    } else {
      pass.read(reader, rows, then);
    }
  }

  /** A short slice rests as long as a full one: the engine may have skipped many deletes for it. */
  private void rest(Runnable next) {
    if (isSmall || isUrgent.getAsBoolean()) {
      afterReaders(next);
    } else {
      pass.restAfterDeleting(ElementSlice.MAX_ROWS, () -> afterReaders(next));
    }
  }

  private void afterReaders(Runnable next) {
    if (mustWait.getAsBoolean() || open.pages.isFetchingBelow(abandonedPages)) {
      waitedNanos += TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS);
      open.ports.loop().schedule(POLL_MILLIS, () -> afterReaders(next));
    } else {
      next.run();
    }
  }

  private long workedNanos() {
    return Math.max(0, open.ports.shard().nanos() - begunNanos - waitedNanos);
  }

  private void pagesFrom(long number) {
    if (number >= abandonedPages) {
      rowsFrom(Items.FIRST);
      return;
    }
    read(
        done -> open.ports.disk().onIo(() -> storedPages(number), open.ports.loop(), done),
        List::size,
        this::deletePages);
  }

  private void deletePages(List<Long> found) {
    found.forEach(open.pages::remove);
    open.onChanged();
    long next = found.size() < SLICE_PAGES ? abandonedPages : found.get(SLICE_PAGES - 1) + 1;
    open.ports.rows().then(Durability.BUFFERED, () -> rest(() -> pagesFrom(next)));
  }

  /** On an I/O thread. */
  private List<Long> storedPages(long from) {
    List<Long> numbers = new ArrayList<>();
    try (StorageIterator range =
        open.ports
            .disk()
            .snapshotOfPages(open.pages.placeOf(from), open.pages.placeOf(abandonedPages))) {
      while (numbers.size() < SLICE_PAGES && range.next()) {
        byte[] place = range.key();
        numbers.add(ByteBuffer.wrap(place).getLong(place.length - Long.BYTES));
      }
    }
    return numbers;
  }

  private void rowsFrom(byte[] from) {
    if (Arrays.equals(from, Items.END)) {
      open.read(index -> index, this::end);
      return;
    }
    Set<EntryId> staged = new HashSet<>();
    read(
        done -> {
          open.listen(staged::add);
          ElementSlice.read(
              open, from, Items.END, row -> !ElementSieve.sift(row, context).equals(row), done);
        },
        ElementSlice::rowsRead,
        slice -> sift(slice, staged));
  }

  /** Only those rows are read again that may have changed since the walk. */
  private void sift(ElementSlice slice, Set<EntryId> staged) {
    open.listen(null);
    deadLeft -= slice.found().size();
    List<EntryId> changed = new ArrayList<>();
    for (RowWalk.Found found : slice.found()) {
      if (staged.contains(found.id()) || open.ports.rows().lookup().isAwaited(found.id())) {
        changed.add(found.id());
      } else {
        open.sift(found.id(), found.row(), context);
      }
    }
    IndexRevalidator.sift(open, changed, context, () -> rest(() -> rowsFrom(slice.until())));
  }

  private void end(ElementIndex index) {
    if (open.layout.isUnpacked()) {
      index.onSwept(context.floor(), abandonedPages);
      open.onChanged();
    }
    ended.onEnded(Math.max(0, deadLeft), workedNanos());
  }
}
