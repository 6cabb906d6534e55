package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the doctor, the console and the metrics show of gateways. */
@NullMarked
@Tag("slow")
class GatewayReportsTest extends GatewayFixture {
  @Test
  void doctor_namesCertificateAndSettings_whicheverNodeIsAsked() throws Exception {
    OneNode member = member();
    OneNode healthy = gateway(member, "node.name=healthy");
    OneNode odd = gateway(member, "max-value-size=1MB");
    configure(odd, certificate(authority("ca"), "127.0.0.1", 1));

    for (OneNode asked : List.of(member, healthy, odd)) {
      String findings = doctor(asked);
      assertFinds("the certificate of shop-.* expires", findings);
      assertFinds("max-value-size is '\\d+' at gateway shop-", findings);
      assertEquals(
          List.of(),
          findings
              .lines()
              .filter(line -> line.contains("healthy") && !line.contains("may open only"))
              .toList());
    }
  }

  @Test
  void report_holdsNoSecret_andNeedsAnAdministratorsRight() throws Exception {
    OneNode member = member("cluster.secret=hidden");
    gateway(member, "cluster.secret=hidden", "requirepass=hidden");

    String report = ask(member, "RING GATEWAYS");
    assertFinds("node.role\ngateway", report);
    assertFalse(report.contains("hidden"), report);

    assertEquals("OK", ask(member, "ACL SETUSER default -@admin +config|get"));
    assertFinds("gateway shop-.* could not be checked .*NOPERM", doctor(member));
  }

  @Test
  void console_countsAGatewaysTrafficAndClients_atEveryNode() throws Exception {
    OneNode member = member();
    OneNode busy = gateway(member);
    OneNode idle = gateway(member, "node.name=idle");

    try (OneNode.Connection client = busy.connect()) {
      for (OneNode asked : List.of(member, idle, busy)) {
        await(
            () -> {
              assertEquals("+OK", client.line("SET k v"));
              return HttpCall.get(asked.httpPort(), "/api/cluster").body().replace("\"", "");
            },
            "name:shop-\\w+,address:127.0.0.1:"
                + busy.port()
                + ",reachable:true,requestsPerSecond:[1-9][^}]*clients:1,.*samples:.*requestsPerSecond:[1-9]");
      }
    }
  }

  @Test
  void gatewayWithoutALease_saysSoInItsMetrics() throws Exception {
    OneNode member = member();
    OneNode gateway = gateway(member);
    Callable<String> metrics = () -> HttpCall.get(gateway.httpPort(), "/metrics").body();
    assertFinds("\ncartwheel_lease_missing 0", metrics.call());

    member.close();

    await(metrics, "\ncartwheel_lease_missing 1");
  }

  @Test
  void healthyStart_isNoRefusal() throws Exception {
    OneNode member = member();
    gateway(member);

    assertFinds(
        "\ncartwheel_transport_refused_total 0",
        HttpCall.get(member.httpPort(), "/metrics").body());
  }

  @Test
  void seedWhoseMemberHasMoved_isNamedByTheDoctor() throws Exception {
    OneNode stays = member("node.name=stays");
    OneNode moves = start(List.of("node.name=moves", seedsOf(stays)));
    await(() -> ask(stays, "RING JOIN moves"), "^OK");
    assertEquals("OK", ask(stays, "RING COMMIT"));
    gateway(moves);
    await(() -> ask(stays, "RING GATEWAYS"), "seed_nodes\nmoves");
    int otherPort = OneNode.freePort();

    moves.close();
    start(List.of("node.name=moves", "resp.port=" + otherPort, seedsOf(stays)));

    await(() -> doctor(stays), "gateway shop-.* would not find the cluster");
  }

  @Test
  void lossOfTheLastSeed_isNamedByThePlan_andThenByTheDoctor() throws Exception {
    OneNode old = member("node.name=old");
    OneNode fresh = start(List.of("node.name=fresh", seedsOf(old)));
    await(() -> ask(old, "RING JOIN fresh"), "^OK");
    gateway(old, seedsOf(old).replace("127.0.0.1", "localhost"));
    gateway(old, "node.name=ready", seedsOf(old) + ",127.0.0.1:" + (fresh.port() + 10_000));
    assertFalse(ask(old, "RING PLAN").contains("seed"));
    assertFalse(doctor(old).contains("seed"));

    assertEquals("OK", ask(old, "RING LEAVE old"));

    String plan = ask(old, "RING PLAN");
    assertFinds("warning=gateway-without-seed name=shop-", plan);
    assertFalse(plan.contains("ready-"), plan);
    assertEquals("OK", ask(old, "RING COMMIT"));
    await(() -> ask(fresh, "INFO gateways"), "shop-");
    await(() -> doctor(fresh), "gateway shop-.* would not find the cluster");
  }
}
