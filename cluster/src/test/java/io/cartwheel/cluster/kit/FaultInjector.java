package io.cartwheel.cluster.kit;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Makes machines and the links between them fail, in every simulation. It draws nothing: each
 * simulator has its own schedule, which chooses the victims and records them for its oracles.
 */
public final class FaultInjector<M extends SimulatedMachine<?>> {
  /** What happens to all nodes of a machine at once. */
  public enum Outage {
    /** The processes die, and their peers see the connections end. */
    KILL,
    /** The machine falls silent, and its disk loses what was not synced. */
    POWER_LOSS,
    /** The processes are suspended. */
    FREEZE,
    /** The nodes reach each other and their clients, but no other machine. */
    CUT
  }

  /** The link from one address to another. */
  public record Link(String from, String to) {}

  private final VirtualNetwork network;
  private final Supplier<List<M>> nodes;

  /**
   * @param nodes the members, and then the gateways
   */
  public FaultInjector(VirtualNetwork network, Supplier<List<M>> nodes) {
    this.network = network;
    this.nodes = nodes;
  }

  /** The node, and those that share its machine; a member comes first. */
  public List<M> machineOf(M node) {
    return nodes.get().stream().filter(node::sharesMachineWith).toList();
  }

  /** Strikes these nodes at one moment; returns what ends that. A cut's end restores all links. */
  public Runnable begin(Outage outage, List<M> victims) {
    return switch (outage) {
      case KILL -> {
        victims.forEach(SimulatedMachine::kill);
        yield () -> victims.forEach(SimulatedMachine::start);
      }
      case POWER_LOSS -> {
        victims.forEach(SimulatedMachine::losePower);
        yield () -> victims.forEach(SimulatedMachine::start);
      }
      case FREEZE -> {
        List<Runnable> resumptions = victims.stream().map(SimulatedMachine::pause).toList();
        yield () -> resumptions.forEach(Runnable::run);
      }
      case CUT -> {
        silence(victims);
        yield network::restoreLinks;
      }
    };
  }

  /** Closes the connections between two groups, and keeps them closed. */
  public List<Link> cut(List<M> one, List<M> other) {
    List<Link> links = between(one, other);
    links.forEach(link -> network.cut(link.from, link.to));
    return links;
  }

  /** What the first group sends to the second is lost from now on, and nobody is told. */
  public List<Link> mute(List<M> from, List<M> to) {
    List<Link> links = between(from, to);
    links.forEach(link -> network.mute(link.from, link.to));
    return links;
  }

  /** Nothing reaches or leaves the group any more, but its connections stand. */
  public List<Link> silence(List<M> group) {
    List<M> others = nodes.get().stream().filter(node -> !group.contains(node)).toList();
    List<Link> links = new ArrayList<>(mute(group, others));
    links.addAll(mute(others, group));
    return links;
  }

  /** All links from the first group to the second. */
  public List<Link> between(List<M> from, List<M> to) {
    return from.stream()
        .flatMap(one -> to.stream().map(other -> new Link(one.address, other.address)))
        .toList();
  }
}
