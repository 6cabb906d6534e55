package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Three members and a gateway, whose messages the test sees and can drop. */
abstract class WiretapFixture extends GatewayFixture {
  /**
   * @param packet the same for messages that have left together
   */
  record Sent(long packet, Message message) {}

  /** To and from the gateway, also those that were dropped. */
  final List<Sent> traffic = new ArrayList<>();

  Predicate<Message> drops = message -> false;
  SimulatedNode gateway;

  InlineClient startTapped() {
    gateway = startSteadyWithGateway(3);
    simulation.network.setWeather((from, to, message, nanos) -> {
      if (message instanceof Control
          || !(from.equals(gateway.address) || to.equals(gateway.address))) {
        return new VirtualNetwork.Passage(List.of(CostMeter.DELAY_NANOS), false);
      }
      traffic.add(new Sent(simulation.network.sent(), message));
      return new VirtualNetwork.Passage(
          drops.test(message) ? List.of() : List.of(CostMeter.DELAY_NANOS), false);
    });
    return at(gateway);
  }

  <M extends Message> List<M> sent(Class<M> type) {
    return traffic.stream().map(Sent::message).filter(type::isInstance).map(type::cast).toList();
  }

  long countAtMembers(String metric) {
    return simulation.nodes.stream().mapToLong(member -> member.count(metric)).sum();
  }
}
