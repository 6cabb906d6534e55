package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.frame.TransportMetrics;
import io.cartwheel.cluster.transport.handshake.Handshake.Card;
import io.cartwheel.cluster.transport.loop.NettyEventLoop;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The links to all peers, at most one to each. It changes on the control loop only; links may be
 * looked up from any thread.
 */
final class LinkTable implements Link.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(LinkTable.class);

  /** Is told of links that come and go; called on the control loop, after the listener. */
  interface Watcher {
    void onUp(Member peer);

    /** A link has ended, whether it was up or not. */
    void onEnd(NodeName peer);
  }

  private final NettyLoops loops;
  private final NettyEventLoop control;
  private final Transport.Listener listener;
  private final Network.Gate gate;
  private final TransportMetrics metrics;
  private final Clock clock;
  private final int formingTimeoutMillis;
  private final Map<NodeName, Link> links = new ConcurrentHashMap<>();

  /** Set before there are any links. */
  @SuppressWarnings("NullAway.Init")
  private Watcher watcher;

  /**
   * @param formingTimeoutMillis within which all lanes of a link must be up
   */
  LinkTable(
      NettyLoops loops,
      Transport.Listener listener,
      Network.Gate gate,
      TransportMetrics metrics,
      Clock clock,
      int formingTimeoutMillis) {
    this.loops = loops;
    this.control = loops.control();
    this.listener = listener;
    this.gate = gate;
    this.metrics = metrics;
    this.clock = clock;
    this.formingTimeoutMillis = formingTimeoutMillis;
  }

  void watch(Watcher only) {
    watcher = only;
  }

  /** The link to a peer, in any state, or null; from any thread. */
  @Nullable Link get(NodeName peer) {
    return links.get(peer);
  }

  /** The links that are up; from any thread. */
  List<Link> up() {
    return links.values().stream().filter(Link::isUp).toList();
  }

  /** Why a peer that has proved who it is may not connect now, or null. */
  @Nullable String refusal(Card card) {
    Member peer = card.member();
    for (Link link : links.values()) {
      Member other = link.member();
      if (!link.isUp()) {
        continue;
      }
      if (other.name().equals(peer.name())
          && link.process() != card.process()
          && !other.peerAddress().equals(peer.peerAddress())) {
        return "node name "
            + peer.name()
            + " is alive at "
            + other.peerAddress()
            + " and at "
            + peer.peerAddress();
      }
      if (other.dataId() == peer.dataId() && !other.name().equals(peer.name())) {
        return other.name() + " and " + peer.name() + " run on copies of one data directory";
      }
    }
    String reason = gate.refuse(peer, card.identity());
    return reason != null ? reason : gate.admit(peer.name(), card.identity(), card.versions());
  }

  /** Whether the card that this node has sent lacks a version that it has adopted since. */
  boolean isOutdated(Card sent, Card theirs) {
    int active = theirs.versions().stored().active();
    return sent.versions().stored().required() < active && gate.hasAdopted(active);
  }

  /** As {@link Network.Gate#teachesVersion}. */
  boolean teachesVersion(Card card) {
    return gate.teachesVersion(card.identity(), card.versions());
  }

  /** As {@link Network.Gate#onRefusedBy}. */
  void onRefusedBy(Card card, String reason) {
    gate.onRefusedBy(card.identity(), reason);
  }

  /** As {@link Network.Links#checkPeers}. */
  void checkPeers() {
    for (Link link : links.values()) {
      String reason = gate.refuse(link.member(), link.identity());
      if (reason != null) {
        end(link, reason);
      }
    }
  }

  /** Begins a new link to a peer, in place of any that exists. */
  Link form(Card card, long number, int lanes) {
    Member peer = card.member();
    Link before = links.get(peer.name());
    if (before != null) {
      end(before, "it has begun a new connection");
    }
    Link link = new Link(card, number, lanes, this, clock);
    links.put(peer.name(), link);
    control.schedule(
        formingTimeoutMillis,
        () -> {
          if (link.state() == Link.State.FORMING) {
            end(link, "not all of its connections came within " + formingTimeoutMillis + " ms");
          }
        });
    return link;
  }

  /** Adds a lane to its link, which may then be complete, or may be gone already. */
  void attach(Link link, int index, Lane lane) {
    if (link.state() != Link.State.FORMING || link.hasLane(index)) {
      lane.close();
      return;
    }
    if (link.attach(index, lane)) {
      link.up();
      metrics.connected();
      LOG.info("connected to {} at {}", link.name(), link.member().peerAddress());
      listener.onConnected(link.member());
      link.open();
      watcher.onUp(link.member());
    }
  }

  /** A link is no longer usable; from any thread. */
  @Override
  public void onLost(Link link, String reason) {
    control.execute(() -> end(link, reason));
  }

  /** Ends a link, whatever its state; only on the control loop. */
  void end(Link link, String reason) {
    if (link.hasEnded()) {
      return;
    }
    boolean wasUp = link.isUp();
    link.drain();
    links.remove(link.name(), link);
    if (wasUp) {
      LOG.info("lost {} at {}: {}", link.name(), link.member().peerAddress(), reason);
      listener.onDisconnected(link.name());
    } else {
      LOG.debug("no link to {}: {}", link.name(), reason);
    }
    watcher.onEnd(link.name());
  }

  /** Ends all links without telling anybody. */
  void close() {
    for (Link link : links.values()) {
      link.close();
    }
    links.clear();
  }

  /** Hands a message to the loop of the shard that it is for. */
  @Override
  public int shards() {
    return loops.count();
  }

  @Override
  public void onArrival(Link link, Lane.Arrival arrival) {
    int shard = Transport.shardOf(arrival.message(), loops.count());
    if (shard >= loops.count()) {
      arrival.onTaken();
      onLost(link, "it answered to shard " + shard + " of " + loops.count());
      return;
    }
    NettyEventLoop home = loops.home(shard);
    if (home == arrival.loop()) {
      deliver(link, shard, arrival);
    } else {
      arrival.onHandedOver();
      home.execute(() -> deliver(link, shard, arrival));
    }
  }

  private void deliver(Link link, int shard, Lane.Arrival arrival) {
    for (Message message : link.accepted(arrival.message())) {
      listener.onMessage(shard, link.name(), message);
    }
    arrival.onTaken();
  }
}
