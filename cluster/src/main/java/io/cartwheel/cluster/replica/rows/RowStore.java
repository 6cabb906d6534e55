package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.cache.RowCache;
import io.cartwheel.cluster.replica.rows.commit.GroupCommit;
import io.cartwheel.cluster.replica.rows.commit.RowTable;
import io.cartwheel.cluster.replica.rows.commit.SecondaryIndex;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.replica.rows.load.ColdRows;
import io.cartwheel.cluster.replica.rows.load.RowLoader;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.shard.RowBound;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one shard, on its loop only. What a turn changes is staged: visible to this shard at
 * once, written as one batch in the phase COMMIT, and acknowledged in RELEASE; in that of a later
 * turn if it must be on the disk first (see {@code UnsyncedRows}).
 *
 * <p>A row that is not in memory is read on an I/O thread. Meanwhile, everything that wants the row
 * queues behind the read, in order (see {@link ColdRows}). So no update slips in between, and what
 * was read cannot be out of date by the time it is used.
 *
 * <p>If the engine takes no writes for a while, the batch stays staged and is tried again. Its
 * acknowledgements wait, and so does whoever wants one of its rows. Committed rows can be read as
 * ever. If this lasts, {@link #isStalled} says so, and peers' updates are refused.
 *
 * <p>When the disk breaks, nothing is called any more: requests are never answered.
 */
public final class RowStore {
  /**
   * More than can be of requests that are under way: when so many operations wait for cold rows,
   * the engine has been silent for long, and nobody waits for most of them any more.
   */
  public static final int CROWD = 1 << 15;

  /** So many rows can be {@linkplain #expect expected} at once. */
  public static final int EXPECTED = 64;

  /** What the collections of a shard know of their rows and records, and want of them. */
  public interface ElementIndexes {
    /**
     * As {@link Listener#onStaged}, but before the row can be found.
     *
     * @return whether they add it to the batch themselves, through {@link PackedRecords}
     */
    boolean onStaging(EntryId id, StoredRow before, StoredRow after);

    /**
     * The row of an element or a head whose key is packed; null if it is not, or that is not known
     * yet.
     */
    @Nullable StoredRow findPacked(EntryId id);

    /** Whether the key's record is being read to find out whether it is packed. */
    boolean isReadingRecord(Key key);

    /** Whether the element is known to have a record of its own, if it has a row. */
    boolean isUnpacked(ElementId id);

    /** Runs a task, later, when it is known whether the entry's key is packed. */
    void whenFormKnown(EntryId id, Runnable task);

    /** True only for an element that certainly has no row, unless one is staged. */
    boolean lack(ElementId id);

    /** Whether the values of an element's row are wanted when it is overwritten. */
    boolean keepOldRowOf(ElementId id);
  }

  /** Is told of every staged change, in the step that makes it. */
  public interface Listener {
    /**
     * A row changes.
     *
     * @param before its values may have been left out
     */
    void onStaged(EntryId id, StoredRow before, StoredRow after);

    /** These are about to be staged, as for {@link RowStore#expect}. */
    default void onExpected(List<? extends EntryId> ids, int from, int to) {}
  }

  // Shared with the updates of peers.
  Keyspaces keyspaces;
  final ColdRows cold;
  final GroupCommit commit;
  final ByteBudget merges;
  final StorageMetrics metrics;

  private final BiFunction<Keyspace, Row, Row> vectorLimit;

  private final RowLoader loader;

  private final RowTable table;
  private final PackedRecords records;

  private final List<Listener> listeners = new ArrayList<>();

  /** Which rows certainly do not exist. */
  private Predicate<EntryId> absent = id -> false;

  private @Nullable ElementIndexes indexes;

  /**
   * @param vectorLimit cuts a context that has grown too long; applied to every row that is stored
   * @param limits of what it keeps in memory
   */
  public RowStore(
      EventLoop loop,
      Disk disk,
      Keyspaces keyspaces,
      BiFunction<Keyspace, Row, Row> vectorLimit,
      RowLimits limits) {

    this.keyspaces = keyspaces;
    this.vectorLimit = vectorLimit;

    this.loader = new RowLoader(loop, disk, limits.loaded(), this::onLoaded);
    this.cold = new ColdRows(limits.waiting(), this::load, this::warm, disk.metrics());
    WriteBatch batch = disk.newBatch();
    this.table = new RowTable(batch, limits.newCache());
    this.records = new PackedRecords(table, id -> absent.test(id));
    this.commit = new GroupCommit(loop, disk, table, batch, limits.merges());
    this.merges = limits.merges();
    this.metrics = disk.metrics();
  }

  /**
   * Rows are about to be updated, one after the other: has the processor fetch some of them
   * together. They should be used before the next ones are expected.
   *
   * @param from the first of {@code ids}
   * @return after the last that is expected now
   */
  public int expect(List<? extends EntryId> ids, int from) {
    int to = Math.min(ids.size(), from + EXPECTED);
    table.expect(ids, from, to);
    for (int i = 0; i < listeners.size(); i++) {
      listeners.get(i).onExpected(ids, from, to);
    }
    return to;
  }

  /** The same for a few rows that are about to be read; from any thread. */
  public void expectReads(List<? extends EntryId> ids) {
    table.expect(ids, 0, Math.min(ids.size(), EXPECTED));
  }

  /** Tells the listener of every change from now on. */
  public void listen(Listener listener) {
    listeners.add(listener);
  }

  /** Undoes {@link #listen}; not from within a listener. */
  public void stopListening(Listener listener) {
    listeners.remove(listener);
  }

  /**
   * Asks {@code whoIsAbsent} before it asks the engine: it is true only for an id that certainly
   * has no row.
   */
  public void consult(Predicate<EntryId> whoIsAbsent) {
    absent = whoIsAbsent;
  }

  /** Asks them before it reads an element's row. */
  public void consult(ElementIndexes theirs) {
    indexes = theirs;
  }

  /** For the {@link ElementIndexes} only. */
  public PackedRecords records() {
    return records;
  }

  /** Reads many rows at once of which {@code whoIsShort} says that they are short. */
  public void readManyAtOnce(Predicate<EntryId> whoIsShort) {
    loader.readManyAtOnce(whoIsShort);
  }

  /** Commits what the index has changed together with the rows. */
  public void maintain(SecondaryIndex index) {
    commit.maintain(index);
  }

  /** An index has changed: this turn ends with a commit. */
  public void onIndexChanged() {
    commit.onIndexChanged();
  }

  /**
   * Calls {@code reader} with the current row, {@link StoredRow#ABSENT} if there is none; at once
   * if it is warm. Never refuses: for callers that limit their own requests.
   */
  public void read(EntryId id, Consumer<StoredRow> reader) {
    cold.submit(id, reader, false);
  }

  /** The same for one of many: what is not on the heap, I/O threads read together. */
  public void readAmongMany(EntryId id, Consumer<StoredRow> reader) {
    cold.submit(id, cold.isAwaited(id) ? null : find(id), reader, false);
  }

  /**
   * The current row, {@link StoredRow#ABSENT} if there is none, if it is on the heap and
   * {@linkplain #whenCommitted may be shown} at once; else null.
   */
  public @Nullable StoredRow ifResident(EntryId id) {
    return commit.isShown(id) && !cold.isAwaited(id) ? find(id) : null;
  }

  /**
   * Like {@link #ifResident}, from any thread: so that no loop has to wait for another one's turn
   * to read a row. Null also if the row is just being changed.
   */
  public @Nullable StoredRow tryLocalRead(EntryId id) {
    return table.tryLocalRead(id, commit.shown());
  }

  /** As {@link RowCache#tryLocalReadWhole}; also for a key that seems to be absent. */
  public @Nullable Pack tryLocalReadWhole(Key key) {
    return absent.test(key) ? Pack.EMPTY : cache().tryLocalReadWhole(key, commit.shown());
  }

  /** As {@link io.cartwheel.cluster.shard.LocalRows#latestVersions}. */
  public @Nullable StoredRow latestVersions(EntryId id) {
    if (cold.isAwaited(id)) {
      return null;
    }
    StoredRow versions = table.findVersions(id);
    return versions == null && absent.test(id) ? StoredRow.ABSENT : versions;
  }

  /**
   * The current row, for a step that overwrites it: its values may have been left out. Null if it
   * is not known without the engine, or if something queues for it.
   */
  public @Nullable StoredRow findToOverwrite(EntryId id) {
    if (!(id instanceof ElementId element)) {
      return latestVersions(id);
    }
    if (cold.isAwaited(id)) {
      return null;
    }
    StoredRow packed = findPacked(element);
    StoredRow row = packed != null ? packed : find(id);
    return row != null || (indexes != null && indexes.keepOldRowOf(element))
        ? row
        : table.findDropped(id);
  }

  /**
   * Keeps a task for later if the commit is waiting for an index: more elements would want more
   * pages, and it might never have them all.
   *
   * @return false if it is not waiting; the task is then not run
   */
  public boolean putOff(Runnable task) {
    return commit.putOff(task);
  }

  /** Whether {@link #whenCommitted} would run its task at once. */
  public boolean isCommitted(EntryId id) {
    return commit.isShown(id);
  }

  /** Whether something queues for the row; nothing else may change it then. */
  public boolean isAwaited(EntryId id) {
    return cold.isAwaited(id);
  }

  /** Runs {@code stored} once what has been staged by now is as durable as asked. */
  public void then(Durability durability, Runnable stored) {
    commit.then(durability, stored);
  }

  /**
   * Like {@link #read}.
   *
   * @return false if too many are waiting for cold rows already; {@code reader} is then not called
   */
  public boolean tryRead(EntryId id, Consumer<StoredRow> reader) {
    return cold.submit(id, reader, true);
  }

  /** Like {@link #tryRead}, but the row's values may have been left out. */
  public boolean tryReadVersions(EntryId id, Consumer<StoredRow> reader) {
    StoredRow versions = latestVersions(id);
    if (versions == null) {
      return tryRead(id, reader);
    }
    reader.accept(versions);
    return true;
  }

  /**
   * In one step, reads the rows, lets {@code step} compute what they become, and stages what
   * changed for this turn's commit. The step runs at once if all rows are warm, otherwise when they
   * have been read; nothing comes between. Never refuses: for callers that limit their own
   * requests.
   *
   * @param ids if one is there twice, what {@code step} returns last for it counts
   * @param step turns the rows, in the order of {@code ids}, into the new rows; returning the same
   *     object means no change
   * @param stored called in the phase RELEASE once the rows are as durable as asked, even if
   *     nothing changed
   */
  public void update(
      List<? extends EntryId> ids,
      UnaryOperator<List<StoredRow>> step,
      Durability durability,
      Runnable stored) {
    update(ids, step, durability, stored, null);
  }

  /** The same within a bound, if there is one. */
  public void update(
      List<? extends EntryId> ids,
      UnaryOperator<List<StoredRow>> step,
      Durability durability,
      Runnable stored,
      @Nullable RowBound bound) {
    cold.submit(ids, rows -> apply(ids, rows, step.apply(rows), durability, stored), false, bound);
  }

  long stagedBytes() {
    return table.stagedBytes();
  }

  /**
   * Runs {@code task} when the current row has been committed, and is on the disk if it has to be:
   * usually at once, and in this turn's RELEASE if the row is staged. An answer with a row in it
   * waits for this, because a reader must not see what a crash could still undo.
   */
  public void whenCommitted(EntryId id, Runnable task) {
    commit.whenCommitted(id, task);
  }

  /**
   * Runs {@code task} when what a walk has found by now may be shown: like {@link #whenCommitted},
   * for all rows.
   */
  public void whenAllCommitted(Runnable task) {
    commit.whenAllCommitted(task);
  }

  /**
   * Runs {@code task} at a moment when every change so far is committed and no other has begun: at
   * once, or right after this turn's commit.
   */
  public void atBoundary(Runnable task) {
    commit.atBoundary(task);
  }

  /**
   * Ends all commits, for a stop. From then on the listeners know exactly the rows that the engine
   * has: what is staged later is neither stored nor told to them.
   */
  public void seal(Runnable sealed) {
    commit.seal(
        () -> {
          listeners.clear();
          sealed.run();
        });
  }

  /** Runs {@code task} when every change so far is on the disk, whatever its keyspace asks. */
  public void whenOnDisk(Runnable task) {
    commit.thenOnDisk(task);
  }

  /** Whether rows that must be on the disk have been waiting for that for long. */
  public boolean isDiskSlow() {
    return commit.isDiskSlow();
  }

  /**
   * Whether the engine has taken no writes for so long that nothing more should be written here.
   * Callers that can refuse do so; what is staged anyway has to wait.
   */
  public boolean isStalled() {
    return commit.isStalled() || isCrowded();
  }

  /** Whether so many operations wait for cold rows that more would only take memory. */
  public boolean isCrowded() {
    return cold.waiting() >= CROWD;
  }

  /** Whether those who want many rows should ask for a few at a time, lest it come to that. */
  public boolean isBusyReading() {
    return cold.waiting() >= CROWD / 8;
  }

  /** Whether it {@link #isStalled} for longer than a busy engine takes. */
  public boolean isStalledForLong() {
    return commit.isStalledForLong();
  }

  void apply(
      List<? extends EntryId> ids,
      List<StoredRow> before,
      List<StoredRow> after,
      Durability durability,
      Runnable stored) {
    if (after.size() != ids.size()) {
      throw new IllegalStateException(after.size() + " rows for " + ids.size() + " entries");
    }
    for (int i = 0; i < ids.size(); i++) {
      stage(ids.get(i), before.get(i), after.get(i));
    }
    commit.then(durability, stored);
  }

  /** Stages a row, for a caller that has its present one, and sees to it that a commit comes. */
  // Identity is meant: a step that leaves a row alone returns the row itself.
  @SuppressWarnings("ReferenceEquality")
  public void stage(EntryId id, StoredRow before, StoredRow after) {
    if (after == before) {
      return;
    }
    Keyspace keyspace = keyspaces.of(id);
    Row cut = vectorLimit.apply(keyspace, after.row());
    StoredRow limited = cut == after.row() ? after : new StoredRow(cut, after.mint());
    StoredRow staged = table.findStaged(id);
    StoredRow earlier = staged != null ? staged : before;
    if (limited.equals(earlier)) {
      return;
    }
    table.stage(id, limited, indexes != null && indexes.onStaging(id, earlier, limited));
    commit.onStaged(id, keyspace.fsync() != Keyspace.Fsync.NO);
    cold.onStaged(id, limited);
    for (int i = 0; i < listeners.size(); i++) {
      listeners.get(i).onStaged(id, earlier, limited);
    }
  }

  /** The current row if it is known without the engine, else null. */
  public @Nullable StoredRow find(EntryId id) {
    StoredRow row = table.find(id);
    return row == null && absent.test(id) ? StoredRow.ABSENT : row;
  }

  /** The current row, or null if it has to be read by an I/O thread. */
  public @Nullable StoredRow warm(EntryId id) {
    StoredRow ifResident = find(id);
    if (ifResident != null) {
      return ifResident;
    }
    if (id instanceof ElementId element && indexes != null) {
      StoredRow packed = indexes.findPacked(element);
      if (packed != null || !indexes.isUnpacked(element)) {
        return packed;
      }
      if (indexes.lack(element)) {
        return StoredRow.ABSENT;
      }
    }
    if (id instanceof Key key && indexes != null && indexes.isReadingRecord(key)) {
      return null;
    }
    // A head or a tombstone has no value that could be missing.
    StoredRow versions = table.findDropped(id);
    StoredRow read =
        versions != null && versions.row().isWhole() ? versions : loader.loadIfWarm(id);
    if (read != null) {
      table.keep(id, read);
    }
    return read;
  }

  private @Nullable StoredRow findPacked(EntryId id) {
    return indexes == null ? null : indexes.findPacked(id);
  }

  /**
   * The engine is asked for an element only if its key is known to be unpacked. A head waits for a
   * read of its record that is under way, since a pack brings it along.
   */
  private void load(EntryId id) {
    if (indexes == null
        || (id instanceof ElementId element
            ? indexes.isUnpacked(element)
            : !indexes.isReadingRecord((Key) id))) {
      loader.load(id);
      return;
    }
    indexes.whenFormKnown(
        id,
        () -> {
          StoredRow packed = findPacked(id);
          if (packed == null) {
            loader.load(id);
          } else {
            cold.onLoaded(id, packed);
          }
        });
  }

  private void onLoaded(EntryId id, StoredRow row) {
    table.keep(id, row);
    cold.onLoaded(id, row);
  }

  /** Other keyspaces are in effect, perhaps with other fsync modes. */
  public void onKeyspaces(Keyspaces now) {
    keyspaces = now;
  }

  /** The committed rows that are on the heap. */
  public RowCache cache() {
    return table.committed();
  }
}
