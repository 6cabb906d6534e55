package io.cartwheel.resp.simulate;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** The same commands, of which gateways get three in four. */
@Tag("long")
@Tag("simulation")
class GatewayLargeValuesTest extends LargeValuesTest {
  @BeforeEach
  void startGateways() {
    simulation.gateways.startTwo();
  }
}
