package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console warns of a gateway that is frozen or killed, in Chromium. */
@Tag("long")
@Tag("console")
class ConsoleGatewayTest {
  private static final String HEALTHY = "The cluster is healthy";
  private static final String STATE = "#gateways .badge";

  private final TestCluster cluster = TestCluster.start(2);
  private final Browser browser = new Browser();

  @AfterEach
  void nothingHasFailedInTheBrowser() {
    try (cluster;
        browser) {
      assertEquals(List.of(), browser.errors());
    }
  }

  private void awaitLoss(TestNode gateway) {
    browser.awaitTexts(STATE, "Lost");
    browser.awaitText("#health .warning h2", "Gateway shop-");
    browser.awaitText(
        "#health h2", "127.0.0.1:" + gateway.port() + " is gone without a clean stop");
  }

  private void awaitHealth(String... states) {
    browser.awaitTexts(STATE, states);
    browser.awaitText("#health", HEALTHY);
  }

  @Test
  void gateway_isLostUntilItOrItsSuccessorReturns_orItIsDismissed() throws IOException {
    TestNode gateway = cluster.add("cartwheel.node.role=gateway", "cartwheel.node.name=shop");
    gateway.start().awaitServing();
    browser.emulate(1360, 1400, "light");
    browser.open("http://" + cluster.node(0).httpAddress() + "/");
    awaitHealth("Up");

    gateway.pause();
    try {
      awaitLoss(gateway);
    } finally {
      gateway.resume();
    }
    awaitHealth("Up");

    gateway.kill();
    awaitLoss(gateway);
    browser.screenshot("overview-gateway-lost");
    gateway.start();
    awaitHealth("Up");

    gateway.stop();
    awaitHealth();

    gateway.start();
    awaitHealth("Up");
    gateway.kill();
    awaitLoss(gateway);
    assertTrue(cluster.node(1).ask("INFO", "ring").contains("lost_gateway0:name=shop-"));
    assertTrue(cluster.node(1).ask("RING", "DISMISS", "shop").startsWith("-ERR no lost gateway"));
    browser.find("#gateways button").click();
    awaitHealth();
    assertFalse(cluster.node(1).ask("INFO", "ring").contains("lost_gateway"));
  }
}
