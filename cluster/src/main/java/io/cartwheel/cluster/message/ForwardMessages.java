package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.Reply;
import io.cartwheel.cluster.message.Message.Request;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.VersionVector;
import java.util.Arrays;
import java.util.List;

/** The messages that pass a client's request to the coordinator of its keys. */
public final class ForwardMessages {
  private ForwardMessages() {}

  /**
   * Hands a client's write to the coordinator.
   *
   * @param entries to be written, all of one slot; more than one if they are decided together
   * @param update what is written, in the front end's encoding
   * @param relayed whether it was already passed on, by a node that found an earlier owner
   *     reachable; it is not passed on again
   * @param digest of the key at the sender, an owner, as its answer to the read-check; or {@link
   *     #NO_DIGEST}
   */
  public record Forward(
      long id,
      int partition,
      long epoch,
      List<? extends EntryId> entries,
      byte[] update,
      Write write,
      boolean relayed,
      long digest)
      implements Request {
    /** A key whose digest happens to be this merely gets the usual read-check. */
    public static final long NO_DIGEST = 0;

    /** Without a digest. */
    public Forward(
        long id,
        int partition,
        long epoch,
        List<? extends EntryId> entries,
        byte[] update,
        Write write,
        boolean relayed) {
      this(id, partition, epoch, entries, update, write, relayed, NO_DIGEST);
    }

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
  public record Query(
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
  public record Write(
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
  public record Forwarded(
      long id, Outcome outcome, byte[] reply, int answered, int needed, long clock)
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
      LOCKED,
      /** Not executed: the key is blocked. Travels as {@link Message.Blocked}, like the next. */
      BLOCKED,
      /** Not executed: the key is blocked at this owner, but the others may be able to serve it. */
      BLOCKED_HERE
    }
  }
}
