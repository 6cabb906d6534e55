package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.DialTarget.Endpoint;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.handshake.DialerHandshake;
import io.cartwheel.cluster.transport.handshake.Handshake;
import io.cartwheel.cluster.transport.handshake.Handshake.Card;
import io.cartwheel.cluster.transport.loop.NettyEventLoop;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps links to whoever answers at the known addresses. Of two nodes, a gateway or else the one
 * with the smaller name dials the lanes. The other one dials too while there is no link, but only
 * to introduce itself: it does not know whom it will meet, and the peer may not know its address. A
 * host name is looked up anew for each attempt, and all its IP addresses are dialled. All on the
 * control loop, unless a method says otherwise.
 */
final class Dialer implements LinkTable.Watcher {
  private static final Logger LOG = LoggerFactory.getLogger(Dialer.class);

  /** How many addresses are kept, given or announced by peers; no further ones are learned. */
  private static final int MAX_TARGETS = 4096;

  /** A host name that leads to a linked peer is looked up so many times more rarely. */
  private static final int IDLE_FACTOR = 5;

  /** What the dialer needs of the transport. */
  interface Sockets {
    /**
     * Looks up an address; {@code done} is told on the control loop what it is, or what is wrong.
     */
    void find(String address, BiConsumer<List<InetSocketAddress>, @Nullable String> done);

    /** Dials one lane; {@code caller} is told on the loop of the lane. */
    void dial(InetSocketAddress at, String address, Call call, DialerHandshake.Caller caller);

    /** Turns a channel into a lane and attaches it; on the channel's loop. */
    void attach(Link link, int index, PeerChannel channel);
  }

  /** Which connection is dialled. */
  record Call(long link, int lane, int lanes) {}

  private final NettyLoops loops;
  private final NettyEventLoop control;
  private final Handshake handshake;
  private final LinkTable table;
  private final Transport.Listener listener;
  private final Sockets sockets;
  private final RepeatedWarnings warnings;
  private final TransportSettings settings;
  private final SplittableRandom random;
  private final Map<String, DialTarget> targets = new LinkedHashMap<>();
  private volatile List<String> refusals = List.of();
  private long links;
  private boolean closed;

  Dialer(
      NettyLoops loops,
      Handshake handshake,
      LinkTable table,
      Transport.Listener listener,
      Sockets sockets,
      RepeatedWarnings warnings,
      TransportSettings settings,
      SplittableRandom random) {
    this.loops = loops;
    this.control = loops.control();
    this.handshake = handshake;
    this.table = table;
    this.listener = listener;
    this.sockets = sockets;
    this.warnings = warnings;
    this.settings = settings;
    this.random = random;
  }

  /** Dials this address from now on. */
  void add(String address) {
    if (!targets.containsKey(address)) {
      attempt(target(address, false));
    }
  }

  /** Dials this address no more. */
  void remove(String address) {
    DialTarget target = targets.remove(address);
    if (target != null) {
      target.cancelTimer();
      publishRefusals();
    }
  }

  /** As {@link Network.Links#refusals}; from any thread. */
  List<String> refusals() {
    return refusals;
  }

  /**
   * A peer whose name is greater than ours waits for us to dial.
   *
   * @param from where its connection came from
   */
  void onIntroduction(Member peer, @Nullable InetAddress from) {
    DialTarget target = targets.get(peer.peerAddress());
    if (target == null) {
      if (targets.size() >= MAX_TARGETS) {
        return;
      }
      target = target(peer.peerAddress(), true);
    }
    target.onIntroduction(peer.name(), from);
    attempt(target);
  }

  void close() {
    closed = true;
    targets.values().forEach(DialTarget::cancelTimer);
  }

  @Override
  public void onUp(Member peer) {
    if (peer.isGateway()) {
      return;
    }
    if (!targets.containsKey(peer.peerAddress()) && targets.size() < MAX_TARGETS) {
      target(peer.peerAddress(), true).node = peer.name();
    }
    for (DialTarget target : List.copyOf(targets.values())) {
      if (target.learned
          && peer.name().equals(target.node)
          && !target.address.equals(peer.peerAddress())) {
        remove(target.address);
      } else if (target.leadsTo(peer.name()::equals)) {
        target.onUp();
        attemptLater(target);
      } else if (target.isHostName && target.node == null) {
        // The new peer may be one of those that the name stands for.
        attempt(target);
      }
    }
    publishRefusals();
  }

  @Override
  public void onEnd(NodeName peer) {
    for (DialTarget target : targets.values()) {
      if (target.leadsTo(peer::equals)) {
        attemptLater(target);
      }
    }
  }

  private DialTarget target(String address, boolean learned) {
    Backoff backoff = new Backoff(settings.minBackoffMillis(), settings.maxBackoffMillis());
    DialTarget target = new DialTarget(address, learned, backoff);
    targets.put(address, target);
    return target;
  }

  private void attempt(DialTarget target) {
    target.cancelTimer();
    if (!target.resolving && isWanted(target)) {
      target.resolving = true;
      sockets.find(target.address, (found, problem) -> onResolved(target, found, problem));
    }
  }

  private void onResolved(
      DialTarget target, List<InetSocketAddress> found, @Nullable String problem) {
    target.resolving = false;
    if (!isWanted(target)) {
      return;
    }
    if (problem != null) {
      complain(target, problem);
    } else if (target.onResolved(found) && target.isHostName) {
      listener.onResolved(target.address, target.resolvedAddresses());
      publishRefusals();
    }
    for (Endpoint endpoint : target.endpoints()) {
      if (!endpoint.dialling && !endpoint.isSelf && !isLinked(endpoint.peer)) {
        endpoint.dialling = true;
        Call call = new Call(++links, 0, loops.count() + 1);
        sockets.dial(endpoint.at, endpoint.address, call, new FirstLane(target, endpoint, call));
      }
    }
    // Without waiting for these dials: one that hangs must not delay the next lookup.
    attemptLater(target);
  }

