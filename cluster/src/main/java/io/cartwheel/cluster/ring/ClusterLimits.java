package io.cartwheel.cluster.ring;

import org.jspecify.annotations.NullMarked;

/**
 * The cluster-wide settings that a node without data needs too. They are fixed at a member, and
 * follow the members at a gateway.
 *
 * @param siblings how many live siblings a key may have
 * @param clockToleranceMillis the nodes agree on the time to within this
 * @param reapFloorMillis a dead row is kept at least this long
 */
@NullMarked
public record ClusterLimits(
    int maxValueBytes, int siblings, long clockToleranceMillis, long reapFloorMillis) {
  /** A row has room for two values and this much. Two such rows fit into any message. */
  private static final int BESIDE_VALUES_BYTES = 1 << 19;

  /** How long clients' writes can make a row of several siblings. */
  public static long rowLimitBytes(long maxValueBytes) {
    return 2 * maxValueBytes + BESIDE_VALUES_BYTES;
  }
}
