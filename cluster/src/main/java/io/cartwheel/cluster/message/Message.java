package io.cartwheel.cluster.message;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;

/**
 * What nodes say to each other. Every message may be lost, duplicated, delayed or reordered.
 * Requests carry an id that the sender chose, and replies carry the same one; the id's low {@link
 * #SHARD_BITS} bits name the sender's shard, which is where the reply goes. Here are the kinds of
 * message, by which they are routed, and the refusals that any request can get. Each protocol has a
 * file for its own messages.
 */
public sealed interface Message
    permits Message.Request,
        Message.Reply,
        Message.Batch,
        MergeAll,
        BulkReadMessages.ReadAll,
        Control,
        CacheMessage,
        SiteMessages.Flush,
        SiteMessages.AwaitSites,
        SiteMessages.CheckEmpty,
        SiteMessages.Publish,
        SiteMessages.Report,
        SiteMessages.Fitness,
        SiteMessages.Horizon,
        ScanMessages.Count,
        ScanMessages.RandomKey,
        PointMessages.Question,
        AdminMessages.Checkpoint,
        AdminMessages.Inspect,
        EventMessages.Routed,
        EventMessages.LinkState,
        EventMessages.FindAbandoned,
        SystemMessages.SystemPull,
        SystemMessages.SystemPush,
        ExchangeMessages.CompareRoots,
        Message.Routable,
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
  sealed interface Request extends Message
      permits TransactionRequest,
          SiteRequest,
          ReadMessages.ReadRow,
          ReadMessages.ReadSlices,
          BlockMessages.ReadBlocks,
          ReadMessages.CheckRow,
          ReadMessages.CheckElements,
          ReadMessages.CheckPack,
          ReadMessages.CompareElements,
          MergeMessages.Merge,
          MergeMessages.Sync,
          MergeMessages.PassedOver,
          ForwardMessages.Forward,
          ForwardMessages.Query,
          ScanMessages.Scan,
          ScanMessages.ScanIfLive,
          ScanMessages.ScanLive,
          ScanMessages.ScanPrefix,
          ExchangeMessages.CompareChildren,
          ExchangeMessages.CompareRows,
          ExchangeMessages.ConfirmDead,
          ExchangeMessages.ForgetDead,
          StreamMessages.FetchPage,
          StreamMessages.TakePartition,
          EventMessages.Track,
          EventMessages.AwaitServed,
          VoteMessages.AskVote,
          VoteMessages.AskLoss,
          VoteMessages.Unblock,
          VoteMessages.PassVote {
    long id();

    int partition();

    /** The epoch of the partition's entry at the sender. */
    long epoch();
  }

  /** A message handled by the shard that sent the request with this id. */
  sealed interface Reply extends Message
      permits StaleEpoch,
          NotServing,
          Overloaded,
          Locked,
          Blocked,
          TransactionReply,
          SiteReply,
          CacheMessage.EvictEnded,
          BulkReadMessages.Answers,
          ReadMessages.RowRead,
          ReadMessages.SlicesRead,
          BlockMessages.BlocksRead,
          ReadMessages.RowChecked,
          ReadMessages.ElementsChecked,
          ReadMessages.ElementsCompared,
          MergeMessages.Merged,
          MergeMessages.MergedAll,
          MergeMessages.PatchRefused,
          MergeMessages.Synced,
          ForwardMessages.Forwarded,
          ScanMessages.Scanned,
          ScanMessages.PrefixScanned,
          ScanMessages.NoLiveKeys,
          ScanMessages.Counted,
          ScanMessages.RandomKeyFound,
          ExchangeMessages.RootsCompared,
          ExchangeMessages.ChildrenCompared,
          ExchangeMessages.RowsCompared,
          ExchangeMessages.DeadConfirmed,
          StreamMessages.FetchedPage,
          StreamMessages.Taken,
          StreamMessages.Filling,
          SystemMessages.SystemPage,
          SystemMessages.SystemStored,
          EventMessages.Notified,
          EventMessages.Tracked,
          EventMessages.Admitted,
          EventMessages.Abandoned,
          OrderMessages.Delivery,
          PointMessages.Answer,
          AdminMessages.CheckpointTold,
          AdminMessages.Inspected,
          VoteMessages.LossTold,
          VoteMessages.Unblocked,
          VoteMessages.Abstention {
    long id();

    /** The index of that shard. */
    default int shard() {
      return (int) (id() & ((1 << SHARD_BITS) - 1));
    }
  }

  /** The request was not executed: the receiver knows a later entry of the partition. */
  record StaleEpoch(long id, int partition, PartitionTable.Entry entry) implements Reply {}

  /**
   * The request was not executed: the receiver knows only an earlier entry, or has no table; it has
   * asked for more.
   */
  record NotServing(long id, int partition) implements Reply {}

  /** The request was not executed: the receiver's queues are full, or it came far too late. */
  record Overloaded(long id) implements Reply, Routable {}

  /** The key has been locked for a while, and still is. The asker may ask again at once. */
  record Locked(long id) implements Reply, Routable {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES;
    }
  }

  /**
   * The key has a lock whose executor is missing, and which no timeout ends. Unlike {@link Locked},
   * this comes at once, so the asker pauses before it asks again.
   *
   * @param mayBypass whether a majority of the other owners may serve the key
   */
  record Blocked(long id, boolean mayBypass) implements Reply {}

  /** A transaction's request to a partition's shard; see {@link TransactionMessages}. */
  sealed interface TransactionRequest extends Request
      permits TransactionMessages.Lock,
          TransactionMessages.Open,
          TransactionMessages.LockWithoutValue,
          TransactionMessages.Fetch,
          ReservationMessages.ReserveKey,
          ReservationMessages.HoldKey,
          ReservationMessages.KeepRank,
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
  sealed interface SiteReply extends Reply
      permits SiteMessages.Done, SiteMessages.EmptyChecked, SiteMessages.SitesReached {}

  /** The reply to a transaction's message. */
  sealed interface TransactionReply extends Reply
      permits TransactionMessages.Granted,
          TransactionMessages.GrantedAndAwaited,
          BulkMessages.LockedAll,
          BulkMessages.AppliedAll,
          TransactionMessages.Fetched,
          FetchMessages.LockedAndFetched,
          TransactionMessages.Verdict {}

  /** A message of the bus, which a member may forward; see {@link EventMessages.Routed}. */
  sealed interface Routable extends Message
      permits Overloaded,
          Locked,
          AboutPublication,
          OrderMessages.Delivery,
          EventMessages.Notify,
          EventMessages.Notified,
          EventMessages.Admit,
          EventMessages.Admitted {}

  /** One of the {@link OrderMessages}. Its ticket selects a shard as an attempt's id does. */
  sealed interface AboutPublication extends Routable
      permits OrderMessages.Reserve,
          OrderMessages.Placed,
          OrderMessages.Release,
          OrderMessages.AwaitDelivery {
    RequestId ticket();

    @Override
    default long batchedBytes() {
      return HEADER_BYTES;
    }
  }

  /** A message about a whole attempt, for the shard that the attempt's id selects. */
  sealed interface AboutAttempt extends Message
      permits TransactionMessages.Wound,
          BulkMessages.LockAll,
          BulkMessages.TryLockAll,
          FetchMessages.LockAndFetch,
          BulkMessages.ApplyAll,
          TransactionMessages.Inquire,
          TransactionMessages.StoreRecord,
          TransactionMessages.ForgetRecord,
          TransactionMessages.AskOutcome {
    RequestId attemptId();

    /** The shard for an attempt at a node with so many; at its executor, the one that runs it. */
    static int shardOf(RequestId attemptId, int shards) {
      return (int) (attemptId.sequence() & ((1 << SHARD_BITS) - 1)) % shards;
    }

    /**
     * The number under which members know a gateway's shard: it ends the ids of its attempts, and
     * selects the loop of its lane. Most gateways have one shard, so its index would send them all
     * to the members' first loops. Modulo the gateway's own shards, the number is that index.
     */
    static int shardNumberOf(NodeName gateway, int index, int shards) {
      return Math.floorMod(gateway.hashCode(), (1 << SHARD_BITS) / shards) * shards + index;
    }

    @Override
    default long batchedBytes() {
      return HEADER_BYTES;
    }
  }
}
