package io.cartwheel.conformance.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.conformance.failover.Client.Role;
import io.cartwheel.conformance.failover.Client.Way;
import io.cartwheel.conformance.injection.FaultyCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Five libraries lose their node, in each way of connecting. Prints the manual's tables of gaps.
 * The properties {@code failover.events} and {@code failover.clients} select by regular expression,
 * as in {@code killed|cut-off} and {@code Jedis/cluster/tuned}.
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
    List<Client> clients = new ArrayList<>(Client.all(true, WAYS));
    clients.addAll(Client.all(false, WAYS));
    check(3, false, clients, Event.values());
  }

  @Test
  void fiveNodesWithTls_clientsSurviveEveryEvent() throws Exception {
    check(5, true, Client.all(true, WAYS), Event.values());
  }

  @Test
  void cutAndPause_undoNoWrite() throws Exception {
    check(3, false, Client.all(true, WAYS), Event.CUT_OFF, Event.PAUSED);
  }

  private static void check(int nodes, boolean usesTls, List<Client> all, Event... events)
      throws Exception {
    Applications.assumeInstalled();
    List<Client> clients = selected("failover.clients", all);
    List<Outcome> outcomes = new ArrayList<>();
    try (Rig rig =
        new Rig(FaultyCluster.prepare(nodes, "node.loops=1", "cluster.partitions=32"), usesTls)) {
      for (Event event : selected("failover.events", List.of(events))) {
        outcomes.addAll(
            Trial.run(rig, event, clients, (client, role) -> mustRecover(event, client, role)));
      }
    }
    outcomes.stream()
        .collect(Collectors.groupingBy(outcome -> outcome.client().isTuned()))
        .forEach(
            (isTuned, some) ->
                System.out.printf(
                    "%nWith %s settings:%n%n%s",
                    isTuned ? "the manual's" : "default", Outcome.table(some)));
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
