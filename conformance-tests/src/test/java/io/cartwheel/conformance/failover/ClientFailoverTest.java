package io.cartwheel.conformance.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.failover.Client.Role;
import io.cartwheel.conformance.failover.Client.Way;
import io.cartwheel.conformance.injection.FaultyCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Five libraries lose their node, in each way of connecting. Prints the manual's tables of gaps.
 * The properties {@code failover.events} and {@code failover.clients} select by regular expression,
 * as in {@code killed|cut-off} and {@code Jedis/cluster}.
 */
@Tag("long")
@Tag("apps")
@Timeout(1_800)
class ClientFailoverTest {
  private static final Way[] WAYS = {Way.HAPROXY, Way.SENTINEL, Way.CLUSTER};

  /** The exceptions that the manual lists for a silent or paused node, as "event client role". */
  private static final Pattern CANNOT_RECOVER =
      Pattern.compile("paused Lettuce/(Sentinel/.*|cluster/.* SUBSCRIBER)");

  @Test
  void threeNodes_clientsSurviveEveryEvent() throws Exception {
    check(3, false, Client.all(true, WAYS), Event.values());
  }

  @Test
  void threeNodes_defaultClientsFollowTheSignals() throws Exception {
    check(3, false, Client.all(false, WAYS), Event.values());
  }

  @Test
  void fiveNodesWithTls_clientsSurviveEveryEvent() throws Exception {
    check(5, true, Client.all(true, WAYS), Event.values());
  }

  @Test
  @Tag("safety")
  void cutAndPause_undoNoWrite() throws Exception {
    List<Client> clients =
        Client.all(true, WAYS).stream()
            .filter(client -> mustRecover(Event.PAUSED, client, Role.WRITER))
            .toList();
    check(3, false, clients, Event.CUT_OFF, Event.PAUSED);
  }

  private static void check(int nodes, boolean usesTls, List<Client> all, Event... events)
      throws Exception {
    Applications.assumeInstalled();
    List<Client> clients = selected("failover.clients", all);
    List<Event> chosen = selected("failover.events", List.of(events));
    assumeTrue(
        !chosen.contains(Event.SILENT) || PacketFilter.isAvailable(),
        "a silent node needs root and nftables");
    List<Outcome> outcomes = new ArrayList<>();
    try (Rig rig =
        new Rig(FaultyCluster.prepare(nodes, "node.loops=1", "cluster.partitions=32"), usesTls)) {
      // Five nodes with TLS leave a small machine little time for the clients.
      rig.paceMillis = Long.getLong("failover.pace", usesTls ? 1_000 : rig.paceMillis);
      for (Event event : chosen) {
        outcomes.addAll(
            Trial.run(rig, event, clients, (client, role) -> mustRecover(event, client, role)));
      }
    }
    System.out.printf(
        "%n%d nodes, %s settings:%n%n%s",
        nodes, clients.get(0).isTuned() ? "the manual's" : "default", Outcome.table(outcomes));
    assertEquals(List.of(), outcomes.stream().filter(ClientFailoverTest::isFailure).toList());
  }

  private static boolean isFailure(Outcome outcome) {
    return !outcome.violations().isEmpty()
        || Stream.of(Role.values())
            .filter(role -> mustRecover(outcome.event(), outcome.client(), role))
            .anyMatch(role -> !outcome.gapsMillis().containsKey(role));
  }

  private static boolean mustRecover(Event event, Client client, Role role) {
    return client.isTuned()
        ? !CANNOT_RECOVER.matcher(event + " " + client + " " + role).matches()
        : client.way() == Way.HAPROXY || (event.isSignalled() && role != Role.SUBSCRIBER);
  }

  private static <T> List<T> selected(String property, List<T> all) {
    Pattern wanted = Pattern.compile(System.getProperty(property, ""));
    List<T> selected = all.stream().filter(one -> wanted.matcher(one.toString()).find()).toList();
    assertFalse(selected.isEmpty(), property + " matches none of " + all);
    return selected;
  }
}
