package io.cartwheel.conformance.operating;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.migration.MigrationKit;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/** The web console of three nodes in Chromium. It leaves pictures in {@code target/screenshots}. */
@Tag("long")
@Tag("console")
class ConsoleTest {
  private static final String PASSWORD = "open-sesame";
  private static final String IMPORTS = "[data-activity=Imports]";

  private static TestCluster cluster;
  private static Browser browser;
  private static RawClient client;

  @BeforeAll
  static void start() throws IOException {
    cluster =
        TestCluster.start(
            3, "cartwheel.requirepass=" + PASSWORD, "cartwheel.slowlog-log-slower-than=0");
    browser = new Browser();
    client = new RawClient(cluster.node(0).port());
    client.call("AUTH", PASSWORD);
    client.call("HSET", "user:1", "name", "Ada", "city", "London");
    client.call("ZADD", "scores", "1.5", "ada", "2", "bob");
    client.call("XADD", "events", "1-1", "kind", "login");
    writeSiblings("basket", "book,pen", "book,lamp");
    browser.openAs("default", PASSWORD, url("overview"));
  }

  @AfterAll
  static void stop() throws IOException {
    try {
      browser.close();
      client.close();
    } finally {
      cluster.close();
    }
  }

  @BeforeEach
  void useAWideLightScreen() {
    browser.emulate(1360, 900, "light");
  }

  @AfterEach
  void nothingHasFailedInTheBrowser() {
    assertEquals(List.of(), browser.errors());
  }

  private static void open(String route) {
    browser.open(url(route));
  }

  private static String url(String route) {
    return "http://" + cluster.node(0).httpAddress() + "/#/" + route;
  }

  private static void writeSiblings(String key, String... values) throws IOException {
    String token = RawClient.text(RawClient.elements(client.call("GET", key, "CONTEXT")).get(0));
    for (String value : values) {
      assertEquals("+OK", client.ask("SET", key, value, "CONTEXT", token));
    }
  }

  private static void assertNothingOverflows() {
    String overflow =
        "return document.documentElement.scrollWidth - document.documentElement.clientWidth";
    assertEquals(0L, browser.run(overflow));
  }

  @Test
  void userWithoutInfo_browsesKeys_andIsToldWhatTheOverviewNeeds() throws IOException {
    client.call("ACL", "SETUSER", "shop", "on", ">pw", "~user:*", "+@all", "-@dangerous");
    try (Browser own = new Browser()) {
      own.openAs("shop", "pw", url("keys"));
      own.awaitText("#page", "user:1");
      Await.until("all databases", 60_000, () -> own.count("[aria-label=Database] option") == 16);
      assertEquals(List.of(), own.errors());

      own.find("#navigation a[href='#/overview']").click();
      own.awaitText("#page", "needs the right to INFO");
      assertEquals(0, own.count("body.offline"));
    }
  }

  @ParameterizedTest
  @CsvSource({"1360, 900, light", "1360, 900, dark", "375, 1300, light"})
  void everyPage_loads_andFitsTheScreen(int width, int height, String scheme) throws IOException {
    browser.emulate(width, height, scheme);
    client.call("TYPE", "user:1");
    Map<String, List<String>> expected =
        Map.of(
            "overview", List.of("#health", "The cluster is healthy: all 3 nodes are up."),
            "ring", List.of(".wheel", "3 copies each"),
            "keys?db=0&key=user:1", List.of(".elements", "London"),
            "conflicts?db=0&key=basket", List.of(".sibling", "book,lamp"),
            "hotkeys", List.of(".hotkeys", "Reads"),
            "slowlog", List.of(".command", "TYPE"));
    for (String route : expected.keySet().stream().sorted().toList()) {
      open(route);
      browser.awaitText(expected.get(route).get(0), expected.get(route).get(1));
      browser.awaitText("#identity", "cartwheel");
      assertEquals(scheme, browser.find("html").getDomAttribute("data-theme"));
      assertNothingOverflows();
      browser.screenshot(route.replaceAll("\\?.*", "") + "-" + width + "-" + scheme);
    }
  }

