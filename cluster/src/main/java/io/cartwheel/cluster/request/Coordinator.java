package io.cartwheel.cluster.request;

import io.cartwheel.cluster.message.ForwardMessages.Write;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.VersionVector;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as a front end sees it: any node serves any key. Methods may be called from any
 * thread. Each calls {@code done} exactly once, within the request timeout: on one of this node's
 * loops, or on the caller's thread before it returns.
 */
public interface Coordinator {

  /** Reads what the replicas hold for one key. */
  void get(GetRequest request, Consumer<Result<Reading>> done);

  /**
   * These keys are about to be read, one after the other. A hint without any effect but on speed:
   * the processor can fetch their rows from memory all at once.
   */
  void expect(List<Key> keys);

  /**
   * Writes keys atomically: those of one slot in one step at their coordinator, others as a
   * transaction. The result is the update's.
   */
  <R> void write(WriteRequest<R> request, Consumer<Result<R>> done);

  /** Reads keys with their elements, and stores nothing. Several slots take a transaction. */
  <R> void query(QueryRequest<R> request, Consumer<Result<R>> done);

  /** Runs a transaction. It may wait for locks for longer than the request timeout. */
  default <R> void transact(TransactionRequest<R> request, Consumer<Result<R>> done) {
    throw new UnsupportedOperationException("transactions");
  }

  /**
   * Begins a reservation, which lets only this caller's transactions pass.
   *
   * @param holdMillis how long it should last at most; the cluster has a limit of its own
   */
  default Reservation reserve(Caller caller, long holdMillis) {
    return Reservation.NONE;
  }

  /** One page of live keys, in order of position. */
  void scan(ScanRequest request, Consumer<Result<ScanPage>> done);

  /**
   * How many live keys these partitions have, as counted by the first reachable owner of each: one
   * count for each database of clients that has any, in order of their numbers.
   */
  void countKeys(PartitionSet partitions, Consumer<Result<List<KeyCount>>> done);

  /** The same for one database. */
  default void count(int database, PartitionSet partitions, Consumer<Result<Long>> done) {
    countKeys(
        partitions,
        keys ->
            done.accept(
                new Result<>(
                    keys.failure() == null ? KeyCount.liveIn(database, keys.value()) : null,
                    keys.failure())));
  }

  /** Some live key of a database in these partitions, or null if there is none. */
  void randomKey(int database, PartitionSet partitions, Consumer<Result<byte @Nullable []>> done);

  /** How many owners certainly hold what was acknowledged, before this call, of some keys. */
  void copies(CopiesRequest request, Consumer<Result<Copies>> done);

  /** A command has found a key, or has not: counts toward the hit rate of its cache, if any. */
  default void onLookedUp(Key key, boolean exists) {}

  /** The keyspace that the key belongs to. */
  Keyspace keyspaceOf(Key key);

  /** The highest consistency level among the keys. */
  default Consistency consistencyOf(List<Key> keys) {
    Consistency level = Consistency.EVENTUAL;
    for (int k = 0; k < keys.size(); k++) {
      level = level.and(keyspaceOf(keys.get(k)).consistency());
    }
    return level;
  }

  /** Effective N of the key: how many copies it really has. 0 while there is no partition table. */
  int copiesOf(Key key);

  /** The time by which this cluster judges expiry, in ms since 1970. */
  long nowMillis();

  /**
   * Whether the node has just started, and {@link #nowMillis} is only its own wall clock. That ends
   * within seconds, even if no peer answers.
   */
  default boolean isAskingForTime() {
    return false;
  }

  /** Whether this is a gateway that expects a new lease soon, so that commands should wait. */
  default boolean awaitsLease() {
    return false;
  }

  /**
   * @param r how many replicas to ask, 0 for the keyspace's r; the caller has checked 1..N
   * @param ranges null for whole values. Otherwise the reading may omit values, and has only their
   *     lengths and {@linkplain Reading#slicesOf these parts}
   */
  record GetRequest(
      EntryId entry, int r, @Nullable List<ByteRange> ranges, boolean wantsToken, Caller caller) {
    public GetRequest(EntryId entry, int r, @Nullable List<ByteRange> ranges) {
      this(entry, r, ranges, false, Caller.NONE);
    }

    public GetRequest(EntryId entry, int r) {
      this(entry, r, null);
    }
  }

