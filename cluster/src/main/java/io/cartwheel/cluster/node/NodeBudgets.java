package io.cartwheel.cluster.node;

import io.cartwheel.cluster.environment.ByteBudget;

/**
 * How a node divides the room on its heap for what waits there. All shards and connections share
 * each part, and only one outsized piece may exceed it ({@link ByteBudget}).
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
record NodeBudgets(
    ByteBudget writes,
    ByteBudget lingering,
    ByteBudget answers,
    ByteBudget replies,
    ByteBudget reads,
    ByteBudget merges,
    ByteBudget loaded) {
  private static final int PARTS = 32;

  static NodeBudgets of(NodeSettings.Limits limits) {
    return new NodeBudgets(
        parts(limits, 5),
        parts(limits, 2),
        parts(limits, 1),
        parts(limits, 1),
        parts(limits, 1),
        parts(limits, 6),
        parts(limits, 3));
  }

  /** What notices for clients may take on top of all that, where clients ask for any. */
  static long ofNotices(NodeSettings.Limits limits) {
    return limits.waitingBytes() / PARTS * 4;
  }

  /** What commands on collections may take on top of all that, for elements from the disk. */
  static ByteBudget ofElements(NodeSettings.Limits limits) {
    return parts(limits, PARTS / 2);
  }

  /** The transport's share. */
  static long ofTransport(NodeSettings.Limits limits) {
    return limits.waitingBytes() / PARTS * 13;
  }

  private static ByteBudget parts(NodeSettings.Limits limits, int count) {
    return new ByteBudget(Math.max(1, limits.waitingBytes() / PARTS * count));
  }
}