  @Test
  void charts_showTheTrafficOfAnotherNode() throws IOException {
    open("overview");
    try (RawClient other = new RawClient(cluster.node(1).port())) {
      other.call("AUTH", PASSWORD);
      Await.until(
          "requests, percentiles and errors",
          60_000,
          () -> {
            other.call("GET", "user:1");
            List<String> figures = browser.texts(".legend strong");
            return figures.size() == 5 && figures.stream().allMatch(f -> f.matches(".*[1-9].*"));
          });
    }
  }

  @Test
  void killedNode_turnsRed_getsHints_andRecovers() throws IOException {
    TestNode victim = cluster.node(2);
    String row = "[data-node='127.0.0.1:" + victim.port() + "']";
    open("ring");
    browser.awaitText(row, "Up");
    String green = browser.find(row + " .badge").getCssValue("color");

    victim.kill();
    try {
      browser.awaitText(row, "Down");
      assertEquals("rgba(204, 41, 54, 1)", browser.find(row + " .badge").getCssValue("color"));
      browser.find(".wheel .critical");
      client.call("SET", "missed", "while down");
      browser.awaitText("[data-activity=Hints]", "for 127.0.0.1:" + victim.port());
      browser.screenshot("ring-node-down");
      open("keys?db=0&key=missed");
      browser.awaitText(".replica" + row, "No answer");
      browser.awaitText(".replica" + row, "A hint waits on");
      browser.screenshot("replicas-node-down");
      open("overview");
      browser.awaitText("#health", "Node 127.0.0.1:" + victim.port() + " is down");
    } finally {
      victim.start().awaitServing();
    }

    browser.awaitText("#health", "The cluster is healthy");
    assertEquals(green, browser.find(row + " .badge").getCssValue("color"));
    open("ring");
    browser.awaitText("[data-activity=Hints]", "No node holds writes for another.");
  }

  @Test
  void gateway_isListedWithItsTraffic_butIsNoMember() throws IOException {
    open("overview");
    browser.awaitText("#health", "all 3 nodes are up");
    assertEquals(1, browser.count("#gateways[hidden]"));

    TestNode gateway =
        cluster.add(
            "cartwheel.node.role=gateway",
            "cartwheel.node.name=shop-1",
            "cartwheel.requirepass=" + PASSWORD);
    try (RawClient application = new RawClient(gateway.start().awaitServing().port())) {
      application.call("AUTH", PASSWORD);
      Await.until(
          "the gateway's name, release, client and requests",
          60_000,
          () -> {
            application.call("HGET", "user:1", "name");
            return String.join(";", browser.texts("#gateways td"))
                .matches("shop-1.*;Up;127.0.0.1:" + gateway.port() + ";\\d+\\.\\d+.*;1;[1-9].*");
          });
      browser.awaitText(".gateway-load", "req/s through 1 gateway");
      browser.awaitText("#health", "all 3 nodes are up");
      for (int width : List.of(375, 1360)) {
        browser.emulate(width, 1100, "light");
        browser.run("document.querySelector('#gateways').scrollIntoView()");
        browser.screenshot("overview-gateway-" + width);
        assertNothingOverflows();
      }
    } finally {
      gateway.stop();
    }

    Await.until("the list is gone", 90_000, () -> browser.count("#gateways[hidden]") == 1);
  }