  /**
   * @param entries to write, without duplicates; of one slot for {@link Write.Kind#CONTEXT}
   * @param update decides what is written
   * @param past for {@link Write.Kind#CONTEXT}, else empty
   * @param w how many acknowledgements to wait for, 0 for the keyspace's w; the caller has checked
   *     1..N
   * @param firstAttemptTime if it repeats an overwrite of a transaction in doubt, the {@link
   *     Failure.NoQuorum#executedTime} of that transaction; otherwise 0
   * @param caller the client that waits for it
   */
  record WriteRequest<R>(
      List<? extends EntryId> entries,
      Write.Kind kind,
      Update<R> update,
      VersionVector past,
      int w,
      long firstAttemptTime,
      Caller caller) {
    /** A first attempt. */
    public WriteRequest(
        List<? extends EntryId> entries,
        Write.Kind kind,
        Update<R> update,
        VersionVector past,
        int w) {
      this(entries, kind, update, past, w, 0, Caller.NONE);
    }

    public WriteRequest<R> asRetryOf(long hybridTime) {
      return new WriteRequest<>(entries, kind, update, past, w, hybridTime, caller);
    }

    public WriteRequest<R> from(Caller client) {
      return new WriteRequest<>(entries, kind, update, past, w, firstAttemptTime, client);
    }

    public boolean hasToken() {
      return kind == Write.Kind.CONTEXT;
    }

    public boolean isRetry() {
      return firstAttemptTime != 0;
    }

    /** Overwrites whatever the coordinator knows of the keys. */
    public static <R> WriteRequest<R> plain(List<Key> keys, Update<R> update, int w) {
      return new WriteRequest<>(keys, Write.Kind.PLAIN, update, VersionVector.EMPTY, w);
    }

    /** Computed from what the coordinator knows of the keys. */
    public static <R> WriteRequest<R> readModifyWrite(List<Key> keys, Update<R> update, int w) {
      return new WriteRequest<>(keys, Write.Kind.READ_MODIFY_WRITE, update, VersionVector.EMPTY, w);
    }

    /** As {@link Write.Kind#ELEMENT_OVERWRITE}; the update must use elements. */
    public static <R> WriteRequest<R> elementOverwrite(List<Key> keys, Update<R> update, int w) {
      return new WriteRequest<>(keys, Write.Kind.ELEMENT_OVERWRITE, update, VersionVector.EMPTY, w);
    }

    /** Overwrites only what the writer has seen. */
    public static <R> WriteRequest<R> context(
        List<Key> keys, Update<R> update, VersionVector past, int w) {
      return new WriteRequest<>(keys, Write.Kind.CONTEXT, update, past, w);
    }
  }

  /**
   * @param keys without duplicates
   * @param update gets drafts of the keys; what it changes in them is dropped
   * @param place where it may run: {@link #ANY_OWNER}, {@link #COORDINATOR}, {@link #NEAREST_COPY},
   *     or the index in the preference list of the node that keeps the snapshots that it reads. No
   *     replica is asked then
   */
  record QueryRequest<R>(List<Key> keys, Update<R> update, int place, Caller caller) {
    public static final int ANY_OWNER = -1;

    /**
     * For a query that joins or leaves the line of blocked clients, which the coordinator keeps.
     */
    public static final int COORDINATOR = -2;

    /**
     * For a guess: it runs on this node's copy, or else on the coordinator's. It asks no other
     * replica and ignores locks, so what it reads may be stale.
     */
    public static final int NEAREST_COPY = -3;

    public QueryRequest(List<Key> keys, Update<R> update, int place) {
      this(keys, update, place, Caller.NONE);
    }
  }

