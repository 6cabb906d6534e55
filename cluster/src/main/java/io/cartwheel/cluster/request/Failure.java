package io.cartwheel.cluster.request;

/** Why a request has no result. */
public sealed interface Failure {
  /**
   * Too few replicas answered in time.
   *
   * @param waitedMillis from the request to this answer, by the machine's clock
   * @param executedTime for a transaction in doubt, the hybrid time at which its body ended. Its
   *     own values are no later, and any write that has seen them is later. Otherwise 0
   */
  record NoQuorum(
      int answered, int needed, long waitedMillis, boolean mayTakeEffect, long executedTime)
      implements Failure {
    public NoQuorum(int answered, int needed, long waitedMillis, boolean mayTakeEffect) {
      this(answered, needed, waitedMillis, mayTakeEffect, 0);
    }

    public NoQuorum executedAt(long hybridTime) {
      return new NoQuorum(answered, needed, waitedMillis, mayTakeEffect, hybridTime);
    }
  }

  /** This node or the coordinator has too much to do; nothing was executed. */
  record Busy(String reason) implements Failure {
    /** The coordinator has answered, but has had no room for the request until its deadline. */
    public static final Busy COORDINATOR = new Busy("too many writes at their coordinator");
  }

  /**
   * The request would store a value, but disks are low on space; nothing was executed.
   *
   * @param roomy how many of the {@code needed} nodes have room
   */
  record NoSpace(int roomy, int needed) implements Failure {}

  /** Another site takes the writes of a key; nothing was executed. */
  record ReadOnly(String reason) implements Failure {}

  /** This site is being filled from the others; nothing was executed. */
  record Filling() implements Failure {}

  /** This node is not serving yet; nothing was executed. */
  record NotReady(String reason) implements Failure {
    /** How the reason begins at a gateway, or at a node that has left the ring. */
    public static final String NO_LEASE = "this node has no lease from the members: ";

    /** A count has waited one request timeout for owners that scan their rows after a start. */
    public static final NotReady COUNTING = new NotReady("the keys are still being counted");
  }

  /** The key has as many live siblings as the limit allows; nothing was executed. */
  record TooManySiblings(int count) implements Failure {}

  /** What the write would store does not fit into one message; nothing was executed. */
  record TooLarge() implements Failure {}

  /** The update has thrown at its coordinator, whose log says why; nothing was executed. */
  record Defect() implements Failure {}

  /** The request's {@link Caller} has given it up; nothing was executed. */
  record Abandoned() implements Failure {}

  /** A run of a transaction cannot commit. Only a {@link TransactionRun} returns this. */
  record Aborted() implements Failure {}

  /** A transaction needs more memory than one may take; nothing was written. */
  record TransactionTooLarge(long limitBytes) implements Failure {}

  /** The consistency level of a key rules the request out; nothing was executed. */
  record Unsupported(String reason) implements Failure {}
}
