package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** RING SLOWLOG and RING COMMANDSTATS show at a member what the gateways' clients do. */
@Tag("slow")
class ClusterProfileTest extends GatewayFixture {
  @Test
  void slowLogAndStatistics_coverTheGateways() throws Exception {
    OneNode member = member();
    OneNode gateway = gateway(member, "slowlog-log-slower-than=0");
    ask(member, "HSET cart tea 1");
    ask(gateway, "HSET cart milk 2");
    ask(gateway, "INCR cart");

    assertFinds(
        "node\nshop-\\w+\ntime-ms\n\\d+\nmicros\n\\d+\nwords\nHSET\ncart\nmilk\n2\nclient\n127",
        ask(member, "RING SLOWLOG COUNT 200"));
    assertEquals(1, ask(member, "RING SLOWLOG COUNT 1").lines().filter("node"::equals).count());
    String statistics = ask(member, "RING COMMANDSTATS");
    assertFinds("name\nhset\ncalls\n2\nmicros\n\\d+\nrejected\n0\nfailed\n0", statistics);
    assertFinds("name\nincr\ncalls\n1\nmicros\n\\d+\nrejected\n0\nfailed\n1", statistics);
    assertFinds("send 'ring\\|slowlog' to a member", ask(gateway, "RING SLOWLOG"));
    assertFinds("COUNT must be > 0", ask(member, "RING SLOWLOG COUNT 0"));
  }

  @Test
  void console_showsAGatewaysSlowCommandsAndHotKeys_atEveryNode() throws Exception {
    OneNode member = member();
    OneNode busy = gateway(member, "slowlog-log-slower-than=0");
    OneNode idle = gateway(member, "node.name=idle");
    String key = Base64.getEncoder().encodeToString("basket".getBytes(UTF_8));

    for (OneNode asked : List.of(member, busy, idle)) {
      for (String page : List.of("/api/slowlog", "/api/hotkeys")) {
        await(
            () -> {
              assertEquals("OK", ask(busy, "SET basket tea"));
              return HttpCall.get(asked.httpPort(), page).body();
            },
            key);
      }
    }
  }

  @Test
  void slowLog_isHiddenFromAUserWhoMayNotReadTheNodesOwn() throws Exception {
    OneNode member = member();

    assertEquals("OK", ask(member, "ACL SETUSER default -slowlog"));

    assertFinds("^NOPERM .*'slowlog\\|get'", ask(member, "RING SLOWLOG"));
  }
}
