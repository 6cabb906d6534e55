package io.cartwheel.cluster.ring;

/**
 * All quorum arithmetic of one keyspace in one partition, which may have fewer owners than the
 * keyspace asks for. Made by {@link Keyspace#quorums}.
 *
 * @param n how many copies there are
 * @param r how many replicas a read asks
 * @param w how many replicas have stored a write when it is acknowledged
 * @param leastW how many replicas have stored any acknowledged write; less than w during a change
 * @param surplus how many of the replicas own the keys only before or only after a change
 * @param isFloor whether a request's own R or W can only raise a quorum
 */
public record QuorumPolicy(int n, int r, int w, int leastW, int surplus, boolean isFloor) {

  /**
   * The policy whose quorums contain those of both. The shorter list of owners is the start of the
   * longer one, so a quorum must be larger by the owners that lie beyond it.
   */
  QuorumPolicy joint(QuorumPolicy other) {
    int all = Math.max(n, other.n);
    return new QuorumPolicy(
        all,
        all - Math.min(n - r, other.n - other.r),
        all - Math.min(n - w, other.n - other.w),
        Math.min(w, other.w),
        all - Math.min(n, other.n),
        isFloor || other.isFloor);
  }

  /** The keyspace's read quorum. */
  public Quorum read() {
    return new Quorum(r);
  }

  /**
   * The quorum of one read.
   *
   * @param asked its client's R, 0 to leave it to the keyspace
   */
  public Quorum read(int asked) {
    return new Quorum(sizeOf(asked, r));
  }

  /**
   * The quorum of one write.
   *
   * @param asked its client's W, 0 to leave it to the keyspace
   */
  public Quorum write(int asked) {
    return new Quorum(sizeOf(asked, w));
  }

  private int sizeOf(int asked, int usual) {
    return asked == 0
        ? usual
        : Math.max(isFloor ? usual : 1, Math.min(asked, n - surplus) + surplus);
  }

  /** Replicas that intersect every write quorum: at most N - W have missed a write. */
  public Quorum overlap() {
    return new Quorum(n - leastW + 1);
  }

  /** A read quorum that misses no acknowledged write, even if R + W is not more than N. */
  public Quorum strictRead() {
    return read().and(overlap());
  }

  /**
   * The quorum of a scan among all owners of the partition, who may be more than this keyspace's:
   * every owner that is not asked may be one of its own.
   *
   * @param mayMiss whether the scan may miss what a read could miss too
   */
  public Quorum scan(int owners, boolean mayMiss) {
    return new Quorum(owners - n + (mayMiss ? read() : strictRead()).size());
  }

  /**
   * The write quorum that a commit record names, for a partition that has so many owners by now.
   */
  public static Quorum recorded(int w, int owners) {
    return new Quorum(Math.min(w, owners));
  }

  /**
   * The write quorum of a commit record whose keyspace has since lowered its N to this policy's. It
   * leaves out no more owners than the record allowed, and no more than a new write may.
   *
   * @param formerOwners of whom the record asks for {@code recordedW}
   * @param owners how many of them the partition still has
   */
  public Quorum recordedUnderHigherN(int recordedW, int formerOwners, int owners) {
    int mayMiss = Math.max(0, Math.min(formerOwners - recordedW, n - w));
    return recorded(recordedW, owners - mayMiss);
  }

  /** The replicas that hold a lock: a read quorum, and enough for every other one to meet it. */
  public Quorum lock() {
    return read().and(write(0));
  }

  /**
   * Whether an owner that has lost rows or locks must not count. It may if every transaction locks
   * all owners: any quorum then includes one that has lost nothing.
   */
  public boolean needsVotes() {
    return Math.max(r, w) < n;
  }

  /** Half of the owners, rounded up: a majority of three, but either one of two. */
  public Quorum half() {
    return new Quorum((n + 1) / 2);
  }

  /** Every owner. */
  public Quorum all() {
    return new Quorum(n);
  }

  /** The policy for rows of two keyspaces with the same owners that are replicated together. */
  public QuorumPolicy and(QuorumPolicy other) {
    return other.w > w ? other : this;
  }
}