  @Test
  void importOnAnotherNode_isShownUntilItsEnd(@TempDir Path directory) throws IOException {
    try (RealRedis source = RealRedis.start(directory, "--notify-keyspace-events", "EA");
        RawClient importer = new RawClient(cluster.node(1).port())) {
      String url = MigrationKit.url(source);
      MigrationKit.ask(source.port(), "MSET imported:1 a imported:2 b");
      importer.call("AUTH", PASSWORD);
      open("ring");

      assertEquals("+OK", importer.ask("RING", "IMPORT", "START", url));
      browser.awaitText(IMPORTS, "From " + url + " on 127.0.0.1:" + cluster.node(1).port());
      browser.awaitText(IMPORTS, "following · 2 keys");
      browser.screenshot("ring-import");

      assertEquals("+OK", importer.ask("RING", "IMPORT", "STOP", "DRAIN"));
      browser.awaitText(IMPORTS, "done · 2 keys");
    }
  }

  @Test
  void siblingsInAnotherDatabase_areMergedByKeyboard() throws IOException {
    client.call("SELECT", "3");
    try {
      writeSiblings("cart", "tea", "milk");
      assertEquals("*2 $1 0 *1 $4 cart", client.ask("RING", "CONFLICTS"));
      open("conflicts");
      browser.find(".key-list a[href$='db=3&key=cart']").sendKeys(Keys.ENTER);
      browser.awaitText(".sibling", "milk");
      assertEquals(3, browser.count(".replica"));
      browser.awaitText("[aria-label='Effective settings']", "siblings");

      for (int i = 0; i < 20 && browser.count("textarea:focus") == 0; i++) {
        browser.press(Keys.TAB);
      }
      browser.press("milk,tea", Keys.TAB, Keys.ENTER);

      browser.awaitText("#detail", "The siblings are merged.");
      assertEquals("$8 milk,tea", client.ask("GET", "cart"));
      assertEquals("*2 $1 0 *0", client.ask("RING", "CONFLICTS"));
      Await.until("the list", 30_000, () -> !browser.texts(".key-list").get(0).contains("cart"));
    } finally {
      client.call("SELECT", "0");
    }
  }

  @Test
  void markupAndBinaryData_areShownAsText() throws IOException {
    String key = "<script>document.title='ran'</script>";
    String value = "<img src=x onerror=\"document.title='ran'\">";
    writeSiblings(key, value, "\0\u00ff<b>");
    open("keys");

    browser.find("input[type=search]").sendKeys("<script>", Keys.ENTER);
    Await.until("the search", 30_000, () -> browser.count(".key-list a") == 1);
    browser.awaitText(".key-list a", key);
    browser.find(".key-list a").click();

    browser.awaitText(".key-name", key);
    browser.awaitText(".sibling", value);
    browser.awaitText(".sibling", "\\x00\\xff<b>");
    browser.awaitText(".replica", value);
    assertEquals(0, browser.count("main :is(script, img, b)"));
    assertNotEquals("ran", browser.run("return document.title"));
    browser.screenshot("keys-markup");
    browser.find("nav a[href='#/slowlog']").click();
    browser.awaitText(".command", key);
    assertEquals(0, browser.count("main :is(script, img, b)"));
    client.call("DEL", key);
  }

  /** No machine of the tests runs so many nodes, so the browser is given their status. */
  @Test
  void hundredNodes_stayReadable() throws IOException {
    open("overview");
    try (InputStream script = getClass().getResourceAsStream("/hundred-nodes.js")) {
      browser.run(new String(script.readAllBytes(), UTF_8));
    }

    browser.find(".node-grid");
    assertEquals(100, browser.count(".node-grid a"));
    browser.screenshot("overview-100-nodes");
    browser.find("nav a[href='#/ring']").click();
    browser.awaitText("tbody tr:first-child", "Down");
    browser.awaitText("[data-activity=Moves]", "80 of 120 copies moved");
    browser.awaitText(IMPORTS, "600,000 keys");
    browser.find(".wheel");
    assertNothingOverflows();
    browser.screenshot("ring-100-nodes");
    browser.find("input[type=search]").sendKeys("node-42");
    browser.find("tbody tr:only-child a").click();
    browser.awaitText(".wheel", "of 4,096 partitions");
    browser.screenshot("ring-100-nodes-selected");
  }
}
