package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.Items;
import io.cartwheel.cluster.replica.rows.RowWalk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.shard.BackgroundThrottle;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageIterator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Gives back the space of a key's rows below its floor, and of the pages that its index has
 * abandoned. In slices, which yield to clients. Each replica does so by itself: the floor hides
 * what the rows did. On the shard's loop only.
 */
final class Sweep {
  private static final int SLICE_PAGES = 512;

  /** It goes on so soon after a snapshot has gone. */
  private static final int LOOK_MILLIS = 200;

  /**
   * A sweep of fewer rows costs about as much as the command that caused it, and does not yield.
   */
  private static final int SMALL_ROWS = 256;

  private final OpenKey open;
  private final boolean isSmall;
  private final ElementContext context;
  private final long abandonedPages;
  private final BooleanSupplier mustWait;
  private final BooleanSupplier isUrgent;
  private final LongConsumer onEnded;
  private long deadLeft;

  /**
   * @param mustWait whether somebody may still read what is to go
   * @param isUrgent whether it is to go on without yielding
   * @param onEnded gets about how many of the rows that are dead now have had to stay
   */
  Sweep(
      OpenKey open,
      ElementIndex index,
      BooleanSupplier mustWait,
      BooleanSupplier isUrgent,
      LongConsumer onEnded) {
    this.open = open;
    this.isSmall = index.dead() + index.live() < SMALL_ROWS;
    this.context = index.context();
    this.abandonedPages = index.abandonedPages();
    this.mustWait = mustWait;
    this.isUrgent = isUrgent;
    this.onEnded = onEnded;
    this.deadLeft = index.dead();
  }

  void start() {
    // Pages that are not committed yet would not be found.
    open.ports.rows().then(Durability.BUFFERED, () -> afterPause(() -> pagesFrom(1)));
  }

  private void afterPause(Runnable next) {
    BackgroundThrottle admission = open.ports.shard().admission();
    if (!isSmall) {
      admission.onWork();
    }
    if (mustWait.getAsBoolean() || open.pages.isFetchingBelow(abandonedPages)) {
      open.ports.loop().schedule(LOOK_MILLIS, () -> afterPause(next));
    } else if (isSmall || isUrgent.getAsBoolean() || admission.pauseMillis() == 0) {
      next.run();
    } else {
      open.ports.loop().schedule(admission.pauseMillis(), next);
    }
  }

  private void pagesFrom(long number) {
    if (number >= abandonedPages) {
      rowsFrom(Items.FIRST);
      return;
    }
    open.ports
        .disk()
        .onIo(
            () -> storedPages(number),
            open.ports.loop(),
            found -> {
              found.forEach(open.pages::remove);
              open.onChanged();
              long next =
                  found.size() < SLICE_PAGES ? abandonedPages : found.get(SLICE_PAGES - 1) + 1;
              open.ports.rows().then(Durability.BUFFERED, () -> afterPause(() -> pagesFrom(next)));
            });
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
    open.listen(staged::add);
    Slice.read(
        open,
        from,
        Items.END,
        row -> !row.siftedBy(context).equals(row),
        slice -> sift(slice, staged));
  }

  /** Only those rows are read again that may have changed since the walk. */
  private void sift(Slice slice, Set<EntryId> staged) {
    open.listen(null);
    deadLeft -= slice.found().size();
    List<EntryId> changed = new ArrayList<>();
    for (RowWalk.Found found : slice.found()) {
      if (staged.contains(found.id()) || open.ports.rows().isAwaited(found.id())) {
        changed.add(found.id());
      } else {
        open.layout.sift(found.id(), found.row(), context);
      }
    }
    IndexRevalidator.sift(open, changed, context, () -> afterPause(() -> rowsFrom(slice.until())));
  }

  private void end(ElementIndex index) {
    index.onSwept(context.floor(), abandonedPages);
    open.onChanged();
    onEnded.accept(Math.max(0, deadLeft));
  }
}
