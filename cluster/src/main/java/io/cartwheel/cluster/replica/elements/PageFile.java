package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.collection.tree.LeafRun;
import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.collection.tree.PageTable;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The pages of one key's index: those in memory, and those that the next commit writes. They are
 * stored under the key's place and their number; number 0 has the rest of the index. A commit
 * writes all that have changed, unless the key is busy and has a {@link PageJournal}. On the
 * shard's loop only.
 */
final class PageFile implements Pages {
  /** A key whose pages change again so soon after they were written is busy. */
  private static final long BUSY_NANOS = 100_000_000;

  /** So often it is asked whether a key with a journal is still busy. */
  private static final int REST_MILLIS = 500;

  /** If not, so many bytes of its pages are written each millisecond. */
  private static final int REST_BYTES = 128 << 10;

  /** After so many edits without a page that was fetched or forgotten, all are taken to be here. */
  private static final int LATELY_EDITS = 8_192;

  private final ElementPorts ports;
  private final byte[] place;
  private final Runnable onFetched;
  private final Runnable wantsCommit;
  private final PageJournal.Budget budget;

  private final PageTable resident = new PageTable();

  /** What the next commit deletes. */
  private List<Long> gone = List.of();

  private final NavigableSet<Long> fetching = new TreeSet<>();
  private Consumer<Page> beforeChange = page -> {};
  private @Nullable PageJournal journal;
  private long busyUntilNanos = Long.MIN_VALUE;
  private boolean isRestAwaited;
  private boolean isResting;

  /** Whether a page has changed since the last commit. */
  private boolean isEdited;

  private long editsSinceMiss;

  /**
   * @param onFetched run whenever something has come from the disk
   * @param wantsCommit run when it has pages to write, though nothing has changed
   */
  PageFile(
      ElementPorts ports,
      Key key,
      PageJournal.Budget budget,
      Runnable onFetched,
      Runnable wantsCommit) {
    this.wantsCommit = wantsCommit;
    this.budget = budget;
    this.ports = ports;
    this.place = StorageKey.bytesOf(key);
    this.onFetched = onFetched;
  }

  /** Tells the listener of each page that is about to change. */
  void listen(Consumer<Page> listener) {
    beforeChange = listener;
  }

  byte[] placeOf(long number) {
    return placeOf(place, number);
  }

  static byte[] placeOf(byte[] place, long number) {
    return ByteBuffer.allocate(place.length + Long.BYTES).put(place).putLong(number).array();
  }

  @Override
  public @Nullable Page find(long number) {
    Page page = resident.get(number);
    if (page != null) {
      return page;
    }
    editsSinceMiss = 0;
    // A page changes in place, and an engine may hand out the very array that it keeps.
    fetch(
        number,
        bytes -> resident.add(Page.of(number, bytes == null ? Element.NO_VALUE : bytes.clone())));
    return resident.get(number);
  }

  /**
   * Hands stored bytes to {@code reader}, at once if they are warm, unless they are on their way.
   */
  void fetch(long number, Consumer<byte @Nullable []> reader) {
    if (fetching.contains(number)) {
      return;
    }
    byte[] at = placeOf(number);
    byte[] warm = ports.disk().pageIfWarm(at);
    if (warm != StorageEngine.COLD) {
      read(number, warm, reader);
      return;
    }
    fetching.add(number);
    ports
        .disk()
        .onIo(
            () -> Optional.ofNullable(ports.disk().page(at)),
            ports.loop(),
            found -> {
              fetching.remove(number);
              read(number, found.orElse(null), reader);
              onFetched.run();
            });
  }

  private void read(long number, byte @Nullable [] bytes, Consumer<byte @Nullable []> reader) {
    try {
      reader.accept(bytes);
    } catch (MalformedException damaged) {
      // It never comes.
      fetching.add(number);
      ports.disk().fail(failure(damaged));
    }
  }

  static StorageException failure(MalformedException damaged) {
    return new StorageException(
        "the data directory is damaged, or of a later format: the index of a collection: "
            + damaged.getMessage(),
        damaged);
  }

  /** As {@link #find}, but it fetches nothing. */
  @Nullable Page peek(long number) {
    return resident.get(number);
  }

  /** As {@link PageTable#getShared}. */
  @Nullable Page peekShared(long number) {
    return resident.getShared(number);
  }

  boolean hasMissedLately() {
    return editsSinceMiss < LATELY_EDITS;
  }

