package io.cartwheel.cluster.antientropy;

/**
 * The state of one shard's exchanges with one peer. Immutable.
 *
 * @param due whether an exchange of all shared partitions is to begin, or to go on, as soon as
 *     possible
 * @param running whether an exchange is under way
 * @param completedMillis cluster time at which the last exchange of all shared partitions was
 *     completed; 0 for never
 * @param failed exchanges that ended early since the start
 * @param rowsTaken rows that exchanges have brought here
 * @param rowsGiven rows that exchanges have brought to the peer
 */
public record PeerSync(
    boolean due,
    boolean running,
    long completedMillis,
    long failed,
    long rowsTaken,
    long rowsGiven) {
  public static final PeerSync NONE = new PeerSync(false, false, 0, 0, 0, 0);

  /** Combines the views of two shards; the earlier completion counts. */
  public PeerSync and(PeerSync other) {
    return new PeerSync(
        due || other.due,
        running || other.running,
        Math.min(completedMillis, other.completedMillis),
        failed + other.failed,
        rowsTaken + other.rowsTaken,
        rowsGiven + other.rowsGiven);
  }

  PeerSync withDue(boolean now) {
    return new PeerSync(now, running, completedMillis, failed, rowsTaken, rowsGiven);
  }

  PeerSync withRunning(boolean now) {
    return new PeerSync(due, now, completedMillis, failed, rowsTaken, rowsGiven);
  }

  PeerSync withCompleted(long nowMillis) {
    return new PeerSync(due, running, nowMillis, failed, rowsTaken, rowsGiven);
  }

  PeerSync withFailure() {
    return new PeerSync(due, running, completedMillis, failed + 1, rowsTaken, rowsGiven);
  }

  PeerSync withRows(long taken, long given) {
    return new PeerSync(
        due, running, completedMillis, failed, rowsTaken + taken, rowsGiven + given);
  }
}
