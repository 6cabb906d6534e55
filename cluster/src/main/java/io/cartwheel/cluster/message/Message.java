package io.cartwheel.cluster.message;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.DotRange;
import io.cartwheel.cluster.version.NamedValue;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.VersionVector;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What nodes say to each other. Every message may be lost, duplicated, delayed or reordered.
 * Requests carry an id that the sender chose, and replies carry the same one; the id's low {@link
 * #SHARD_BITS} bits name the sender's shard, which is where the reply goes. Here is what shards
 * say; what the nodes say of themselves and of the ring is {@link Control}.
 */
public sealed interface Message
    permits Message.Request,
        Message.Reply,
        Message.Batch,
        MergeAll,
        Control,
        CacheMessage,
        SiteMessages.Flush,
        SiteMessages.Publish,
        SiteMessages.Report,
        Message.Count,
        Message.RandomKey,
        Message.Checkpoint,
        Message.Inspect,
        Message.Notify,
        Message.SystemPull,
        Message.SystemPush,
        Message.CompareRoots,
        Message.AboutAttempt {
  int SHARD_BITS = 10;

  /** More than a message takes besides its keys, rows and results. */
  int HEADER_BYTES = 80;

  /** About how many bytes it adds to a {@link Batch}; more than any limit if it travels alone. */
  default long batchedBytes() {
    return Long.MAX_VALUE;
  }

  /**
   * The messages of the request path that a shard has for one peer in one turn of its loop. Each is
   * handled, in order, as if it had come alone.
   *
   * @param messages 1 to {@link #MAX_MESSAGES}
   */
  record Batch(List<Message> messages) implements Message {
    /** So many rows can be prefetched at once. */
    public static final int MAX_MESSAGES = 64;
  }

  /** A message that one partition's shard handles. */
  sealed interface Request extends Message {
    long id();

    int partition();

    /** The epoch of the partition's entry at the sender. */
    long epoch();
  }

  /** A message handled by the shard that sent the request with this id. */
  sealed interface Reply extends Message {
    long id();

    /** The index of that shard. */
    default int shard() {
      return (int) (id() & ((1 << SHARD_BITS) - 1));
    }
  }

  /**
   * Asks for an entry's row, without the values' bytes if {@code versionsOnly}.
   *
   * @param ignoresLocks for repair, whose findings no client sees directly
   */
  record ReadRow(
      long id, int partition, long epoch, EntryId entry, boolean versionsOnly, boolean ignoresLocks)
      implements Request {
    /** For a read, which waits while the key is locked. */
    public ReadRow(long id, int partition, long epoch, EntryId entry, boolean versionsOnly) {
      this(id, partition, epoch, entry, versionsOnly, false);
    }

    @Override
    public long batchedBytes() {
      return HEADER_BYTES + KeyedRow.sizeOf(entry, Row.EMPTY);
    }
  }

  /** The row as the sender holds it, empty if it has none. */
  record RowRead(long id, boolean current, Row row) implements Reply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + row.sizeBytes();
    }
  }

  /**
   * Asks whether the receiver holds one sibling of an entry, this one, and no other.
   *
   * @param actor of the sibling's dot
   * @param counter of that dot; 0 to ask whether the receiver holds no sibling at all
   */
  record CheckRow(long id, int partition, long epoch, EntryId entry, long actor, long counter)
      implements Request {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + KeyedRow.sizeOf(entry, Row.EMPTY);
    }
  }

  /** Whether it is as the asker says. */
  record RowChecked(long id, boolean current, boolean same) implements Reply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES;
    }
  }

  /**
   * Asks to merge rows into the receiver's in one step, all or none. It is the one message that
   * changes a replica: replication, read repair, hints and anti-entropy all send it.
   *
   * @param rows of one write, or a single one
   * @param readTime hybrid time at which the sender read or made the row
   * @param passesOver whether the attempt that made the row has passed over owners that come before
   *     the sender; they may have missed it, and the receiver tells those that it can reach
   * @param hintFor the owner for which the receiver keeps the row until that owner has it; null for
   *     none
   * @param toDisk whether to answer only once the row is on the disk, whatever its keyspace asks;
   *     for a single row
   * @param replies to writes that the receiver has forwarded, and of which these are the rows. They
   *     hold once the receiver has stored the rows
   */
  record Merge(
      long id,
      int partition,
      long epoch,
      List<KeyedRow> rows,
      long readTime,
      boolean passesOver,
      @Nullable NodeName hintFor,
      boolean toDisk,
      List<Forwarded> replies)
      implements Request {
    /** Of a single row, without replies. */
    public Merge(
        long id,
        int partition,
        long epoch,
        EntryId entry,
        Row row,
        long readTime,
        boolean passesOver,
        @Nullable NodeName hintFor,
        boolean toDisk) {
      this(
          id,
          partition,
          epoch,
          List.of(new KeyedRow(entry, row)),
          readTime,
          passesOver,
          hintFor,
          toDisk,
          List.of());
    }

    /** The same under another id. */
    public Merge as(long otherId) {
      return new Merge(
          otherId, partition, epoch, rows, readTime, passesOver, hintFor, toDisk, replies);
    }

    /** Of the first row. */
    public EntryId entry() {
      return rows.get(0).entry();
    }

    /** The first row. */
    public Row row() {
      return rows.get(0).row();
    }

    @Override
    public long batchedBytes() {
      return batchedBytes(rows, replies);
    }

    /** The same for a message that is yet to be made. */
    public static long batchedBytes(List<KeyedRow> rows, List<Forwarded> replies) {
      long bytes = HEADER_BYTES;
      for (int i = 0; i < rows.size(); i++) {
        bytes += rows.get(i).sizeBytes();
      }
      for (int i = 0; i < replies.size(); i++) {
        bytes += replies.get(i).batchedBytes();
      }
      return bytes;
    }
  }

  /** Asks to bring all that the receiver has stored of a partition to its disk. */
  record Sync(long id, int partition, long epoch) implements Request {}

  /** It is on the disk. */
  record Synced(long id) implements Reply {}

  /**
   * The evictions have ended. The requester learns from its own rows which have succeeded.
   *
   * @param obsolete how many victims have another version at the coordinator
   */
  record EvictEnded(long id, int obsolete) implements Reply {}

  /**
   * Tells an owner that a later owner, or a fallback, has coordinated a write: its replica may have
   * missed the write, whatever the state of its connection to that coordinator. There is no answer.
   */
  record PassedOver(long id, int partition, long epoch) implements Request {}

  /**
   * The merge is stored.
   *
   * @param owner whether the sender owns the partition
   * @param keptFor owners for which the sender keeps the row besides; told only where the merge
   *     asked for the disk, because who asks for that may be about to let go of its copy
   * @param heldMore whether the sender held live siblings that the merge did not cover
   * @param held if so, and the merge had a single row: the sender's row, without its values if they
   *     are large. Otherwise empty
   */
  record Merged(
      long id, boolean current, boolean owner, List<NodeName> keptFor, boolean heldMore, Row held)
      implements Reply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + held.sizeBytes();
    }
  }

  /**
   * Hands a client's write to the coordinator.
   *
   * @param entries to be written, all of one slot; more than one if they are decided together
   * @param update what is written, in the front end's encoding
   * @param relayed whether it was already passed on, by a node that found an earlier owner
   *     reachable; it is not passed on again
   */
  record Forward(
      long id,
      int partition,
      long epoch,
      List<? extends EntryId> entries,
      byte[] update,
      Write write,
      boolean relayed)
      implements Request {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES
          + keyBytes(entries)
          + update.length
          + 3L * Long.BYTES * write.past().size();
    }
  }

  /**
   * Hands a client's query on collections to another node; {@link Forwarded} is the reply.
   *
   * @param update the query, in the front end's encoding
   * @param readsSnapshots whether it reads only snapshots that the receiver keeps
   */
  record Query(
      long id,
      int partition,
      long epoch,
      List<? extends EntryId> keys,
      byte[] update,
      RequestId request,
      boolean readsSnapshots)
      implements Request {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + keyBytes(keys) + update.length;
    }
  }

  private static long keyBytes(List<? extends EntryId> keys) {
    long bytes = 0;
    for (int i = 0; i < keys.size(); i++) {
      bytes += KeyedRow.sizeOf(keys.get(i), Row.EMPTY);
    }
    return bytes;
  }

  /**
   * One attempt of a client's write, apart from what it writes.
   *
   * @param kind how the past is found
   * @param past for {@link Kind#CONTEXT} what the writer saw, else empty
   * @param w acknowledgements asked for, 0 for the keyspace's
   * @param request the client's request, the same in every attempt
   * @param firstSent hybrid time at which the first attempt left
   * @param deadline hybrid time after which a coordinator refuses this attempt
   * @param retry whether this is not the first attempt; the receiver then does not forward it
   */
  record Write(
      Kind kind,
      VersionVector past,
      int w,
      RequestId request,
      long firstSent,
      long deadline,
      boolean retry) {

    /** How the past of a write is found. */
    public enum Kind {
      /** It overwrites what its coordinator knows. */
      PLAIN,
      /** It is computed from what its coordinator knows. */
      READ_MODIFY_WRITE,
      /** Its past is the writer's token, exactly. */
      CONTEXT,
      /**
       * It sets elements whatever they hold; only its result, a count, depends on what is there.
       */
      ELEMENT_OVERWRITE;

      /** Whether its result rests on a read quorum. */
      public boolean reads() {
        return this == READ_MODIFY_WRITE || this == ELEMENT_OVERWRITE;
      }

      /** Whether it may be sent again after an attempt that may have been executed. */
      public boolean isRepeatable() {
        return this != READ_MODIFY_WRITE;
      }
    }
  }

  /**
   * How an attempt ended.
   *
   * @param reply empty except for {@link Outcome#DONE}
   * @param clock 0 except for {@link Outcome#LATE}
   */
  record Forwarded(long id, Outcome outcome, byte[] reply, int answered, int needed, long clock)
      implements Reply {
    private static final byte[] NO_REPLY = {};

    /** The request has not been executed. */
    public static Forwarded refusal(long id, Outcome why) {
      return new Forwarded(id, why, NO_REPLY, 0, 0, 0);
    }

    /** The request may have been executed, and nothing more is known. */
    public static Forwarded unknown(long id) {
      return new Forwarded(id, Outcome.NO_QUORUM, NO_REPLY, 0, 1, 0);
    }

    /** Whether the other says the same, to whatever request. */
    public boolean isLike(Forwarded other) {
      return outcome == other.outcome
          && answered == other.answered
          && needed == other.needed
          && clock == other.clock
          && Arrays.equals(reply, other.reply);
    }

    /** The same reply to another request. */
    public Forwarded to(long otherId) {
      return new Forwarded(otherId, outcome, reply, answered, needed, clock);
    }

    @Override
    public long batchedBytes() {
      return HEADER_BYTES + (long) reply.length;
    }

    /** How an attempt ended. */
    public enum Outcome {
      /**
       * The {@code needed} nodes stored it, 0 if it changed nothing; {@code answered} owners have
       * it themselves. {@code reply} is the front end's.
       */
      DONE,
      /** Too few stored it in time; it may still take effect. */
      NO_QUORUM,
      /** Not executed: it came after its deadline; {@code clock} is the receiver's. */
      LATE,
      /** Not executed: the receiver has too much to do. */
      BUSY,
      /** Not executed: the receiver does not serve the partition now. */
      NOT_SERVING,
      /** Not executed: there are already {@code answered} live siblings, the limit. */
      TOO_MANY_SIBLINGS,
      /** Not executed: the receiver's storage engine takes no writes now. */
      STALLED,
      /** Not executed: its reply depends on what replicas hold, and only {@code answered} told. */
      UNREAD,
      /**
       * Not executed: it would store a value, and only {@code answered} of the nodes that it needs
       * have room on their disks.
       */
      NO_SPACE,
      /** Not executed: the rows that it would change do not fit into one message. */
      TOO_LARGE,
      /** Not executed: its update has thrown. */
      DEFECT,
      /** Not executed: a transaction has locked a key. The sender may ask again at once. */
      LOCKED
    }
  }

  /**
   * Asks for the keys from one place (inclusive) up to another (exclusive), each with the versions
   * of its own entry, not with those of its elements.
   *
   * @param database of the keys, or {@link io.cartwheel.cluster.ring.Database#ALL}
   * @param limit about how many keys
   */
  record Scan(
      long id, int partition, long epoch, int database, StorageKey from, StorageKey to, int limit)
      implements Request {}

  /**
   * A page of keys in their order.
   *
   * @param until the page is complete up to here: the end that was asked for, or an earlier place
   */
  record Scanned(long id, boolean current, List<KeyedRow> rows, StorageKey until)
      implements Reply {}

  /**
   * A {@link Scan} that the receiver may answer with {@link NoLiveKeys} instead of its tombstones.
   *
   * @param nowMillis the sender's time, by which expiry is judged
   */
  record ScanIfLive(Scan scan, long nowMillis) implements Request {
    /** The first cluster version with this request and its reply. */
    public static final int SINCE = 2;

    @Override
    public long id() {
      return scan.id();
    }

    @Override
    public int partition() {
      return scan.partition();
    }

    @Override
    public long epoch() {
      return scan.epoch();
    }
  }

  /** The sender's replica of the partition has no live key of the database. */
  record NoLiveKeys(long id, boolean current) implements Reply {}

  /**
   * Asks what the receiver holds of a key and its elements.
   *
   * @param ignoresLocks as for {@link ReadRow}
   */
  record CheckElements(long id, int partition, long epoch, Key key, boolean ignoresLocks)
      implements Request {
    /** For a read, which waits while the key is locked. */
    public CheckElements(long id, int partition, long epoch, Key key) {
      this(id, partition, epoch, key, false);
    }

    @Override
    public long batchedBytes() {
      return HEADER_BYTES + (long) key.bytes().length;
    }
  }

  /** The versions of the key's own row, and what stands for its elements. */
  record ElementsChecked(long id, boolean current, Row head, ElementState state) implements Reply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + head.sizeBytes();
    }
  }

  /**
   * Asks for the elements from one stored name up to another, exclusive.
   *
   * @param removed whether it asks for the names of dead ones instead of the digests of live ones
   */
  record CompareElements(
      long id, int partition, long epoch, Key key, byte[] from, byte[] to, boolean removed)
      implements Request {}

  /**
   * The range, or its beginning, in parts.
   *
   * @param areSingle whether each part is one element; else it goes up to the next, and the first
   *     begins where the range does
   * @param until where the last one ends
   */
  record ElementsCompared(long id, List<ElementPart> parts, boolean areSingle, byte[] until)
      implements Reply {}

  /** What an entry holds: a whole row, or part of one. */
  record KeyedRow(EntryId entry, Row row) {
    /** About how many bytes it takes in a message, or slightly more. */
    public long sizeBytes() {
      return sizeOf(entry, row);
    }

    /**
     * The same for an entry and a row that are not yet together; sizes elsewhere are derived from
     * this.
     */
    public static long sizeOf(EntryId entry, Row row) {
      return entry.key().length + entry.element().length + row.sizeBytes();
    }
  }

  /** Asks how many live rows the receiver counts in these partitions. */
  record Count(long id, List<Integer> partitions) implements Message {}

  /**
   * @param isComplete false while the sender has not finished counting
   * @param counts of the databases of clients that have keys
   */
  record Counted(long id, boolean isComplete, List<KeyCount> counts) implements Reply {}

  /** Asks for a live key of a database that the receiver holds in these partitions. */
  record RandomKey(long id, int database, List<Integer> partitions) implements Message {}

  /**
   * @param key a live key, or null if the search has found none within its limit
   * @param occupied the partitions in which the receiver may hold live keys
   */
  record RandomKeyFound(long id, byte @Nullable [] key, List<Integer> occupied) implements Reply {}

  /**
   * Asks when the receiver's latest copy of its data was complete.
   *
   * @param roundMillis the timestamp for a new checkpoint; 0 only asks for the latest
   */
  record Checkpoint(long id, long roundMillis) implements Message {}

  /**
   * The time of the sender's latest copy.
   *
   * @param lastMillis since 1970; 0 if it has none, or the new one has failed
   */
  record CheckpointTold(long id, long lastMillis) implements Reply {}

  /** An operator's question, in the encoding of the package {@code inspect}. It changes nothing. */
  record Inspect(long id, byte[] question) implements Message {}

  /** The answer, in the same package's encoding. */
  record Inspected(long id, byte[] answer) implements Reply {}

  /** The request was not executed: the receiver knows a later entry of the partition. */
  record StaleEpoch(long id, int partition, PartitionTable.Entry entry) implements Reply {}

  /**
   * The request was not executed: the receiver knows only an earlier entry, or has no table; it has
   * asked for more.
   */
  record NotServing(long id, int partition) implements Reply {}

  /** The request was not executed: the receiver's queues are full, or it came far too late. */
  record Overloaded(long id) implements Reply {}

  /** The key has been locked for a while, and still is. The asker may ask again at once. */
  record Locked(long id) implements Reply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES;
    }
  }

  /**
   * Answers some parts of a {@link MergeAll}. Each bit stands for the part with that id.
   *
   * @param stored the parts that an owner has stored, and of which there is nothing else to tell
   * @param current those of them in whose partition the sender is in sync
   * @param others the replies to further parts, under their ids: refusals, and a {@link Merged}
   *     that tells more
   */
  record MergedAll(long id, long stored, long current, List<Reply> others) implements Reply {
    /** All parts that it answers. */
    public long answered() {
      long parts = stored;
      for (int i = 0; i < others.size(); i++) {
        parts |= 1L << others.get(i).id();
      }
      return parts;
    }

    /** The reply to one of those, as if that had come alone. */
    public Reply replyTo(int part) {
      return (stored & 1L << part) != 0
          ? new Merged(part, (current & 1L << part) != 0, true, List.of(), false, Row.EMPTY)
          : others.stream().filter(other -> other.id() == part).findFirst().orElseThrow();
    }

    @Override
    public long batchedBytes() {
      return others.isEmpty() ? HEADER_BYTES : Long.MAX_VALUE;
    }
  }

  /** A transaction's request to a partition's shard; see {@link TransactionMessages}. */
  sealed interface TransactionRequest extends Request
      permits TransactionMessages.Lock,
          TransactionMessages.Open,
          TransactionMessages.Fetch,
          TransactionMessages.Apply {}

  /** A request from another site; see {@link SiteMessages}. */
  sealed interface SiteRequest extends Request
      permits SiteMessages.Ship, SiteMessages.ListVersions {
    @Override
    default long epoch() {
      return 0;
    }
  }

  /** The reply to one of the {@link SiteMessages}. */
  sealed interface SiteReply extends Reply permits SiteMessages.Done {}

  /** The reply to a transaction's message. */
  sealed interface TransactionReply extends Reply
      permits TransactionMessages.Granted,
          BulkMessages.LockedAll,
          BulkMessages.AppliedAll,
          TransactionMessages.Fetched,
          TransactionMessages.Verdict {}

  /** A message about a whole attempt, for the shard that the attempt's id selects. */
  sealed interface AboutAttempt extends Message
      permits TransactionMessages.Wound,
          BulkMessages.LockAll,
          BulkMessages.ApplyAll,
          TransactionMessages.Inquire,
          TransactionMessages.StoreRecord,
          TransactionMessages.ForgetRecord {
    RequestId attemptId();

    /** The shard for an attempt at a node with so many; at its executor, the one that runs it. */
    static int shardOf(RequestId attemptId, int shards) {
      return (int) (attemptId.sequence() & ((1 << SHARD_BITS) - 1)) % shards;
    }

    @Override
    default long batchedBytes() {
      return HEADER_BYTES;
    }
  }

  /**
   * A batch of notices; it is sent again until it is answered.
   *
   * @param stream drawn by the sending shard at its start
   * @param number greater with each batch of the stream
   */
  record Notify(long id, long stream, long number, List<ClusterEvent> notices) implements Message {}

  /** How many clients each of the notices has reached. */
  record Notified(long id, List<Integer> receivers) implements Reply {}

  /**
   * Asks to be told once when an entry changes.
   *
   * @param nowMillis the sender's time of expiry: what expires later is a change
   */
  record Track(long id, int partition, long epoch, EntryId entry, long nowMillis)
      implements Request {}

  /** The sender will tell. */
  record Tracked(long id) implements Reply {}

  /**
   * Asks for the values of the receiver's system database whose dots a vector does not cover.
   *
   * @param isFirst whether it asks for the first page; {@code known} is then the sender's version
   */
  record SystemPull(long id, boolean isFirst, VersionVector known) implements Message {}

  /**
   * The next of those values.
   *
   * @param version of the sender's copy
   * @param removed in the last page: the dots that the version covers and no value has. Empty if
   *     the asker's version covers the sender's
   */
  record SystemPage(
      long id,
      VersionVector version,
      List<NamedValue> values,
      boolean isLast,
      List<DotRange> removed)
      implements Reply {}

  /**
   * Asks the receiver to pull this version of the system database if it lacks it, and to store it.
   */
  record SystemPush(long id, VersionVector version) implements Message {}

  /** That version is on the sender's disk. */
  record SystemStored(long id) implements Reply {}

  /**
   * Asks in which of these partitions the receiver's hash tree has a different root.
   *
   * @param roots one for each partition, in their order
   * @param ownedNanos for how long the sender has been running with its present partition table. It
   *     does not know of older locks
   */
  record CompareRoots(long id, List<Integer> partitions, List<Long> roots, long ownedNanos)
      implements Message {}

  /**
   * The partitions whose roots differ.
   *
   * @param unready partitions whose trees the sender cannot compare now
   */
  record RootsCompared(long id, List<Integer> differing, List<Integer> unready) implements Reply {}

  /** Asks for the leaves of a partition's tree below those children of the root that differ. */
  record CompareChildren(long id, int partition, long epoch, List<Long> hashes)
      implements Request {}

  /**
   * The leaves below the children that differ.
   *
   * @param children that differ, by their places
   * @param leaves all leaves of the first of these children, then of the next
   */
  record ChildrenCompared(long id, List<Integer> children, List<Long> leaves) implements Reply {}

  /**
   * Lists all entries that the sender holds from one place (inclusive) up to another (exclusive),
   * with their versions.
   *
   * @param full whether the sender has lost its disk, and so asks for dead rows too
   */
  record CompareRows(
      long id,
      int partition,
      long epoch,
      StorageKey from,
      StorageKey to,
      List<KeyedRow> rows,
      boolean full)
      implements Request {}

  /**
   * Where the sender knows more than the asker, and where it knows less.
   *
   * @param readTime hybrid time at which the sender began to read its rows
   * @param until how far it has compared: to the end that was asked for, or an earlier place
   * @param rows entries that bring something to the asker, with their values
   * @param large further such entries, which the asker is to read one by one
   * @param wanted entries of the asker that bring something to the sender
   */
  record RowsCompared(
      long id,
      long readTime,
      StorageKey until,
      List<KeyedRow> rows,
      List<LargeRow> large,
      List<EntryId> wanted)
      implements Reply {}

  /** An entry too large to be sent together with others, and about its size. */
  record LargeRow(EntryId entry, long bytes) {}

  /**
   * Asks the receiver to merge these dead rows into its own, and to say for which of them it then
   * holds nothing else.
   */
  record ConfirmDead(long id, int partition, long epoch, List<KeyedRow> rows) implements Request {}

  /** The entries that the sender has on its disk exactly as it was told, and nothing more. */
  record DeadConfirmed(long id, List<EntryId> entries) implements Reply {}

  /**
   * Tells the receiver to forget these rows, unless they have changed: all owners have had them,
   * and nothing that they hide, for long enough. There is no answer.
   */
  record ForgetDead(long id, int partition, long epoch, List<KeyedRow> rows) implements Request {}

  /**
   * Asks for a {@link TransactionMessages.Verdict} on whether the receiver counts towards the
   * partition's majorities.
   */
  record AskVote(long id, int partition, long epoch) implements Request {}

  /**
   * The giver of a partition passes its vote to the taker, and gets a {@link
   * TransactionMessages.Verdict}.
   *
   * @param epoch of the entry that has made the taker an owner
   * @param directory to which the giver has sent its rows
   */
  record PassVote(long id, int partition, long epoch, long directory) implements Request {}

  /** An executor or a witness cannot know the outcome of a strict attempt, and never will. */
  record Abstention(long id) implements Reply {}
}