  /**
   * @param database of the keys, or {@link io.cartwheel.cluster.ring.Database#ALL}
   * @param from the first position, unsigned
   * @param to the end, exclusive; 0 for the end of the ring
   * @param limit about how many keys to return; a page holds all keys of its last {@code
   *     granularityBits} prefix
   * @param granularityBits a page never ends between two positions that share this many top bits
   * @param misses whether the page may miss keys that a read could miss too, because R + W is not
   *     more than N; otherwise enough owners are asked to find every acknowledged write, and the
   *     request is refused as busy while a fallback may have one to deliver
   * @param partitions to search; others are skipped
   * @param types of the keys that are wanted, as their siblings have them
   * @param filter accepts the keys that are wanted, by their versions; strings' values are left out
   * @param includesHidden whether keys whose values have all lost to concurrent writes are wanted
   *     too
   * @param prefix keys without it may be left out, and count towards the limit all the same
   * @param names null, or accepts the keys that are wanted, by their names. Only those then count
   *     towards the limit, and the page goes on until it has enough or has spent its budget
   * @param holdsLocks whether a transaction waits for the page, and keeps its locks meanwhile
   */
  @SuppressWarnings("ArrayRecordComponent")
  record ScanRequest(
      int database,
      long from,
      long to,
      int limit,
      int granularityBits,
      boolean misses,
      PartitionSet partitions,
      IntPredicate types,
      Predicate<Reading> filter,
      boolean includesHidden,
      byte[] prefix,
      @Nullable Predicate<byte[]> names,
      boolean holdsLocks) {
    /** A prefix travels with the request for each partition, so a longer one is cut. */
    private static final int MAX_PREFIX_BYTES = 256;

    /** For keys of all types. */
    public ScanRequest(
        int database,
        long from,
        long to,
        int limit,
        int granularityBits,
        boolean misses,
        PartitionSet partitions) {
      this(
          database,
          from,
          to,
          limit,
          granularityBits,
          misses,
          partitions,
          type -> true,
          key -> true,
          false,
          new byte[0],
          null,
          false);
    }

    /** The same request from another position on. */
    public ScanRequest startingAt(long position) {
      return startingAt(position, limit);
    }

    /** The same request from another position on, and with another {@link #limit}. */
    public ScanRequest startingAt(long position, int pageKeys) {
      return new ScanRequest(
          database,
          position,
          to,
          pageKeys,
          granularityBits,
          misses,
          partitions,
          types,
          filter,
          includesHidden,
          prefix,
          names,
          holdsLocks);
    }

    /** The same request with {@link #includesHidden}. */
    public ScanRequest withHidden() {
      return new ScanRequest(
          database,
          from,
          to,
          limit,
          granularityBits,
          misses,
          partitions,
          types,
          filter,
          true,
          prefix,
          names,
          holdsLocks);
    }

    /** The same request for the keys that these {@link #types} and this {@link #filter} accept. */
    public ScanRequest accepting(IntPredicate wantedTypes, Predicate<Reading> wanted) {
      return new ScanRequest(
          database,
          from,
          to,
          limit,
          granularityBits,
          misses,
          partitions,
          wantedTypes,
          wanted,
          includesHidden,
          prefix,
          names,
          holdsLocks);
    }

    /** The same request with {@link #holdsLocks}. */
    public ScanRequest underLocks() {
      return new ScanRequest(
          database,
          from,
          to,
          limit,
          granularityBits,
          misses,
          partitions,
          types,
          filter,
          includesHidden,
          prefix,
          names,
          true);
    }

    /** The same request with a {@link #prefix}. */
    public ScanRequest withPrefix(byte[] wanted) {
      byte[] cut = Arrays.copyOf(wanted, Math.min(wanted.length, MAX_PREFIX_BYTES));
      return new ScanRequest(
          database,
          from,
          to,
          limit,
          granularityBits,
          misses,
          partitions,
          types,
          filter,
          includesHidden,
          cut,
          names,
          holdsLocks);
    }

    /** The same request with other {@link #names}. */
    public ScanRequest matching(@Nullable Predicate<byte[]> wanted) {
      return new ScanRequest(
          database,
          from,
          to,
          limit,
          granularityBits,
          misses,
          partitions,
          types,
          filter,
          includesHidden,
          prefix,
          wanted,
          holdsLocks);
    }
  }

  /**
   * @param keys the live keys found
   * @param next where the next page starts, 0 if there is none
   */
  record ScanPage(List<Key> keys, long next) {}

  /**
   * The keys in a range whose keyspaces keep {@code n} copies.
   *
   * @param to exclusive
   * @param only the key if it is a single one, else null
   */
  record Span(StorageKey from, StorageKey to, int n, @Nullable Key only) {
    public static Span of(Key key, int n) {
      return new Span(StorageKey.of(key), StorageKey.afterKeyOf(key), n, key);
    }
  }

  /**
   * @param known so many owners had stored each of the writes in question, as {@link Result#owners}
   * @param wanted it need not count further
   * @param onDisk whether owners are to sync, and count only once they have
   */
  record CopiesRequest(Span span, int known, int wanted, boolean onDisk) {}

  /**
   * @param owners at least so many hold the writes
   * @param rest the end of the span, if that has not been looked at; else null
   */
  record Copies(int owners, @Nullable Span rest) {}
}
