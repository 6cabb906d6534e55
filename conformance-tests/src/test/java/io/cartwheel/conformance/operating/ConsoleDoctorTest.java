package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.server.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.net.SocketFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console says what to do: the doctor's findings, waiting nodes and refills, in Chromium. */
@NullMarked
@Tag("long")
@Tag("console")
class ConsoleDoctorTest {
  private static final String HEALTHY = "The cluster is healthy";

  private final Browser browser = new Browser();

  @AfterEach
  void nothingHasFailedInTheBrowser() {
    try (browser) {
      assertEquals(List.of(), browser.errors());
    }
  }

  private void openOverview(TestNode node) {
    browser.emulate(1360, 1100, "light");
    browser.open("http://" + node.httpAddress() + "/#/overview");
  }

  /** Leaves the page before its node stops, whose silence the browser would log as errors. */
  private void leave() {
    browser.open("about:blank");
  }

  @Test
  void failureThatNoNodeReports_isShownWithAdvice_butOnlyToThoseWithTheRights(
      @TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("cartwheel.conf"), "");
    try (TestCluster cluster = TestCluster.prepare(3, "cartwheel.requirepass=pw")) {
      TestNode asked = cluster.node(0).withLogin(SocketFactory.getDefault(), "pw");
      cluster.node(1).withConfig(file);
      cluster.nodes().forEach(TestNode::start);
      cluster.nodes().forEach(TestNode::awaitServing);
      assertEquals("+OK", asked.ask("ACL", "SETUSER", "viewer", "on", ">pw", "+info"));
      browser.openAs("default", "pw", "http://" + asked.httpAddress() + "/");
      openOverview(asked);
      browser.awaitText("#health", HEALTHY);

      Files.writeString(file, "cartwheel.no-such-setting = 1");

      browser.awaitText("#health", "All nodes are up, but the doctor finds 1 failure.");
      browser.awaitText(
          "#doctor li:first-child", ":" + cluster.node(1).port() + " have changed, and would not");
      browser.awaitText("#doctor li:first-child .advice", "Mend them before the node restarts.");
      browser.screenshot("doctor-failure");

      leave();
      try (Browser viewers = new Browser()) {
        viewers.openAs("viewer", "pw", "http://" + asked.httpAddress() + "/#/overview");
        viewers.awaitText("#health", "the doctor finds 1 failure.");
        viewers.awaitText("#doctor", "need the rights to INFO, CONFIG GET");
        assertFalse(viewers.texts("body").get(0).contains("have changed"));
        assertEquals(List.of(), viewers.errors());
      }

      Files.writeString(file, "");
      openOverview(asked);
      browser.awaitText("#health", HEALTHY);
      leave();
    }
  }

  @Test
  void waitingNodeAndRefill_areListed_andNamesStayText() throws IOException {
    String markup = "<img/src=x/onerror=document.title='ran'>";
    try (TestCluster cluster = TestCluster.start(3)) {
      TestNode asked = cluster.node(0);
      TestNode emptied = cluster.node(2);
      for (int i = 0; i < 20; i++) {
        assertEquals("+OK", asked.ask("SET", "key" + i, "value"));
      }
      openOverview(asked);
      browser.awaitText("#health", HEALTHY);
      assertEquals(1, browser.count("#arrivals[hidden]"));

      cluster.add("cartwheel.node.name=" + markup).start();
      browser.awaitText("#arrivals a", markup);
      browser.awaitText("#arrivals .badge", "Waiting");
      browser.awaitText("#doctor .advice", "Run cartwheel ring join " + Shell.quote(markup));
      assertEquals(0, browser.count("main img"));

      // A refill does not end while another owner is silent.
      emptied.kill();
      emptied.deleteData();
      cluster.node(1).pause();
      try {
        emptied.start();
        browser.awaitText("[data-arrival='127.0.0.1:" + emptied.port() + "']", "Refilling");
        browser.awaitText("#doctor", ":" + cluster.node(1).port() + " is down or cut off");
        browser.awaitText("#doctor", "is still fetching its data");
        browser.find("#doctor details:not([hidden]) summary").click();
        browser.awaitText("#doctor details", "has a heap of only");
        browser.screenshot("doctor-refill");
        browser.emulate(375, 1500, "dark");
        browser.screenshot("doctor-refill-375");
        assertEquals(
            0L,
            browser.run(
                "return document.documentElement.scrollWidth - document.documentElement.clientWidth"));
      } finally {
        cluster.node(1).resume();
      }

      browser.awaitText("#health", HEALTHY);
      Await.until("the refill is gone", 60_000, () -> browser.count("#arrivals a") == 1);
      assertEquals(1, browser.count("#doctor details[open]"));
      leave();
    }
  }

  @Test
  void waitingNodeThatIsStopped_isListedNoMore() {
    try (TestCluster cluster = TestCluster.start(1)) {
      openOverview(cluster.node(0));
      TestNode waiting = cluster.add("cartwheel.node.name=newcomer").start();
      browser.awaitText("#arrivals a", "newcomer");
      browser.awaitText("#doctor", "newcomer");

      waiting.stop();

      browser.find("#arrivals[hidden]");
      Await.until(
          "the doctor's finding is gone",
          60_000,
          () -> !browser.texts("#doctor").get(0).contains("newcomer"));
      leave();
    }
  }
}
