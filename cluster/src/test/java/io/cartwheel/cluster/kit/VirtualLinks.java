package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.RefusedPeer;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.transport.Network;
import io.cartwheel.cluster.transport.Transport;
import io.cartwheel.cluster.transport.handshake.LinkClock;
import io.cartwheel.cluster.version.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A simulated process's end of the {@link VirtualNetwork}: shakes hands, connects and loses
 * connections as {@code NettyTransport} does.
 */
final class VirtualLinks implements Network.Links {
  /** One connection between two endpoints, seen from both. */
  private static final class Link {
    boolean open = true;
    final Map<String, Long> lastArrival = new TreeMap<>();

    /** By the sender's address. */
    final Map<String, ByteBudget> budgets = new TreeMap<>();

    /** What each end has told in the handshake. */
    final Map<NodeName, ClusterIdentity> identities = new TreeMap<>();
  }

  /** What a message weighs on its way, and what is to be done when it has left. */
  private record Load(long bytes, long nanos, Runnable gone) {
    static final Load NONE = new Load(0, 0, () -> {});
  }

  private static final long REDIAL_MILLIS = 100;

  private final VirtualNetwork network;

  /** The address of its machine. */
  private final String place;

  private final Member self;
  private final HybridClock clock;
  private final LinkClock linkClock;
  private final Transport.Listener listener;
  private final Network.Gate gate;
  private final EventLoop control;
  private final List<EventLoop> loops;

  /** By shard, the control loop's first. */
  private final List<List<Runnable>> outbox = new ArrayList<>();

  private final SortedMap<NodeName, VirtualLinks> peers = new TreeMap<>();
  private final SortedMap<NodeName, Link> links = new TreeMap<>();
  private final SortedMap<NodeName, Long> heard = new TreeMap<>();
  private final SortedMap<String, Member> answers = new TreeMap<>();
  private final SortedSet<String> dialled = new TreeSet<>();
  private final SortedMap<String, String> refusals = new TreeMap<>();

  /** Peers whose messages were too far ahead on the present link. */
  private final SortedSet<NodeName> dropped = new TreeSet<>();

  private boolean closed;

  VirtualLinks(
      VirtualNetwork network,
      String place,
      Member self,
      HybridClock clock,
      Transport.Listener listener,
      Network.Gate gate,
      EventLoop control,
      List<EventLoop> loops) {
    this.place = place;
    this.network = network;
    this.self = self;
    this.clock = clock;
    this.linkClock = gate.linkClock(clock);
    this.listener = listener;
    this.gate = gate;
    this.control = control;
    this.loops = loops;
    for (int shard = Share.CONTROL; shard < loops.size(); shard++) {
      outbox.add(new ArrayList<>());
    }
    if (network.listening.putIfAbsent(place, this) != null) {
      throw new IllegalStateException("address in use: " + place);
    }
    VirtualLinks before = network.vanished.remove(place);
    if (before != null) {
      List.copyOf(before.peers.values()).forEach(before::unlink);
    }
  }

  @Override
  public void forget(String address) {
    dialled.remove(address);
  }

  @Override
  public void dial(String address) {
    dialled.add(address);
    network.time.after(network.delay(), () -> attempt(address));
  }

  private void attempt(String address) {
    if (closed || !dialled.contains(address)) {
      return;
    }
    VirtualLinks target = network.listening.get(address);
    if (target == this) {
      control.execute(() -> listener.onAnswered(address, self));
      return;
    }
    if (target != null && !target.self.isGateway() && network.passes(place, address)) {
      control.execute(() -> shakeHands(address, target));
    }
    network.time.afterMillis(REDIAL_MILLIS, () -> attempt(address));
  }

  private void shakeHands(String address, VirtualLinks target) {
    if (closed || target.closed) {
      return;
    }
    if (links.containsKey(target.self.name())) {
      answered(address, target.self);
      return;
    }
    target.control.execute(() -> {
      String refusal = target.gate.refuse(self, gate.identity());
      NodeVersions hello = gate.versions();
      control.execute(() -> onHandShaken(address, target, refusal, hello));
    });
  }

