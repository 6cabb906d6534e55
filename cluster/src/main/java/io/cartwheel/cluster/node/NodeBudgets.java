package io.cartwheel.cluster.node;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.memory.MemoryUse;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.ring.ClusterLimits;

/**
 * The ceilings of the budgets for data in transit, which {@link NodeMemory} limits together. All
 * shards and connections share each part, and only one outsized piece may exceed it ({@link
 * ByteBudget}).
 *
 * <ul>
 *   <li>13/32: the transport's, half of it for each direction
 *   <li>5/32: writes at their coordinator
 *   <li>1/32: replies to peers for writes that have been decided, until they have left
 *   <li>6/32: rows of peers that wait to be merged, or committed
 *   <li>3/32: rows that were read from the disk and wait for their loop
 *   <li>2/32: writes that are answered, but still wait for their last owners
 *   <li>1/32: values that have been read, while waiting for other replicas
 *   <li>1/32: answers kept in case a message arrives twice
 * </ul>
 *
 * @param writes at their coordinator
 * @param lingering writes that are answered
 * @param answers kept for duplicate messages
 * @param replies to peers for their writes
 * @param reads values that have been read
 * @param merges rows of peers
 * @param loaded rows from the disk
 */
public record NodeBudgets(
    ByteBudget writes,
    ByteBudget lingering,
    ByteBudget answers,
    ByteBudget replies,
    ByteBudget reads,
    ByteBudget merges,
    ByteBudget loaded) {
  private static final int PARTS = 32;

  static NodeBudgets of(NodeSettings.Limits limits, NodeMemory memory) {
    return new NodeBudgets(
        memory.newBudget(MemoryUse.WRITES, parts(limits, 5)),
        memory.newBudget(MemoryUse.LINGERING, parts(limits, 2)),
        memory.newBudget(MemoryUse.ANSWERS, parts(limits, 1)),
        memory.newBudget(MemoryUse.REPLIES, parts(limits, 1)),
        memory.newBudget(MemoryUse.READS, parts(limits, 1)),
        memory.newBudget(MemoryUse.MERGES, parts(limits, 6)),
        memory.newBudget(MemoryUse.LOADED, parts(limits, 3)));
  }

  /** What notices for clients may take on top of all that, where clients ask for any. */
  static long ofNotices(NodeSettings.Limits limits) {
    return limits.waitingBytes() / PARTS * 4;
  }

  /** What the keys may take on top of all that which this node tracks as their owner. */
  static long ofTrackedKeys(NodeSettings.Limits limits) {
    return parts(limits, PARTS / 4);
  }

  /** What commands on collections may take on top of all that, for elements from the disk. */
  public static ByteBudget ofElements(NodeSettings.Limits limits, NodeMemory memory) {
    return memory.newBudget(MemoryUse.ELEMENTS, parts(limits, PARTS / 2));
  }

  /**
   * The most for the siblings of one key: a seventh of the heap, by default. A row is copied
   * several times between disk and peer.
   */
  public static long ofSiblings(NodeSettings.Limits limits) {
    return Math.max(
        limits.waitingBytes() / 21 * 8, ClusterLimits.rowLimitBytes(limits.maxValueSizeBytes()));
  }

  /** The transport's share. */
  static long ofTransport(NodeSettings.Limits limits) {
    return limits.waitingBytes() / PARTS * 13;
  }

  private static long parts(NodeSettings.Limits limits, int count) {
    return limits.waitingBytes() / PARTS * count;
  }

  /** For the rows that other sites have yet to acknowledge. */
  public static long ofSites(NodeSettings.Limits limits) {
    return limits.waitingBytes() / 8;
  }

  /** The size of the table in which a node notes the last use of each key. */
  static long ofAccessTimes(NodeSettings.Limits limits) {
    return limits.waitingBytes() / 64;
  }

  /** The bytes in which a node remembers the uses and evictions of cached keys. */
  public static long ofCachePolicy(NodeSettings.Limits limits) {
    return limits.rowCacheBytes() / 16;
  }
}
