package io.cartwheel.resp.sentinel;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.resp.sentinel.Topology.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;

/**
 * Chooses the master together with the Sentinels of the other nodes. Safe for use by all threads.
 *
 * <p>Each Sentinel gossips its choice on the node's heartbeats, and adopts any greater one, as
 * Redis Sentinel does with configuration epochs. A node that returns therefore learns the current
 * master, and does not take its old role back.
 *
 * <p>A Sentinel finds the master down if it neither reaches it nor hears its {@linkplain
 * Master#beat beat} through others. It raises the epoch only if its own node serves, and every
 * serving Sentinel that it reaches agrees. So neither broken links nor an isolated node move
 * clients back and forth. No majority is needed: the sides of a partition may name different
 * masters, which is harmless because every node accepts writes, and they agree again when it heals.
 */
final class Sentinel {
  /** Long enough for a broken peer connection to be made again. */
  static final long DOWN_AFTER_MILLIS = 500;

  /** A node that is cut off names an unlikely master for one second in this many. */
  private static final int GUESS_PERIOD_SECONDS = 3;

  private final RingView ring;
  private final Clock clock;
  private final BiConsumer<Topology, Topology> listener;

  private Topology topology;
  private long masterUpNanos;

  /** When this node last reached the master itself, or chose it. */
  private long masterReachedNanos;

  private boolean isStopped;

  /**
   * @param address {@code host:port} of this Sentinel
   * @param listener gets the topology before and after each update
   */
  Sentinel(
      RingView ring,
      Clock clock,
      String runId,
      String address,
      BiConsumer<Topology, Topology> listener) {
    this.ring = ring;
    this.clock = clock;
    this.listener = listener;
    this.topology = new Topology(new Report(runId, address, false, Master.NONE, false), List.of());
  }

  /** As of the last update. A node that has just begun to serve does not wait for the next one. */
  synchronized Topology topology() {
    if (!topology.master().isChosen() || !topology.own().isServing()) {
      update();
    }
    return topology;
  }

  /**
   * What clients are told. Any node can serve them, so while the master is down they get a stand-in
   * without waiting for the vote. A Sentinel that does not serve names a node too, because some
   * libraries ask no further one after nil or {@code s_down}.
   */
  synchronized Topology forClients() {
    Topology now = topology();
    if (!now.master().isChosen() || now.isMasterUp() || hearsMasterThroughOthers()) {
      return now;
    }
    return now.successor().or(() -> guessBeyondCut(now)).map(now::withStandIn).orElse(now);
  }

  /** The last beats of a dead master also arrive through others, but only for a moment. */
  private boolean hearsMasterThroughOthers() {
    return topology.own().isServing()
        && !topology.own().isMasterDown()
        && TimeUnit.NANOSECONDS.toMillis(masterUpNanos - masterReachedNanos) > DOWN_AFTER_MILLIS;
  }

  /**
   * Names the likely master, because clients that check ROLE accept no other node. Among more than
   * two nodes that one can be down while the others serve, so those get turns too.
   */
  private Optional<Node> guessBeyondCut(Topology now) {
    List<Node> beyond = now.nodes().stream().filter(node -> !node.isReachable()).toList();
    if (beyond.isEmpty() || !ring.isCutOff()) {
      return Optional.empty();
    }
    Node likely = now.masterNode().filter(beyond::contains).orElse(beyond.get(0));
    long seconds = TimeUnit.NANOSECONDS.toSeconds(clock.monotonicNanos());
    if (beyond.size() <= 2 || seconds % GUESS_PERIOD_SECONDS != 0) {
      return Optional.of(likely);
    }
    List<Node> others = beyond.stream().filter(node -> !node.equals(likely)).toList();
    return Optional.of(others.get(Math.floorMod(seconds / GUESS_PERIOD_SECONDS, others.size())));
  }

