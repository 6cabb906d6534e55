package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.ExchangeMessages.CompareRows;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.StreamMessages.FetchPage;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.replica.rows.disk.UnpackingIterator;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.storage.StorageIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The entries of one shard as ranges, to be compared with a peer's. A range is read on an I/O
 * thread, after what is staged has been committed, and {@linkplain WalkQueue one at a time}. On the
 * shard's loop only.
 */
public final class RowRanges {
  /** The most entries on one page of versions; the rest of the range is another page. */
  static final int MAX_ROWS = 1_024;

  static final int MAX_BYTES = 128 << 10;

  private final RowStore rows;
  private final Disk disk;
  private final EventLoop loop;
  private final WalkQueue walks;

  RowRanges(RowStore rows, Disk disk, EventLoop loop) {
    this.rows = rows;
    this.disk = disk;
    this.loop = loop;
    this.walks = new WalkQueue(rows::atBoundary);
  }

  /**
   * Versions of the first entries of a range, in order.
   *
   * @param until all entries before this place that count are here
   */
  public record Page(List<KeyedRow> rows, StorageKey until) {}

  /**
   * Reads a page.
   *
   * @param to exclusive
   * @param counts which keys to include
   */
  public void versions(
      StorageKey from, StorageKey to, Predicate<EntryId> counts, Consumer<Page> then) {
    walks.addOwn(
        () -> disk.walk(from, to, range -> page(range, to, counts), loop, onceCommitted(then)));
  }

  /**
   * Compares what a peer says about its rows in a range with ours.
   *
   * @param nowMillis as in {@link RowComparison#of}
   */
  public void compare(
      CompareRows asked, Predicate<EntryId> counts, long nowMillis, Consumer<RowComparison> then) {
    walks.addForPeer(() ->
        disk.walk(
            asked.from(),
            asked.to(),
            range -> RowComparison.of(range, asked, counts, nowMillis),
            loop,
            onceCopyable(asked.partition(), then)));
  }

  /**
   * Reads a page for a peer's stream.
   *
   * @param maxBytes the page ends once it has this much
   */
  public void page(
      FetchPage asked, int maxBytes, Predicate<EntryId> counts, Consumer<StreamPage> then) {
    walks.addForPeer(() ->
        disk.walk(
            asked.from(),
            asked.to(),
            range -> StreamPage.read(range, asked, maxBytes, counts),
            loop,
            onceCopyable(asked.partition(), then)));
  }

  /**
   * Lists the first rows of a range, in order to change them. The caller closes the result.
   *
   * @param maxBytes about how much of the heap the list may take
   */
  public void watch(
      StorageKey from,
      StorageKey to,
      int maxBytes,
      Predicate<EntryId> counts,
      Consumer<WatchedRange> then) {
    watch(from, to, range -> WatchedRange.list(range, to, maxBytes, counts), then);
  }

  /** As {@link #watch}, but lists a pack as its head alone; such a list cannot drop rows. */
  public void watchKeepingPacks(
      StorageKey from,
      StorageKey to,
      int maxBytes,
      Predicate<EntryId> counts,
      Consumer<WatchedRange> then) {
    Function<UnpackingIterator, WatchedRange.Listing> lister =
        range -> {
          range.keepPacks();
          return WatchedRange.list(range, to, maxBytes, counts);
        };
    watch(from, to, lister, then);
  }

  private void watch(
      StorageKey from,
      StorageKey to,
      Function<UnpackingIterator, WatchedRange.Listing> lister,
      Consumer<WatchedRange> then) {
    WatchedRange watched = new WatchedRange(rows, from, to);
    Consumer<WatchedRange.Listing> onListed =
        listing -> {
          walks.onWalked();
          watched.onListed(listing);
          then.accept(watched);
        };
    walks.addOwn(() -> {
      watched.watch();
      disk.walk(from, to, lister, loop, onListed);
    });
  }

  private <T> Consumer<T> onceCopyable(int partition, Consumer<T> then) {
    return onceCommitted(found -> rows.whenCopyable(partition, () -> then.accept(found)));
  }

  /** A peer must not rely on what a crash could still undo. */
  private <T> Consumer<T> onceCommitted(Consumer<T> then) {
    return found -> {
      walks.onWalked();
      rows.whenAllCommitted(() -> then.accept(found));
    };
  }

  private static Page page(StorageIterator range, StorageKey to, Predicate<EntryId> counts) {
    List<KeyedRow> page = new ArrayList<>();
    long bytes = 0;
    while (range.next()) {
      if (page.size() >= MAX_ROWS || bytes >= MAX_BYTES) {
        return new Page(page, new StorageKey(range.key()));
      }
      EntryId id = RecordDecoder.entryAt(range.key());
      if (counts.test(id)) {
        KeyedRow versions =
            new KeyedRow(id, RecordDecoder.decode(range.value()).row().versionsOnly());
        page.add(versions);
        bytes += versions.sizeBytes();
      }
    }
    return new Page(page, to);
  }
}
