package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.SiteMessages.AwaitSites;
import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code RING SITE WAIT} at a gateway, which a member serves for it. */
@NullMarked
@Tag("slow")
class GatewaySiteWaitTest extends GatewayFixture {
  private Simulation second;
  private SimulatedNode gateway;

  private void startLinked() {
    prepare(3);
    second = linkSecondSite();
    gateway = startGateway();
  }

  private void delayLink(long millis) {
    simulation.network.setWeather((from, to, message, drawnNanos) ->
        new VirtualNetwork.Passage(
            List.of(
                to.endsWith(SimulatedNode.SITE_PORT)
                    ? TimeUnit.MILLISECONDS.toNanos(millis)
                    : drawnNanos),
            false));
  }

  @Test
  void wait_endsOnceTheOtherSiteHasTheWrites() {
    startLinked();
    InlineClient client = at(gateway);
    InlineClient remote = at(second.nodes.get(0));

    for (int millis : List.of(1, 200, 700)) {
      delayLink(millis);
      client.expect("SET k " + millis, "+OK").expect("RING SITE WAIT 1 0", ":1");
      assertTrue(remote.send("GET k").reply().endsWith(" " + millis));
    }
  }

  @Test
  void wait_forTooManySites_endsInTime_withThoseThatHaveTheWrites() {
    startLinked();

    long millis = millisOf(() -> at(gateway).expect("RING SITE WAIT 2 2500", ":1"));

    assertTrue(millis >= 2_500 && millis < 2_600, millis + " ms");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void wait_outlastsItsMember_andAnOutageOfTheOtherSite(boolean isKilled) {
    startLinked();
    List<String> asked = new ArrayList<>();
    simulation.observe((from, to, message, arrives) -> {
      if (message instanceof AwaitSites) {
        asked.add(to.value());
      }
    });
    second.nodes.forEach(SimulatedNode::kill);
    InlineClient client =
        at(gateway)
            .expect("SET k 1", "+OK")
            .expect("RING SITE WAIT 1 300", ":0")
            .send("RING SITE WAIT 1 0");
    pass(2_500);
    SimulatedNode relay =
        simulation.nodes.stream()
            .filter(member -> member.name.equals(asked.get(asked.size() - 1)))
            .findFirst()
            .orElseThrow();
    if (isKilled) {
      relay.kill();
    } else {
      relay.pause();
    }
    pass(5_000);
    assertFalse(client.hasReply());

    second.nodes.forEach(SimulatedNode::start);
    simulation.await("the end of the wait", client::hasReply);

    assertEquals(":1", client.reply());
    at(second.nodes.get(0)).expect("GET k", "$1 1");
  }

  @Test
  void wait_needsOnlyTheRightToWait() {
    startLinked();
    at(member(0))
        .expect("ACL SETUSER shop on >pw ~shop:* +@all -@dangerous", "+OK")
        .expect("ACL SETUSER operator on >pw +ring|site", "+OK")
        .expect("ACL SETUSER reader on >pw ~* +@read", "+OK");
    pass(1_000);

    for (SimulatedNode node : List.of(gateway, member(1))) {
      at(node)
          .expect("AUTH shop pw", "+OK")
          .expect("RING SITE WAIT 1 0", ":1")
          .expect("RING SITE REMOVE WAIT", "-NOPERM")
          .expect("AUTH operator pw", "+OK")
          .expect("RING SITE WAIT 1 0", ":1")
          .expect("AUTH reader pw", "+OK")
          .expect("RING SITE WAIT 1 0", "-NOPERM");
    }
  }

  @Test
  void withoutOtherSites_waitEndsAtOnce_andTheOtherSubcommandsNeedAMember() {
    start(3, Consistency.TRANSACTIONAL);

    at(startGateway())
        .expect("RING SITE WAIT 1 0", ":0")
        .expect("RING SITE WAIT 1", "-ERR syntax error")
        .expect("RING SITE WAIT 0 1", "-ERR count must be at least 1")
        .expect("RING SITE STATUS", "-ERR this is a gateway");
  }
}