  private void onHandShaken(
      String address, VirtualLinks target, String refusal, NodeVersions hello) {
    if (closed || target.closed || !network.passes(place, address)) {
      return;
    }
    answered(address, target.self);
    if (links.containsKey(target.self.name()) || target.links.containsKey(self.name())) {
      return;
    }
    boolean believed = linkClock.onHandshake(target.linkClock.handshakeTime());
    boolean clocksAgree = target.linkClock.onHandshake(linkClock.handshakeTime()) && believed;
    if (refusal != null && gate.refuse(target.self, target.gate.identity()) == null) {
      gate.onRefusedBy(target.gate.identity(), refusal);
    }
    String reason = refusal != null ? refusal : gate.refuse(target.self, target.gate.identity());
    // As on sockets, the acceptor judges once more when it knows the dialer's time.
    reason = reason != null ? reason : target.gate.refuse(self, gate.identity());
    reason =
        reason != null
            ? reason
            : gate.admit(target.self.name(), target.gate.identity(), target.gate.versions());
    if (reason == null) {
      reason = target.gate.admit(self.name(), gate.identity(), hello);
    } else if (refusal == null
        && gate.teachesVersion(target.gate.identity(), target.gate.versions())) {
      var _ = target.gate.admit(self.name(), gate.identity(), hello);
    }
    if (reason != null) {
      refusals.put(address, reason);
    } else if (clocksAgree) {
      Link link = new Link();
      join(target, link);
      target.join(this, link);
    }
  }

  private void answered(String address, Member who) {
    if (!who.equals(answers.put(address, who))) {
      listener.onAnswered(address, who);
    }
  }

  private void join(VirtualLinks peer, Link link) {
    links.put(peer.self.name(), link);
    dropped.remove(peer.self.name());
    link.identities.put(self.name(), gate.identity());
    refusals.remove(peer.place);
    peers.put(peer.self.name(), peer);
    heard.put(peer.self.name(), network.time.monotonicNanos());
    control.execute(() -> {
      if (!closed && link.open) {
        listener.onConnected(peer.self);
      }
    });
  }

  void unlink(VirtualLinks peer) {
    Link link = links.get(peer.self.name());
    if (link != null && link.open) {
      link.open = false;
      leave(peer);
      peer.leave(this);
    }
  }

  /** Until it is noticed that a connection is gone, what is sent there is lost. */
  private void leave(VirtualLinks peer) {
    network.time.after(
        network.delay(),
        () -> {
          links.remove(peer.self.name());
          peers.remove(peer.self.name());
          heard.remove(peer.self.name());
          control.execute(() -> {
            if (!closed) {
              listener.onDisconnected(peer.self.name());
            }
          });
        });
  }

  @Override
  public List<String> refusals() {
    return List.copyOf(refusals.values());
  }

  @Override
  public long silentNanos(NodeName peer) {
    Long last = heard.get(peer);
    return last == null ? Long.MAX_VALUE : network.time.monotonicNanos() - last;
  }

  @Override
  public void disconnect(NodeName peer, String reason) {
    VirtualLinks other = peers.get(peer);
    if (other != null) {
      unlink(other);
    }
  }

  @Override
  public void checkPeers() {
    for (VirtualLinks peer : List.copyOf(peers.values())) {
      if (gate.refuse(peer.self, links.get(peer.self.name()).identities.get(peer.self.name()))
          != null) {
        unlink(peer);
      }
    }
  }

  private EventLoop home(int shard) {
    return shard == Share.CONTROL ? control : loops.get(shard);
  }

  @Override
  public boolean send(int shard, NodeName to, Message message) {
    Link link = links.get(to);
    if (closed || link == null) {
      return false;
    }
    if (!home(shard).inLoop()) {
      throw new IllegalStateException("send outside the loop of shard " + shard);
    }
    VirtualLinks target = peers.get(to);
    Load load = load(link, message);
    if (load == null) {
      return false;
    }
    List<Runnable> box = outbox.get(shard - Share.CONTROL);
    if (box.isEmpty()) {
      home(shard).atTurnEnd(Phase.SEND, () -> flush(shard));
      home(shard).atTurnEnd(Phase.FLUSH, () -> flush(shard));
    }
    box.add(() -> depart(shard, target, link, message, load));
    return true;
  }

  /** What the message weighs; null where there is no room for it. */
  private Load load(Link link, Message message) {
    if (network.pipe == null) {
      return Load.NONE;
    }
    long bytes = network.pipe.sizeBytes().applyAsLong(message);
    ByteBudget budget =
        link.budgets.computeIfAbsent(place, from -> new ByteBudget(network.pipe.budgetBytes()));
    return bytes <= network.pipe.maxMessageBytes() && budget.take(bytes)
        ? new Load(bytes, network.pipe.nanos(bytes), () -> budget.giveBack(bytes))
        : null;
  }

