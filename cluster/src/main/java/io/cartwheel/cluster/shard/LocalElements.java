package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.collection.StoredKey;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.storage.Durability;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The collections of this shard on this node, as its coordinator uses them. On the shard's loop
 * only.
 */
public interface LocalElements {
  /** A key of whatever type; what is fetched of it stays at hand until it is released. */
  Held hold(Key key);

  /**
   * The {@link io.cartwheel.cluster.collection.KeyDigest} of a key and its elements as they are
   * now; empty if that takes the disk.
   */
  OptionalLong digestIfResident(Key key);

  /**
   * The {@linkplain PackRecord fingerprint} of all rows of a key as they are now. It never takes
   * the disk.
   */
  long fingerprint(Key key);

  /** A copy of the key's record; null if the key has no known fingerprint, or has to be held. */
  @Nullable Copy copy(Key key, boolean isForWrites);

  /** What the drafts of a request read. */
  interface Source extends StoredKey {
    /** As {@code stored} in {@link LocalRows#update}, for what has been staged of these entries. */
    void whenStored(List<EntryId> ids, Durability durability, Runnable stored);

    /** Runs the task once no crash can undo what has been read of these keys. */
    void whenShown(List<EntryId> keys, Runnable task);

    /** The head and the elements may be at odds, or some have expired: somebody is to look soon. */
    void onUnsettled();
  }

  /**
   * All rows of a small key at one moment. It holds nothing back, and follows only its own writes.
   * A {@link CacheMiss} means that the request needs the key held.
   */
  interface Copy extends Source {
    long fingerprint();

    boolean isLoaded();

    /** Gets the rows, and tells whether they still were those of the fingerprint; often at once. */
    void load(Consumer<Boolean> done);

    /** Whether the key has not changed since. */
    boolean isCurrent();

    /** Whether a peer with another fingerprint, or none, shows the same elements. */
    boolean knows(ReadMessages.ElementsChecked answer);

    /** As {@link Held#stage}, for a current copy; false if the key has to be held for that. */
    boolean tryStage(List<Draft.Made> rows);

    /** All that it has staged, for the other replicas; null if that is no pack. */
    @Nullable PackSwap swap();
  }

  /** Notes what peers merge into a key, until it is closed. */
  interface ArrivalWatch {
    /** The hybrid time of the oldest value since the last call; {@link Long#MAX_VALUE} if none. */
    long takeOldest();

    void close();
  }

  /** A key that is held. */
  interface Held extends Source {
    /** Once for each time that it was held. */
    void release();

    /** Runs a task, later, when all has come that was not at hand; never if the disk breaks. */
    void whenResident(Runnable task);

    /** Whether there was no room for what was fetched, because of other keys. */
    boolean isCrowded();

    /** Whether this key alone wanted more room than there is. */
    boolean isTooLarge();

    /** Stages what a draft has made in this very step. */
    void stage(List<Draft.Made> rows);

    /** Counts the changes of elements that this node has not stamped itself. */
    long arrivals();

    /** Begins to note the ages of the values that these bring. */
    ArrivalWatch watchArrivals();

    /**
     * Lets go of fetched rows that nobody has used since the last call: a busy key is always held.
     */
    void ageFetched();

    /** Counts the rows that it has handed on and let go. */
    long departures();

    /**
     * Whether this node knows all that a peer held when it answered.
     *
     * @throws CacheMiss as {@link #index} does
     */
    boolean knows(NodeName peer, ReadMessages.ElementsChecked answer);

    /**
     * Merges into this node's rows all that a peer holds now, and they lack.
     *
     * @param done told, later, whether all has come
     */
    void pull(NodeName peer, Consumer<Boolean> done);

    /** For how long this node has been pulling from a peer; 0 if it is not. */
    long pullingNanos(NodeName peer);

    /**
     * A transaction has written the key under this node's actor, and all its rows are here: they
     * count as this node's own writes.
     *
     * @param head the version that it has given the key's own row
     * @param hasRemoved whether it has removed an element
     */
    void adopt(Sibling head, boolean hasRemoved);

    /** There may be writes under this node's actor that it does not have. */
    void disown();
  }
}
