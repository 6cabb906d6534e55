package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Says what is wrong with a member, as far as this node knows. On the control loop. */
@NullMarked
public final class MemberFaults {
  /** What a piece of work needs of a member. */
  public enum Need {
    /** The member answers and commits; a nearly full disk still allows that. */
    ANSWERS,
    /** The member also stores values. */
    SPACE
  }

  public static final String FLAPPING = "keeps losing contact";

  /** Fewer losses of contact in a row are ordinary restarts. */
  private static final int FLAPPING_LOSSES = 3;

  private record Losses(long count, long lastNanos) {}

  private final Ring ring;
  private final Clock clock;
  private final long windowNanos;
  private final Map<NodeName, Losses> losses = new TreeMap<>();

  /**
   * @param windowMillis losses of contact are in a row if they are less than this apart
   */
  public MemberFaults(Ring ring, Clock clock, long windowMillis) {
    this.ring = ring;
    this.clock = clock;
    this.windowNanos = TimeUnit.MILLISECONDS.toNanos(windowMillis);
  }

  void onUnreachable(NodeName peer) {
    losses.values().removeIf(past -> !isRecent(past));
    Losses before = losses.get(peer);
    losses.put(peer, new Losses(before == null ? 1 : before.count + 1, clock.monotonicNanos()));
  }

  public boolean isFlapping(NodeName member) {
    Losses past = losses.get(member);
    return past != null && past.count >= FLAPPING_LOSSES && isRecent(past);
  }

  private boolean isRecent(Losses past) {
    return clock.monotonicNanos() - past.lastNanos < windowNanos;
  }

  /** Adds the member as a blocker if it cannot do what the work needs. */
  public void require(Backlog backlog, NodeName member, Need need) {
    String fault = faultOf(member, need);
    if (fault != null) {
      backlog.blockers().put(member.value(), fault);
    }
  }

  /** The same for a member whose turn it is, which makes it a partner too. */
  public void await(Backlog backlog, NodeName member, Need need) {
    require(backlog, member, need);
    backlog.partners().put(member.value(), isFlapping(member) ? FLAPPING : "no progress");
  }

  private @Nullable String faultOf(NodeName member, Need need) {
    if (!ring.health().isReachable(member)) {
      return "unreachable";
    } else if (ring.health().isStalled(member)) {
      return "storage stalled";
    }
    return need == Need.SPACE && ring.health().isDiskLow(member) ? "disk nearly full" : null;
  }
}
