package io.cartwheel.cluster.request;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.RelativeExpiry;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a request does to its keys: the contract between a front end and the cluster. The keys'
 * coordinator executes it on a loop, so it must not block.
 *
 * @param <R> its result. The cluster does not look into it, and encodes it only for another node
 */
public interface Update<R> {
  /**
   * Reads and changes the keys. It may be executed again, for instance after a cache miss, so it
   * must have no effect but on {@code keys}.
   */
  R execute(WorkingSet keys);

  /** What the cluster must know of the update before it runs. */
  Traits traits();

  /** The same update for a transaction, where it must do all its work in one step. */
  default Update<R> inTransaction() {
    return this;
  }

  /** The updates that it executes one after the other on these keys; none if it is only one. */
  default List<Command> stepsOn(List<Key> keys) {
    return List.of();
  }

  /** An update, and the keys of its {@link WorkingSet}. */
  record Command(List<Key> keys, Update<?> update) {}

  /**
   * Its result if an earlier attempt of the same request turns out to have been executed.
   *
   * @param again its result now, on what that attempt left
   * @return null if the result depends on what was there before, which nobody knows any more
   */
  default @Nullable R earlierResult(R again) {
    return again;
  }

  /** Receives the request id that the written values will carry; only at the client's node. */
  default void onNamed(RequestId request) {}

  /** Null unless it is the pop of a blocked client that is served together with others. */
  default BlockingQueues.@Nullable Turn turn() {
    return null;
  }

  /** The update as bytes, for another node, where a {@link Decoder} reads them. */
  byte[] encode();

  /** The size of the values that the update carries, which extends its timeouts. */
  default int valueBytes() {
    return 0;
  }

  /** How its result travels back from another node. */
  Codec<R> results();

  /** The binary form of results. */
  interface Codec<R> {
    /** For results that are bytes already. */
    Codec<byte[]> BYTES =
        new Codec<>() {
          @Override
          public byte[] encode(byte[] result) {
            return result;
          }

          @Override
          public byte[] decode(byte[] bytes) {
            return bytes;
          }

          @Override
          public long sizeOf(byte[] result) {
            return result.length;
          }
        };

    byte[] encode(R result);

    R decode(byte[] bytes);

    /** The length of its encoding, or slightly more: the same limit holds at every node. */
    long sizeOf(R result);
  }

  /**
   * Something that has happened to a key, for keyspace notifications.
   *
   * @param key its index in the {@link WorkingSet}
   * @param number as {@link ClusterBus} counts them
   */
  record Event(int key, int number) {}

  /** Reads the front end's encoding of updates; the same on all nodes. */
  interface Decoder {
    /**
     * @throws IllegalArgumentException if the bytes are not an update
     */
    Update<?> decode(byte[] update);
  }

  /** What happens to one key. */
  sealed interface Change {
    Change NONE = new None();
    Change DELETE = new Delete();

    /** The same change with an absolute expiry. */
    static Change resolved(Change change, long nowMillis) {
      if (change instanceof Put put && RelativeExpiry.isRelative(put.expiryMillis)) {
        long expiryMillis = RelativeExpiry.resolve(put.expiryMillis, nowMillis);
        return new Put(put.value, put.type, expiryMillis, put.isIncrement);
      } else if (change instanceof Edit edit && RelativeExpiry.isRelative(edit.expiryMillis)) {
        long expiryMillis = RelativeExpiry.resolve(edit.expiryMillis, nowMillis);
        return new Edit(edit.value, edit.type, expiryMillis, edit.isIncrement);
      }
      return change;
    }

    /** Keeps what was read, with another expiry. */
    static Change expiring(Sibling current, long expiryMillis) {
      return current.isCollection()
          ? new Put(current.value(), current.type(), expiryMillis)
          : new Edit(current.blocks(), current.type(), expiryMillis, true);
    }

    /** The key stays as it is. */
    record None() implements Change {}

    /** Leaves a tombstone; changes nothing if there is neither a row nor a token. */
    record Delete() implements Change {}

    /**
     * Overwrites the key; or, with the value and type of its collection, changes only the expiry.
     *
     * @param expiryMillis absolute or a {@link RelativeExpiry}; {@link
     *     io.cartwheel.cluster.version.Sibling#NO_EXPIRY} for none
     * @param isIncrement whether the value is the string or document that was read plus some
     *     amount, perhaps none; if they are numbers, concurrent amounts add up. Only for a
     *     read-modify-write.
     */
    record Put(byte[] value, byte type, long expiryMillis, boolean isIncrement) implements Change {
      /** Sets a value. */
      public Put(byte[] value, byte type, long expiryMillis) {
        this(value, type, expiryMillis, false);
      }
    }

    /**
     * A {@link Put} of a string or document that shares blocks with the one that was read. Only for
     * a read-modify-write.
     */
    record Edit(BlockString value, byte type, long expiryMillis, boolean isIncrement)
        implements Change {
      /** Sets a string. */
      public Edit(BlockString value, long expiryMillis) {
        this(value, Sibling.STRING, expiryMillis, false);
      }
    }

    /** As in {@link Put}. */
    static boolean isIncrement(Change change) {
      return change instanceof Put put
          ? put.isIncrement
          : (change instanceof Edit edit && edit.isIncrement);
    }

    /** The one change that does the first and then the next, which was decided from its result. */
    static Change both(Change first, Change next) {
      boolean keepsCount = first instanceof None || isIncrement(first);
      if (!keepsCount && next instanceof Put last) {
        return new Put(last.value, last.type, last.expiryMillis);
      } else if (!keepsCount && next instanceof Edit last) {
        return new Edit(last.value, last.type, last.expiryMillis, false);
      }
      return next instanceof None ? first : next;
    }
  }
}