  /** Whether there may be somebody at the target to whom this node has no link. */
  private boolean isWanted(DialTarget target) {
    return !closed
        && target.equals(targets.get(target.address))
        && !handshake.own().member().name().equals(target.node)
        && !isLinked(target.node);
  }

  private boolean isLinked(@Nullable NodeName peer) {
    return peer != null && table.get(peer) != null;
  }

  private void attemptLater(DialTarget target) {
    target.cancelTimer();
    if (isWanted(target)) {
      boolean isIdle = target.node == null && target.leadsTo(this::isLinked);
      long millis = target.backoff.nextJitteredMillis(random) * (isIdle ? IDLE_FACTOR : 1);
      target.timer = control.schedule(millis, () -> attempt(target));
    }
  }

  private void complain(DialTarget target, String problem) {
    if (!target.complained) {
      target.complained = true;
      LOG.warn("cannot connect to {}: {}; still trying", target.address, problem);
    }
  }

  private void publishRefusals() {
    refusals =
        targets.values().stream()
            .filter(this::isWanted)
            .flatMap(target -> target.endpoints().stream())
            .filter(endpoint -> !isLinked(endpoint.peer))
            .map(endpoint -> endpoint.refusal)
            .filter(Objects::nonNull)
            .distinct()
            .toList();
  }

  /** Lane 0, which belongs to the control loops; dialled first, to see who is there. */
  private final class FirstLane implements DialerHandshake.Caller {
    private final DialTarget target;
    private final Endpoint endpoint;
    private final Call call;
    private @Nullable Link link;
    private boolean isOutdated;

    FirstLane(DialTarget target, Endpoint endpoint, Call call) {
      this.target = target;
      this.endpoint = endpoint;
      this.call = call;
    }

    @Override
    public boolean onAnswered(Card card, DialerHandshake dialled) {
      Member peer = card.member();
      if (closed) {
        dialled.hangUp();
        return false;
      }
      if (handshake.isSelf(card)) {
        target.onAnswered(endpoint, peer, true);
        dialled.hangUp();
        listener.onAnswered(endpoint.address, peer);
        return false;
      }
      String reason = table.refusal(card);
      if (table.isOutdated(dialled.sentCard(), card)) {
        // A gateway learns the cluster version this way at each start, so neither side should warn.
        isOutdated = true;
        dialled.hangUp();
        return false;
      }
      if (reason != null && table.teachesVersion(card)) {
        // No link is begun, so the connection ends whatever the verdict is.
        return true;
      }
      if (reason != null) {
        dialled.refuse(reason);
        return false;
      }
      target.onAnswered(endpoint, peer, false);
      listener.onAnswered(endpoint.address, peer);
      if (table.get(peer.name()) != null) {
        // Linked already, at another of its addresses, or because it has dialled us meanwhile.
        dialled.hangUp();
        return false;
      }
      if (handshake.dialsLanesTo(peer)) {
        link = table.form(card, call.link(), call.lanes());
      }
      return true;
    }

    @Override
    public void onAccepted(PeerChannel channel) {
      if (link == null) {
        // The peer has only been told the cluster version, or it orders names differently.
        channel.close();
        onEnded(null);
        return;
      }
      onEnded(null);
      sockets.attach(link, 0, channel);
      List<Call> rest = new ArrayList<>();
      for (int lane = 1; lane < call.lanes(); lane++) {
        rest.add(new Call(call.link(), lane, call.lanes()));
      }
      for (Call next : rest) {
        sockets.dial(endpoint.at, endpoint.address, next, new FurtherLane(link, next));
      }
    }

    @Override
    public void onIntroduced() {
      onEnded(null);
    }

    @Override
    public void onRefusedBy(Card card, String reason) {
      table.onRefusedBy(card, reason);
    }

    @Override
    public void onFailed(@Nullable String refusal) {
      if (link != null) {
        table.end(link, "the handshake failed");
      }
      onEnded(refusal);
      if (refusal != null) {
        warnings.warn(refusal);
      } else if (!isOutdated
          && !target.leadsTo(anybody -> true)
          && target.endpoints().stream().noneMatch(other -> other.dialling)) {
        complain(target, "nobody answers");
      }
    }

    private void onEnded(@Nullable String refusal) {
      endpoint.dialling = false;
      if (refusal != null || endpoint.refusal != null) {
        endpoint.refusal = refusal;
        publishRefusals();
      }
    }
  }

  /** A lane of a link that is being formed; on the loop of the lane. */
  private final class FurtherLane implements DialerHandshake.Caller {
    private final Link link;
    private final Call call;

    FurtherLane(Link link, Call call) {
      this.link = link;
      this.call = call;
    }

    @Override
    public boolean onAnswered(Card card, DialerHandshake dialled) {
      if (card.process() != link.process() || !card.member().equals(link.member())) {
        dialled.hangUp();
        return false;
      }
      return true;
    }

    @Override
    public void onAccepted(PeerChannel channel) {
      sockets.attach(link, call.lane(), channel);
    }

    @Override
    public void onIntroduced() {
      table.onLost(link, "it mistook a connection for an introduction");
    }

    @Override
    public void onFailed(@Nullable String refusal) {
      if (refusal != null) {
        warnings.warn(refusal);
      }
      table.onLost(link, "connection " + call.lane() + " failed");
    }
  }
}