  int missing() {
    return fetching.size();
  }

  boolean isFetching() {
    return !fetching.isEmpty();
  }

  /** Whether a page with a lower number is on its way. */
  boolean isFetchingBelow(long number) {
    return !fetching.isEmpty() && fetching.first() < number;
  }

  @Override
  public Page edit(Page page) {
    if (journal == null && !isEdited && isBusy()) {
      beginJournal();
    }
    isEdited = true;
    editsSinceMiss++;
    if (resident.onChanged(page)) {
      if (journal == null) {
        resident.onDue(page.number());
      } else {
        journal.onFirstChange(page.number());
      }
    }
    beforeChange.accept(page);
    return page;
  }

  @Override
  public void add(Page page) {
    resident.onChanged(resident.add(page));
    onReshaped(page);
  }

  @Override
  public void onReshaped(Page page) {
    resident.onDue(page.number());
  }

  @Override
  public void onChanged(byte[] key, @Nullable Item item) {
    if (journal != null) {
      journal.onChanged(key, item);
    }
  }

  @Override
  public void onCleared() {
    if (journal != null) {
      journal.onCleared();
    }
  }

  /** Pages that change from now on may wait. */
  void beginJournal() {
    journal = new PageJournal(resident, budget, place.length);
  }

  boolean hasJournal() {
    return journal != null;
  }

  /** As {@link PageJournal#onReplayed}, after {@link #beginJournal}. */
  void onReplayed(PageJournal.Range records, long sizeBytes) {
    Objects.requireNonNull(journal).onReplayed(records, sizeBytes);
    awaitRest();
  }

  /** As {@link PageTable#hasChanged}. */
  boolean hasChanged(long number) {
    return resident.hasChanged(number);
  }

  @Override
  public void remove(long number) {
    resident.remove(number);
    gone = gone.isEmpty() ? new ArrayList<>() : gone;
    gone.add(number);
  }

  @Override
  public void discard(Page page) {
    beforeChange.accept(page);
    remove(page.number());
  }

  /** As {@link PageTable#keep}. */
  void keep(LeafRun run, byte[] @Nullable [] values) {
    resident.keep(run, values);
  }

  /**
   * May be called again, if the batch is not taken.
   *
   * @return the records of the journal that are stored then; null for none
   */
  PageJournal.@Nullable Range addChangesTo(WriteBatch batch) {
    if (journal != null) {
      journal.shorten(isResting ? REST_BYTES : 0);
      journal.forEachWrite((number, bytes) -> write(batch, number, bytes));
    }
    // Deletes come first: a key that is packed and unpacked in one turn uses its numbers again.
    gone.forEach(number -> write(batch, number, null));
    resident.forEachDue(page -> write(batch, page.number(), page.bytes()));
    return journal == null ? null : journal.range();
  }

  /**
   * @param bytes null to delete what is there
   */
  void write(WriteBatch batch, long number, byte @Nullable [] bytes) {
    if (bytes == null) {
      batch.delete(NodeStore.PAGES, placeOf(number));
    } else {
      batch.put(NodeStore.PAGES, placeOf(number), bytes);
    }
  }

  void onCommitted() {
    resident.onStored();
    gone = List.of();
    if (journal != null && !journal.onCommitted()) {
      journal = null;
    }
    if (isEdited) {
      busyUntilNanos = ports.shard().nanos() + BUSY_NANOS;
      isEdited = false;
    }
    isResting &= journal != null && !isBusy();
    awaitRest();
  }

  /** A key that is no longer busy has its pages written, and needs its journal no more. */
  private void awaitRest() {
    if (journal != null && !isRestAwaited) {
      isRestAwaited = true;
      ports.loop().schedule(isResting ? 1 : REST_MILLIS, this::onMaybeResting);
    }
  }

  private void onMaybeResting() {
    isRestAwaited = false;
    isResting = journal != null && !isBusy();
    if (isResting) {
      wantsCommit.run();
    } else {
      awaitRest();
    }
  }

  private boolean isBusy() {
    return ports.shard().nanos() < busyUntilNanos;
  }

  long sizeBytes() {
    return resident.sizeBytes();
  }

  /** As {@link PageTable#forget}. */
  void forget(long bytes) {
    long before = resident.sizeBytes();
    resident.forget(bytes);
    editsSinceMiss = resident.sizeBytes() < before ? 0 : editsSinceMiss;
  }
}