  private void flush(int shard) {
    List<Runnable> box = List.copyOf(outbox.get(shard - Share.CONTROL));
    outbox.get(shard - Share.CONTROL).clear();
    box.forEach(Runnable::run);
  }

  /**
   * The weather and the observer see each message of a batch by itself. Neighbours that meet the
   * same weather arrive as a batch, so the simulation covers more than a real connection can do.
   */
  private void depart(int shard, VirtualLinks target, Link link, Message message, Load load) {
    network.onSent();
    long hybrid = clock.tick();
    long fairNanos = network.delay();
    boolean isMuted = network.muted.contains(place + ">" + target.place);
    if (load.nanos > 0) {
      network.time.after(load.nanos, load.gone);
    } else {
      load.gone.run();
    }
    Flight flight = new Flight(shard, target, link, hybrid, load);
    List<Message> together = new ArrayList<>();
    VirtualNetwork.Passage shared = null;
    for (Message one :
        message instanceof Message.Batch batch ? batch.messages() : List.of(message)) {
      List<Message> parts = Wire.parts(one);
      VirtualNetwork.Passage passage =
          network.weather.passage(place, target.place, parts.get(0), fairNanos);
      boolean arrives = link.open && !isMuted && !passage.delaysNanos().isEmpty();
      for (int i = 0; i < parts.size(); i++) {
        network.observer.onSent(self.name(), target.self.name(), parts.get(i), arrives);
      }
      if (shared != null && !shared.equals(passage)) {
        travel(flight, together, shared);
        together = new ArrayList<>();
      }
      shared = passage;
      together.add(one);
    }
    travel(flight, together, shared);
  }

  private record Flight(int shard, VirtualLinks target, Link link, long hybrid, Load load) {}

  private void travel(Flight flight, List<Message> messages, VirtualNetwork.Passage passage) {
    Message whole =
        network.wire.apply(messages.size() == 1 ? messages.get(0) : new Message.Batch(messages));
    int shards = flight.target.loops.size();
    long now = network.time.monotonicNanos();
    for (Message arriving : Transport.split(whole, shards)) {
      // One connection for each pair of loops keeps its order.
      String way = flight.load.bytes > ByteBudget.SMALL_BYTES ? "/long/" : "/";
      String lane = self.name() + way + flight.shard + ">" + Transport.shardOf(arriving, shards);
      for (long delayNanos : passage.delaysNanos()) {
        long arrival = now + delayNanos + flight.load.nanos;
        if (!passage.overtakes()) {
          arrival = Math.max(arrival, flight.link.lastArrival.getOrDefault(lane, 0L) + 1);
          flight.link.lastArrival.put(lane, arrival);
        }
        network.time.after(
            arrival - now, () -> flight.target.arrive(this, flight.link, flight.hybrid, arriving));
      }
    }
  }

  void inject(VirtualLinks from, Message message) {
    arrive(from, links.get(from.self.name()), from.clock.tick(), message);
  }

  private void arrive(VirtualLinks sender, Link link, long hybrid, Message message) {
    if (closed || !link.open || network.muted.contains(sender.place + ">" + place)) {
      return;
    }
    Member from = sender.self;
    int shard = Transport.shardOf(message, loops.size());
    home(shard).execute(() -> read(shard, from, hybrid, message));
  }

  private void read(int shard, Member from, long hybrid, Message message) {
    if (closed) {
      return;
    }
    boolean isAhead = !linkClock.onFrame(hybrid);
    boolean isControl = message instanceof Control;
    if (isAhead ? !linkClock.keepsPeersAhead() : !isControl && dropped.remove(from.name())) {
      disconnect(from.name(), "its clock is too far ahead");
      return;
    }
    if (isAhead && !isControl) {
      dropped.add(from.name());
      return;
    }
    if (links.containsKey(from.name())) {
      heard.put(from.name(), network.time.monotonicNanos());
    }
    listener.onMessage(shard, from.name(), message);
  }

  /** The process is gone, and nobody is told. */
  void fallSilent() {
    closed = true;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      network.listening.remove(place);
      List.copyOf(peers.values()).forEach(this::unlink);
    }
  }

  @Override
  public @Nullable String observedAddress(NodeName peer) {
    return null;
  }

  @Override
  public List<RefusedPeer> refusedPeers() {
    return List.of();
  }
}
