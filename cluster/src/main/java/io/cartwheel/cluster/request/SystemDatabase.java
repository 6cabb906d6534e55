package io.cartwheel.cluster.request;

import io.cartwheel.cluster.version.NamedValue;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Small named values that clients cannot reach, and that every node holds in memory and on disk.
 * Each user keeps its names under a prefix, such as {@code scripts/}.
 *
 * <p>Reads and writes need a majority of the members, and also wait a while for all others that are
 * reachable. So in a healthy cluster every node's {@link #contents} show a write when it is
 * acknowledged. A node sees all changes of a write at once, and never before the writes that its
 * edit saw. Writes that overlap in time can be concurrent; see {@link Entry}.
 *
 * <p>A value that must change in one transaction with clients' keys is not kept here, but on the
 * ring, as a key of {@link io.cartwheel.cluster.ring.Database#SYSTEM}.
 *
 * <p>Methods may be called from any thread. Edits, listeners and callbacks run on one of the node's
 * loops and must not block. The edits of one thread run in the order of its calls. The caller
 * bounds how many requests are under way.
 */
public interface SystemDatabase {
  /**
   * This node's copy. It can lack recent writes while the node is cut off, or not {@link
   * #isLoaded}.
   */
  Contents contents();

  /**
   * Whether this process has merged the copies of a majority. Until then it has only what its own
   * disk held, which at a new node is nothing. Loading begins with the first listener or request.
   */
  boolean isLoaded();

  /**
   * Whether {@link #contents} are the cluster's, if perhaps those of an earlier time. A node with a
   * new data directory has no copy until a member has answered it, or it is loaded.
   */
  boolean hasCopy();

  /**
   * Runs the listener once at first, then after each change of {@link #contents}, before that is
   * acknowledged, and when the node has got or loaded its copy.
   */
  void listen(Runnable listener);

  /** Brings this node's copy up to date with all acknowledged writes. */
  void read(Consumer<Result<Contents>> done);

  /**
   * Reads, makes the changes that {@code edit} derives from the result, and waits until a majority
   * has synced them to disk. If the read fails, nothing is changed.
   */
  void write(Function<Contents, List<Change>> edit, Consumer<Result<Contents>> done);

  /**
   * Like {@link #write}, but without a majority it edits what this node knows. It then reports
   * {@link Failure.NoQuorum}, and the changes reach the others later. For values that cannot
   * conflict.
   */
  void writeEvenInMinority(Function<Contents, List<Change>> edit, Consumer<Result<Contents>> done);

  /** What a write does to one name. It replaces the values that its edit saw, and no others. */
  sealed interface Change {
    String name();

    /** The array must not be changed afterwards. */
    record Put(String name, byte[] value) implements Change {}

    /**
     * Wins over a concurrent put. For that it leaves a tombstone, until the name is put or evicted.
     */
    record Delete(String name) implements Change {}

    /** Leaves nothing behind, so a concurrent put survives. */
    record Evict(String name) implements Change {}
  }

  /**
   * What is stored under one name.
   *
   * @param siblings the writes that no other has replaced, at least one, in the same order on all
   *     nodes
   */
  record Entry(List<NamedValue> siblings) {
    /** Several after concurrent puts, which the reader reconciles; none after a deletion. */
    public List<byte[]> values() {
      return siblings.stream().anyMatch(write -> write.value() == null)
          ? List.of()
          : siblings.stream().map(write -> Objects.requireNonNull(write.value())).toList();
    }

    /** The hybrid time of the latest write. */
    public long time() {
      return siblings.stream().mapToLong(NamedValue::time).max().orElseThrow();
    }

    public long sizeBytes() {
      return siblings.stream().mapToLong(NamedValue::sizeBytes).sum();
    }
  }

  /** An immutable snapshot. */
  record Contents(NavigableMap<String, Entry> entries) {
    public static final Contents EMPTY = new Contents(new TreeMap<>());

    public Contents {
      entries = Collections.unmodifiableNavigableMap(entries);
    }

    public @Nullable Entry get(String name) {
      return entries.get(name);
    }

    /** The entries whose names begin with a prefix, deleted ones included. */
    public SortedMap<String, Entry> under(String prefix) {
      return entries.subMap(prefix, prefix + Character.MAX_VALUE);
    }
  }
}
