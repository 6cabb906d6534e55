package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.memory.MemoryUse;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.resp.server.FrontEndProbe;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What every client may expect, and what it must not leave behind, whatever its workload. */
@NullMarked
final class ClientOracles {
  /** Several times the longest that a request waits for a failed node. */
  private static final long ANSWER_NANOS = 15_000_000_000L;

  /** Less than a snapshot's lifetime, so that a forgotten release does not pass as its expiry. */
  private static final long RELEASE_MILLIS = 40_000;

  private static final int PERIOD_MILLIS = 1_000;

  /** Answers for duplicate messages and tracked keys outlast their requests by design. */
  private static final Set<MemoryUse> OF_REQUESTS =
      EnumSet.complementOf(EnumSet.of(MemoryUse.ANSWERS, MemoryUse.TRACKING));

  private ClientOracles() {}

  /**
   * From now on, each command that does not block must be answered. {@link Connection} judges a
   * node that closes the connection instead.
   */
  static void demandAnswers(Simulation first) {
    for (Connection connection : connections(first)) {
      long lateNanos = connection.unansweredNanos() - ANSWER_NANOS - connection.travelNanos();
      if (lateNanos > 0 && lateNanos > connection.stallNanos()) {
        throw new AssertionError("no answer on " + connection);
      }
    }
    // A node wakes a stuck session after a second, which would hide the hang from its client.
    for (SimulatedNode node : nodes(first).toList()) {
      if (node.total("connections.stuck") > 0) {
        throw new AssertionError("no answer on a stuck connection to " + node);
      }
    }
    first.time.afterMillis(PERIOD_MILLIS, () -> demandAnswers(first));
  }

  /** All clients leave, blocked ones too. They return once no node holds anything for them. */
  static void demandNothingLeft(Simulation first) {
    first.sites.forEach(site -> site.clients.setAway(true));
    connections(first).forEach(Connection::reset);
    first.await(
        () -> "release of " + holdings(first), () -> holdings(first) == null, RELEASE_MILLIS);
    first.sites.forEach(site -> site.clients.setAway(false));
  }

  private static Stream<SimulatedNode> nodes(Simulation first) {
    return first.sites.stream().flatMap(site -> site.allNodes().stream());
  }

  private static List<Connection> connections(Simulation first) {
    return first.sites.stream().flatMap(site -> site.connections.stream()).toList();
  }

  private static @Nullable String holdings(Simulation first) {
    return nodes(first)
        .flatMap(node -> holdings(node).map(held -> held + " at " + node))
        .findFirst()
        .orElse(null);
  }

  private static Stream<String> holdings(SimulatedNode node) {
    Stream<String> memory =
        OF_REQUESTS.stream()
            .map(use -> "memory." + use.name().toLowerCase(Locale.ROOT) + ".used")
            .filter(metric -> node.gauge(metric) != 0)
            .map(metric -> node.gauge(metric) + " bytes of " + metric);
    Stream<@Nullable String> others =
        Stream.of(
            NodeProbe.holdings(node.process().node()),
            FrontEndProbe.holdings(node.process().frontEnd()));
    return Stream.concat(memory, others.filter(Objects::nonNull));
  }
}
