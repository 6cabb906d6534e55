package io.cartwheel.cluster.message;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;

/**
 * One attempt at a batch of transactions, as the holder of locks.
 *
 * @param id new for each attempt; its low bits name the executor's shard
 * @param executor the node that runs it
 * @param age hybrid time at which the batch was formed; the same for all its attempts
 * @param witnesses the nodes at which it commits
 * @param directories the ids of the witnesses' data directories, if it is {@linkplain #isStrict
 *     strict}; else empty
 */
public record Attempt(
    RequestId id, NodeName executor, long age, List<NodeName> witnesses, List<Long> directories) {
  /** An attempt that is not strict. */
  public Attempt(RequestId id, NodeName executor, long age, List<NodeName> witnesses) {
    this(id, executor, age, witnesses, List.of());
  }

  /** Whether it may lock strict keys. No timeout decides the outcome for such a lock. */
  public boolean isStrict() {
    return !directories.isEmpty();
  }

  /** What stands for a directory's ID from cluster version 9 on: each lock repeats two of them. */
  public static long shortened(long directory) {
    return directory & 0xffff_ffffL;
  }

  /** Whether the executor has taken this directory for that of a witness. */
  public boolean namesDirectory(long directory) {
    return directories.contains(directory) || directories.contains(shortened(directory));
  }

  /** The same attempt, for questions whose answers need not be final. */
  public Attempt lenient() {
    return isStrict() ? new Attempt(id, executor, age, witnesses) : this;
  }

  /** Whether this one has priority in a conflict. */
  public boolean isOlderThan(Attempt other) {
    return age != other.age ? age < other.age : id.process() < other.id.process();
  }

  /** About how many bytes it takes in a message. */
  long sizeBytes() {
    return 32L
        + (long) Long.BYTES * directories.size()
        + (long) (1 + witnesses.size()) * executor.value().length();
  }
}