  /** Reads the others' reports, and fails over if that is due. Call it several times a second. */
  synchronized void update() {
    boolean isServing = !isStopped && ring.state().isReady();
    // Checked before the reports are read, because heartbeats arrive on another thread.
    boolean mayChoose = isServing && hasHeardAllPeers();
    List<Node> nodes = withPeers(topology.own()).nodes();
    Master greatest =
        nodes.stream()
            .map(node -> node.report().master())
            .reduce(topology.master(), BinaryOperator.maxBy(Master.ORDER));
    boolean isMaster =
        nodes.stream().anyMatch(node -> node.isSelf() && node.address().equals(greatest.address()));
    Topology now = observe(isServing, isServing && isMaster ? greatest.withNextBeat() : greatest);
    if (mayChoose) {
      Topology seen = now;
      now = nextMaster(seen).map(node -> promote(seen, node)).orElse(seen);
    }
    publish(now);
  }

  /** Moves clients to another node although the master is up; false if no other one serves. */
  synchronized boolean failOver() {
    Topology now = topology();
    Optional<Node> successor = now.successor().filter(node -> now.own().isServing());
    successor.ifPresent(node -> publish(promote(now, node)));
    return successor.isPresent();
  }

  /** The node is about to end, so a master appoints its successor without a vote. */
  synchronized void stop() {
    update();
    if (topology.masterNode().filter(Node::isSelf).isPresent()) {
      topology.successor().ifPresent(node -> publish(promote(topology, node)));
    }
    isStopped = true;
    update();
  }

  private Optional<Node> nextMaster(Topology now) {
    if (!now.master().isChosen()) {
      // The nodes of a new cluster begin to serve one by one, and must still choose alike.
      return now.nodes().stream().filter(Node::isReachable).findFirst();
    }
    boolean isUnanimous =
        now.nodes().stream()
            .filter(Node::isUp)
            .map(Node::report)
            .allMatch(report -> report.isMasterDown() && report.master().equals(now.master()));
    return now.own().isMasterDown() && isUnanimous ? now.successor() : Optional.empty();
  }

  private Topology promote(Topology now, Node node) {
    return observe(true, new Master(now.master().epoch() + 1, node.address(), 0));
  }

  /** Until its first heartbeat arrives, a peer may know of a master that this node does not. */
  private boolean hasHeardAllPeers() {
    return ring.members().stream()
        .allMatch(peer -> !peer.reachable() || ring.applicationState(peer.member().name()) != null);
  }

  /** The topology as it is now, with this master. */
  private Topology observe(boolean isServing, Master master) {
    Report last = topology.own();
    Topology seen = withPeers(new Report(last.runId(), last.address(), isServing, master, false));
    long nowNanos = clock.monotonicNanos();
    if (seen.isMasterUp() || !isServing || !master.equals(last.master())) {
      masterUpNanos = nowNanos;
    }
    if (seen.isMasterUp() || !isServing || master.epoch() != last.master().epoch()) {
      masterReachedNanos = nowNanos;
    }
    boolean isDown = TimeUnit.NANOSECONDS.toMillis(nowNanos - masterUpNanos) >= DOWN_AFTER_MILLIS;
    return isDown ? withPeers(new Report(last.runId(), last.address(), true, master, true)) : seen;
  }

  private Topology withPeers(Report own) {
    List<Node> nodes = new ArrayList<>();
    for (RingView.Peer peer : ring.members()) {
      String address = peer.member().respAddress();
      byte[] state = ring.applicationState(peer.member().name());
      if (peer.member().name().equals(ring.self())) {
        nodes.add(new Node(address, true, true, own));
      } else if (state != null && state.length > 0) {
        nodes.add(new Node(address, false, peer.reachable(), Report.decode(state)));
      }
    }
    return new Topology(own, nodes);
  }

  private void publish(Topology now) {
    Topology before = topology;
    topology = now;
    ring.setApplicationState(now.own().encode());
    listener.accept(before, now);
  }
}
