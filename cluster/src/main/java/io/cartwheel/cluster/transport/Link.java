package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.message.MergeAll;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.transport.handshake.Handshake.Card;
import java.util.List;
import java.util.stream.Stream;

/**
 * All connections to one run of one peer. It is usable only while all of its lanes are up, so that
 * a peer is either there or not. Only {@link LinkTable} changes it, on the control loop; the rest
 * may be read from any thread.
 */
final class Link implements Lane.Owner {
  /** Is told of what happens on the link. */
  interface Listener {
    /** A message has arrived; on the loop of its lane. */
    void onArrival(Link link, Lane.Arrival arrival);

    /** How many shards this node has. */
    int shards();

    /** One of its lanes is gone, or no longer usable; from any thread. */
    void onLost(Link link, String reason);
  }

  enum State {
    /** Lanes are missing; nothing flows. */
    FORMING,
    /** All lanes are up, and messages flow. */
    UP,
    /**
     * It has ended, and another link may take its place, but messages that had already arrived on
     * its other lanes are still accepted. A peer that dies has sent merges of writes that it has
     * stored; if they were dropped here, it would come back with values that nobody has seen.
     */
    DRAINING,
    /** It has ended, and nothing more is accepted. */
    CLOSED
  }

  private final Member member;
  private final ClusterIdentity identity;
  private final long process;
  private final int clusterVersion;
  private final long number;
  private final Lane[] lanes;
  private final Listener listener;
  private final Clock clock;
  private final ReceiveBudget.Share share = new ReceiveBudget.Share();
  private int standing;
  private volatile State state = State.FORMING;
  private volatile long heardNanos;

  /**
   * @param card the peer's
   * @param number of the attempt, as the dialer counts
   * @param lanes one more than the dialer has shards
   */
  Link(Card card, long number, int lanes, Listener listener, Clock clock) {
    this.member = card.member();
    this.identity = card.identity();
    this.process = card.process();
    this.clusterVersion = card.versions().stored().active();
    this.number = number;
    this.lanes = new Lane[lanes];
    this.listener = listener;
    this.clock = clock;
    this.heardNanos = clock.monotonicNanos();
  }

  Member member() {
    return member;
  }

  /** The peer's at the time of the handshake. */
  ClusterIdentity identity() {
    return identity;
  }

  NodeName name() {
    return member.name();
  }

  long process() {
    return process;
  }

  long number() {
    return number;
  }

  int laneCount() {
    return lanes.length;
  }

  State state() {
    return state;
  }

  boolean isUp() {
    return state == State.UP;
  }

  boolean hasEnded() {
    return state == State.DRAINING || state == State.CLOSED;
  }

  /** What is accepted of a message that has arrived on one of its lanes; from any thread. */
  List<Message> accepted(Message message) {
    if (isUp()) {
      return List.of(message);
    }
    List<Message> all =
        message instanceof Message.Batch batch ? batch.messages() : List.of(message);
    return all.stream()
        .filter(one ->
            state == State.DRAINING
                && (one instanceof MergeMessages.Merge || one instanceof MergeAll))
        .toList();
  }

  long silentNanos() {
    return Math.max(0, clock.monotonicNanos() - heardNanos);
  }

  /**
   * The lane on which a shard sends; only while the link is up. Lane 0 belongs to the control
   * loops. If the peer dialled and has fewer loops than this node, several shards share a lane.
   */
  Lane laneOf(int shard) {
    int shardLanes = lanes.length - 1;
    return lanes[shard == Share.CONTROL || shardLanes == 0 ? 0 : 1 + shard % shardLanes];
  }

  /** Adds a lane; on the control loop. Returns whether all lanes are there now. */
  boolean attach(int index, Lane lane) {
    if (lanes[index] != null) {
      throw new IllegalStateException("lane " + index + " of " + name() + " stands already");
    }
    lanes[index] = lane;
    standing++;
    return standing == lanes.length;
  }

  boolean hasLane(int index) {
    return lanes[index] != null;
  }

  /** All lanes are up; on the control loop. */
  void up() {
    state = State.UP;
  }

  /** Lets messages flow; on the control loop. */
  void open() {
    for (Lane lane : lanes) {
      lane.loop().execute(lane::open);
    }
  }

  /** Switches all lanes to TLS if this node requires that; only while the link is up. */
  void encryptIfRequired() {
    for (Lane lane : lanes) {
      lane.loop().execute(lane::encryptIfRequired);
    }
  }

  /** Whether all lanes use TLS; only while the link is up. */
  boolean isEncrypted() {
    return Stream.of(lanes).allMatch(Lane::isEncrypted);
  }

  /** Ends the link; what its lanes have received is still accepted. On the control loop. */
  void drain() {
    state = isUp() ? State.DRAINING : State.CLOSED;
    for (Lane lane : lanes) {
      if (lane != null) {
        lane.drain();
      }
    }
  }

  /** Ends the link and its lanes, after writing what the sockets take now; on the control loop. */
  void close() {
    state = State.CLOSED;
    for (Lane lane : lanes) {
      if (lane != null) {
        lane.closeGracefully();
      }
    }
  }

  @Override
  public void onMessage(Lane.Arrival arrival) {
    listener.onArrival(this, arrival);
  }

  @Override
  public ReceiveBudget.Share share() {
    return share;
  }

  @Override
  public int shards() {
    return listener.shards();
  }

  @Override
  public int clusterVersion() {
    return clusterVersion;
  }

  @Override
  public void onHeard() {
    heardNanos = clock.monotonicNanos();
  }

  @Override
  public void onLaneLost(String reason) {
    listener.onLost(this, reason);
  }
}
