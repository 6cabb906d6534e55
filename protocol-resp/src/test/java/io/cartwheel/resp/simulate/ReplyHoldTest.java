package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.VirtualNetwork;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A reply waits only for the commands that have arrived with its own. */
@NullMarked
@Tag("slow")
class ReplyHoldTest extends GatewayFixture {
  @Test
  void reply_doesNotWaitForALaterCommand() {
    InlineClient shared = at(startSteadyWithGateway(3)).expect("MSET a 1 b 2", "+OK");
    pass(100);

    shared.send("GET a");
    pass(1);
    shared.send("GET b");

    assertEquals("$1 1", shared.reply());
    assertEquals("$1 2", shared.reply());
  }

  @Test
  void sixteenPipelinedReads_takeOneWrite() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    InlineClient client = at(gateway).expect("SET a 1", "+OK").expect("GET a", "$1 1");
    simulation.network.setWeather(VirtualNetwork.Weather.FAIR);
    pass(100);
    long before = gateway.count("network.writes");

    client.send(String.join("\r\n", IntStream.range(0, 16).mapToObj(i -> "GET k" + i).toList()));

    assertEquals("$-1 ".repeat(16).strip(), client.reply());
    assertEquals(before + 1, gateway.count("network.writes"));
  }
}
