package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node is listed as waiting to join only while it runs, or while its join is planned. */
@Tag("slow")
class WaitingNodeTest extends GatewayFixture {
  private static final String LISTED = "name=new .*status=waiting";
  private static final String UNLISTED = "(?s)^(?!.*name=new )";

  @Test
  void stoppedNode_leavesTheListsOfAllNodes_andReturnsWhenItStarts() throws Exception {
    OneNode seed = member("node.name=a");
    OneNode other = start(List.of("node.name=b", seedsOf(seed)));
    await(() -> ask(seed, "RING JOIN b"), "^OK");
    ask(seed, "RING COMMIT");
    List<OneNode> members = List.of(seed, serving(other));
    OneNode gateway = gateway(seed);
    int port = OneNode.freePort();

    for (int run = 0; run < 2; run++) {
      try (OneNode _ = newcomer(seed, port)) {
        for (OneNode member : members) {
          await(() -> ask(member, "RING NODES"), LISTED);
        }
        for (OneNode node : List.of(other, gateway)) {
          assertFinds("new waits to join", doctor(node, "members"));
          await(() -> console(node), "\"waiting\"");
        }
      }

      for (OneNode member : members) {
        await(() -> ask(member, "RING NODES"), UNLISTED);
      }
      for (OneNode node : List.of(other, gateway)) {
        assertFinds("(?s)^(?!.*waits to join)", doctor(node, "members"));
        await(() -> console(node), "(?s)^(?!.*\"waiting\").*\"member\"");
      }
    }
  }

  private static String console(OneNode node) throws Exception {
    return HttpCall.get(node.httpPort(), "/api/cluster").body();
  }

  @Test
  void stoppedNodeWhoseJoinIsPlanned_staysListed_untilThePlanIsCleared() throws Exception {
    OneNode seed = member();
    int port = OneNode.freePort();
    try (OneNode _ = newcomer(seed, port)) {
      await(() -> ask(seed, "RING JOIN 127.0.0.1:" + port), "^OK");
    }

    assertFinds(LISTED, ask(seed, "RING NODES"));
    assertEquals("OK", ask(seed, "RING CLEAR"));
    await(() -> ask(seed, "RING NODES"), UNLISTED);

    assertEquals("OK", ask(seed, "RING JOIN new"));
    assertFinds(LISTED, ask(seed, "RING NODES"));
  }

  private OneNode newcomer(OneNode seed, int port) {
    return new OneNode(
        directory.resolve("new"),
        Map.of(
            "node.name", "new",
            "node.loops", "1",
            "cluster.partitions", "8",
            "storage.engine", "rocksdb",
            "resp.port", Integer.toString(port),
            "cluster.seeds", seedsOf(seed).split("=", 2)[1]));
  }
}
