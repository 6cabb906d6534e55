package io.cartwheel.resp.command;

import io.cartwheel.cluster.ring.NodeName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Asks other nodes about their processes. Each callback is called once, on any thread. */
@NullMarked
public interface PeerProbe {
  /**
   * Tells whether a restart would undo a change of {@code cluster.secret}; false without an answer.
   */
  void hasUnsavedSecret(NodeName node, Consumer<Boolean> done);

  /**
   * Collects the reports of the gateways that answer: those of this member, or this gateway's own.
   */
  void gatewayReports(Consumer<List<GatewayReport>> done);

  /**
   * Has all reachable members dismiss a lost gateway, and tells whether any had it.
   *
   * @param gateway its name or address
   */
  void dismissGateway(String gateway, Consumer<Boolean> done);

  /** Collects the slow logs of the members and of this node's gateways, the latest entry first. */
  void slowCommands(Consumer<Gathered<SlowCommand>> done);

  /** Adds up INFO commandstats of the same nodes, the command with the most time first. */
  void commandTotals(Consumer<Gathered<CommandTotals>> done);

  /** What the nodes have answered, and the names of those that have not. */
  record Gathered<T>(List<T> items, List<String> silentNodes) {}

  /** An entry of a node's slow log. */
  record SlowCommand(
      String node, long timeMillis, long micros, List<byte[]> words, String client) {}

  /** As a line of INFO commandstats. */
  record CommandTotals(String name, long calls, long micros, long rejected, long failed) {
    public CommandTotals plus(CommandTotals other) {
      return new CommandTotals(
          name,
          calls + other.calls,
          micros + other.micros,
          rejected + other.rejected,
          failed + other.failed);
    }
  }

  /**
   * What a gateway says about itself. Members relay it, because a gateway usually listens only on
   * its own machine.
   *
   * @param info the fields of INFO's sections server, clients, memory and ring
   * @param settings what CONFIG GET shows, which includes no secret
   */
  record GatewayReport(String name, Map<String, String> info, Map<String, String> settings) {
    /** The field of INFO that lists the nodes to which a node's seeds lead. */
    public static final String SEED_NODES = "seed_nodes";

    /**
     * Whether its next start would find none of these members. A former member has stored its ring.
     */
    public boolean lacksSeedAmong(Collection<String> members) {
      String seeds = info.get(SEED_NODES);
      return seeds != null && Stream.of(seeds.split(",")).noneMatch(members::contains);
    }
  }
}
