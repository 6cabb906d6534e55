package io.cartwheel.cluster.ring;

/**
 * How far a node is with fetching whole partitions, in a move, a refill or a site's fill. Sizes are
 * those of rows in messages.
 *
 * @param partitionsLeft that it has yet to fetch
 * @param bytes that it has received since it last had none to fetch, or since its start
 * @param bytesLeft estimated from the pages so far
 * @param bytesPerSecond of late
 */
public record Intake(long partitionsLeft, long bytes, long bytesLeft, long bytesPerSecond) {
  /** Of a node that fetches nothing. */
  public static final Intake NONE = new Intake(0, 0, 0, 0);

  /** Of two nodes together. */
  public Intake plus(Intake other) {
    return new Intake(
        partitionsLeft + other.partitionsLeft,
        bytes + other.bytes,
        bytesLeft + other.bytesLeft,
        bytesPerSecond + other.bytesPerSecond);
  }

  /** At the present rate; -1 while nothing arrives. */
  public long secondsLeft() {
    return bytesPerSecond <= 0 ? -1 : (bytesLeft + bytesPerSecond - 1) / bytesPerSecond;
  }
}
