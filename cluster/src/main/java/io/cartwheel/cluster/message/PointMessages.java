package io.cartwheel.cluster.message;

import io.cartwheel.cluster.ring.NodeName;
import java.util.List;

/**
 * The messages by which one member leads all through a recovery point. Each question gets an {@link
 * Answer}, and names the point by a hybrid time of that member.
 */
public final class PointMessages {
  private PointMessages() {}

  /** The steps, each of which ends at all members before the next begins. */
  public enum Phase {
    /** The member reserves itself for this point, unless it knows of an obstacle. */
    RESERVE,
    /** It empties its write buffer, so that the pin will not have to wait. */
    FLUSH,
    /** It looks for obstacles again, and shows that it answers promptly. */
    PROBE,
    /** It holds new writes of several rows, and waits for those under way. */
    HOLD,
    /** It waits until it stores no commit record. */
    SETTLE,
    /** It pins its rows. */
    PIN,
    /** It confirms that its hold has lasted, and that it still stores no commit record. */
    VERIFY,
    /** It starts the held writes. */
    RELEASE
  }

  /** A message of the leading member. */
  public sealed interface Question extends Message {
    long id();

    long point();
  }

  public record Step(long id, long point, Phase phase) implements Question {}

  /**
   * All pins together are a consistent snapshot, so the receiver keeps its own.
   *
   * @param timeMillis the cluster's time after the last pin
   * @param dispensable the participants of which any one may be missing when the point is read
   */
  public record Confirm(
      long id,
      long point,
      long timeMillis,
      int pauseMillis,
      List<NodeName> participants,
      List<NodeName> dispensable)
      implements Question {}

  /** The point is skipped, so the receiver ends its hold and drops its pin. */
  public record Cancel(long id, long point, String reason) implements Question {}

  /**
   * @param refusal why the step has failed; empty if it has not
   * @param isFilled false while the sender's data directory lacks rows that its peers have
   * @param recoveredRecords how many commit records it has delivered in place of their executors
   */
  public record Answer(
      long id, String refusal, boolean isFilled, List<NodeName> reachable, long recoveredRecords)
      implements Message.Reply {}
}
