package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The ring as one sees it who can look into all nodes at once: who the members are, who owns what
 * by the latest word of any node, and whether all have come to agree. It remembers what it has
 * seen, so that it can tell owners while no node runs.
 */
final class ObservedRing {
  private final Plan plan;
  private final List<Machine> machines;
  private final Fault.Counts counts;

  /** By partition, the latest word of any node on who owns it; null before the first. */
  private final Owners[] latest;

  /** How many disks had been lost when these were found. */
  private long lostDisks;

  /** Partitions whose latest word was perhaps on a lost disk alone. */
  private final BitSet perhapsForgotten = new BitSet();

  /** The nodes that have owned each key at any time; more than N only after a change. */
  private final Map<String, BitSet> everOwners = new HashMap<>();

  /** By key. */
  private final Map<String, Integer> partitions = new HashMap<>();

  /**
   * @param machines all of the run, by their numbers; may be filled later
   * @param counts tell when a disk has been lost
   */
  ObservedRing(Plan plan, List<Machine> machines, Fault.Counts counts) {
    this.plan = plan;
    this.machines = machines;
    this.counts = counts;
    this.latest = new Owners[plan.partitions()];
  }

  /** The first question about a partition may come while no running node has a ring. */
  void observeAll() {
    for (int partition = 0; partition < latest.length; partition++) {
      latestOwners(partition);
    }
  }

  /** As {@link Disks#ownersOf}, for a key with so many copies. */
  List<Integer> ownersOf(String key, int copies) {
    List<NodeName> committed = latestOwners(partitionOf(key)).committed();
    int n = Math.min(copies, committed.size());
    List<Integer> owners = committed.subList(0, n).stream().map(ObservedRing::number).toList();
    owners.forEach(everOwners.computeIfAbsent(key, any -> new BitSet())::set);
    return owners;
  }

  /** All that {@link #ownersOf} has answered for the key. */
  IntStream everOwnersOf(String key) {
    return everOwners.getOrDefault(key, new BitSet()).stream();
  }

  /** As {@link Disks#isOwner}, for a key with so many copies. */
  boolean isOwner(int node, String key, int copies, int giver) {
    Ownership known = machines.get(giver).node.ring().ownership();
    // Who has given the partition away has let go of the row since; who is about to own it gets all
    // rows from the giver.
    return ownersOf(key, copies).contains(node)
        && (known == null || known.of(partitionOf(key), copies).include(new NodeName("n" + node)));
  }

  /** The index of a node's machine. A member shares it with a gateway, and with its successor. */
  static int number(NodeName name) {
    return Integer.parseInt(name.value().substring(1).replaceFirst("-.*", ""));
  }

  private int partitionOf(String key) {
    return partitions.computeIfAbsent(
        key, k -> new Key(History.bytes(k)).partition(plan.partitions()));
  }

  /**
   * Who has given a partition away knows it first, and does not forget it unless its disk is lost.
   */
  private Owners latestOwners(int partition) {
    long lost = counts.of(Fault.LOST_DISK) + counts.of(Fault.OLD_COPY) + counts.of(Fault.REMOVED);
    if (lost != lostDisks) {
      lostDisks = lost;
      perhapsForgotten.set(0, latest.length);
    }
    for (Machine machine : machines) {
      Ownership known = machine.isRunning() ? machine.node.ring().ownership() : null;
      Owners owners = known == null ? null : known.of(partition);
      if (owners != null
          && (latest[partition] == null
              || perhapsForgotten.get(partition)
              || owners.epoch() > latest[partition].epoch())) {
        perhapsForgotten.clear(partition);
        latest[partition] = owners;
      }
    }
    return latest[partition];
  }

  /** Whether every partition has the owners that it is to have, and all nodes know it. */
  boolean haveMovesEnded() {
    for (Machine machine : members()) {
      if (!machine.isRunning() || !hasSettled(machine)) {
        return false;
      }
    }
    return true;
  }

  String moving() {
    StringBuilder text = new StringBuilder();
    for (Owners owners : latest) {
      if (owners != null && !owners.committed().equals(owners.wanted())) {
        text.append(owners.partition())
            .append(owners.committed())
            .append(owners.target())
            .append(owners.wanted())
            .append(' ');
      }
    }
    return text.toString();
  }

  private boolean hasSettled(Machine machine) {
    List<MemberState> seats = machine.node.ring().admin().seats();
    Ownership ownership = machine.node.ring().ownership();
    return ownership != null
        && seats.stream().noneMatch(state -> state.status() == MemberState.Status.LEAVING)
        && hasFinalKeyspaces(machine)
        && Shares.areFair(ownership, seats, machine.node.ring().admin().copies())
        && ownership
            .all()
            .allMatch(owners ->
                owners.committed().equals(owners.wanted())
                    && owners.epoch() == latestOwners(owners.partition()).epoch());
  }

  private boolean hasFinalKeyspaces(Machine machine) {
    KeyspaceChange own = NodeProbe.keyspaceChange(machine.node);
    return !own.isUnderWay()
        && members().stream()
            .allMatch(
                other -> other.isRunning() && own.equals(NodeProbe.keyspaceChange(other.node)));
  }

  /** The machines whose nodes are in the ring by the latest word that any node knows. */
  List<Machine> members() {
    if (!plan.has(Fault.MOVED)) {
      return machines;
    }
    Map<String, MemberState> latestSeats = new HashMap<>();
    for (Machine machine : machines) {
      if (machine.isRunning() && machine.node.ring().ownership() != null) {
        machine
            .node
            .ring()
            .admin()
            .seats()
            .forEach(state -> latestSeats.merge(state.name().value(), state, MemberState::merge));
      }
    }
    List<Machine> members = new ArrayList<>();
    for (Machine machine : machines) {
      MemberState state = latestSeats.get(machine.toString());
      if (state == null ? machine.index < plan.nodes() : state.isMember()) {
        members.add(machine);
      }
    }
    return members;
  }

  boolean allSeeEachOther() {
    List<Machine> members = members();
    for (Machine machine : members) {
      if (!machine.takesRequests()
          || machine.node.ring().ownership() == null
          || machine.node.ring().members().size() < members.size()
          || !machine.node.ring().members().stream().allMatch(RingView.Peer::reachable)) {
        return false;
      }
    }
    return true;
  }

  String views() {
    StringBuilder text = new StringBuilder();
    for (Machine machine : machines) {
      text.append(text.length() == 0 ? "" : "; ").append(machine);
      if (machine.isRunning()) {
        RingView ring = machine.node.ring();
        text.append(ring.ownership() == null ? " has no table, " + ring.notReadyReason() : " sees")
            .append(
                ring.members().stream()
                    .filter(RingView.Peer::reachable)
                    .map(peer -> peer.member().name())
                    .toList());
        KeyspaceAdmin.Status keyspaces = ring.admin().keyspaces().status();
        text.append(keyspaces.change().isUnderWay() ? " and awaits " + keyspaces.members() : "");
      } else {
        text.append(" does not run");
      }
    }
    return text.toString();
  }
}
