package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.StepClock;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Refusal;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.cluster.version.HybridClock;

/**
 * One shard of a node: a loop with its share of the partitions. This is what all parts that work on
 * its rows have in common. On its loop, except where noted.
 */
public final class Shard {
  /** Leaves 40 random bits for the number of the first call, so that numbers never overflow. */
  private static final int FIRST_CALL_SHIFT = 24;

  /**
   * What all shards of a node share.
   *
   * @param clock for durations and deadlines of this process
   * @param hybrid judges the ages of rows and the deadlines of attempts; its expiry clock judges
   *     expiry
   */
  public record Node(
      Clock clock,
      HybridClock hybrid,
      Ring ring,
      Sender sender,
      Thresholds<ClusterThreshold> thresholds) {}

  private final Share share;
  private final EventLoop loop;
  private final Node node;
  private final StepClock time;
  private final Calls calls;
  private final KeyLocks locks;
  private final Votes votes;
  private final long incarnation;
  private final BackgroundThrottle admission;

  /**
   * @param random drawn at every start of the process
   */
  public Shard(Share share, EventLoop loop, Node node, long random) {
    this.share = share;
    this.loop = loop;
    this.node = node;
    this.incarnation = random;
    this.locks = new KeyLocks(loop, node.clock);
    this.votes = new Votes(node.ring);
    this.time = new StepClock(loop, node.clock);
    this.admission = new BackgroundThrottle(time::nanos);
    this.calls =
        new Calls(
            node.ring, share.shard(), node.sender, random >>> FIRST_CALL_SHIFT, time::nanos, loop);
  }

  /** Slows background work down for the sake of clients. */
  public BackgroundThrottle admission() {
    return admission;
  }

  /** Its number, from 0. */
  public int index() {
    return share.shard();
  }

  /** Tells it from all other shards, of any node and any start. */
  public long incarnation() {
    return incarnation;
  }

  /** Its partitions. */
  public Share share() {
    return share;
  }

  public EventLoop loop() {
    return loop;
  }

  public Clock clock() {
    return node.clock;
  }

  /**
   * What {@link #clock} showed when the loop began what it is doing, in nanoseconds: good enough
   * for patience and for measuring waits.
   */
  public long nanos() {
    return time.nanos();
  }

  /** Brings {@link #nanos} up to date, after the loop has been held up in what it is doing. */
  public void readClockAgain() {
    time.readAgain();
  }

  public HybridClock hybrid() {
    return node.hybrid;
  }

  public Ring ring() {
    return node.ring;
  }

  public Thresholds<ClusterThreshold> thresholds() {
    return node.thresholds;
  }

  public PeerHealth health() {
    return node.ring.health();
  }

  public NodeName self() {
    return node.ring.self();
  }

  /** The keys that transactions have locked here. */
  public KeyLocks locks() {
    return locks;
  }

  public Votes votes() {
    return votes;
  }

  public Calls calls() {
    return calls;
  }

  /**
   * Sends a message that is not a question from this shard. If there is no room for a reply, sends
   * one that says so: whoever waits for it is told at once.
   *
   * @return false if the message certainly was not sent
   */
  public boolean send(NodeName to, Message message) {
    boolean leaves = node.sender.send(share.shard(), to, message);
    if (!leaves && message instanceof Message.Reply reply && !Refusal.isNever(reply)) {
      node.sender.send(share.shard(), to, Refusal.instead(reply));
    }
    return leaves;
  }
}
