package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/** Searching, reading and merging keys in Chromium, at a node without a password. */
@Tag("long")
@Tag("console")
class ConsoleKeysTest {
  private static final String SEARCH = "input[type=search]";
  private static final String LISTED = ".key-list .bytes";
  private static final String MERGE = ".merge button.primary";

  private static TestCluster cluster;
  private static Browser browser;
  private static RawClient client;

  @BeforeAll
  static void start() throws IOException {
    cluster = TestCluster.start(1, "cartwheel.slowlog-log-slower-than=0");
    browser = new Browser();
    browser.emulate(1360, 900, "light");
    client = new RawClient(cluster.node(0).port());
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

  @AfterEach
  void nothingHasFailedInTheBrowser() throws IOException {
    client.call("ACL", "DELUSER", "viewer");
    client.call("FLUSHALL");
    assertEquals(List.of(), browser.errors());
  }

  private static void open(String route) {
    browser.open("http://" + cluster.node(0).httpAddress() + "/#/" + route);
  }

  private static void writeSiblings(String key) throws IOException {
    String token = RawClient.text(RawClient.elements(client.call("GET", key, "CONTEXT")).get(0));
    for (String value : List.of("tea", "milk")) {
      assertEquals("+OK", client.ask("SET", key, value, "CONTEXT", token));
    }
  }

  private static void search(String text, String... found) {
    browser.type(SEARCH, text + Keys.ENTER);
    browser.awaitTexts(LISTED, found);
  }

  @Test
  void viewer_changesNothing_althoughDefaultHasNoPassword() throws IOException {
    String recipe = "ACL SETUSER viewer on >secret +@read +select +info +ring|partitions %R~*";
    assertEquals("+OK", client.ask(recipe.split(" ", -1)));
    writeSiblings("cart");
    open("conflicts?db=0&key=cart");
    browser.awaitText("#account", "Not signed in, acting as default");
    browser.awaitText(".merge", "Sign in to merge");
    assertFalse(browser.find(MERGE).isEnabled());

    for (String user : List.of("viewer", "nobody")) {
      browser.find("#account button").click();
      browser.signIn(user, "wrong");
      browser.awaitText("#sign-in", "The user or the password is wrong.");
      browser.screenshot("sign-in-wrong");
      browser.find("#sign-in [type=button]").click();
    }
    browser.assertOnlyLoginsWereRefused();
    browser.find("#account button").click();
    browser.signIn("viewer", "secret");
    browser.awaitText("#account", "Signed in as viewer");
    browser.reload();

    browser.awaitText("#account", "Signed in as viewer");
    browser.awaitText(".merge", "A merge needs the rights to SET");
    assertEquals(0, browser.count(".merge :is(button, input, textarea):enabled"));
    assertEquals(List.of("Slow log"), browser.texts("#navigation .forbidden"));
    browser.screenshot("conflicts-viewer");

    browser.find("#account button").click();
    browser.awaitText("#account", "Not signed in");
    browser.find("#account button").click();
    browser.signIn("default", "");
    browser.awaitText("#account", "Signed in as default");
    browser.find("textarea:enabled").sendKeys("both", Keys.TAB, Keys.ENTER);
    browser.awaitText("#detail", "The siblings are merged.");
    assertEquals("$4 both", client.ask("GET", "cart"));
    browser.find("#account button").click();
  }

  @ParameterizedTest
  @CsvSource({
    "SET cart coffee EX 500, the key's expiry has changed",
    "DEL cart;HSET cart tea 1, the key has got another type"
  })
  void merge_isRefusedAfterAChangeThatThePageHasNotShown(String commands, String reason)
      throws IOException {
    writeSiblings("cart");
    open("conflicts?db=0&key=cart");
    browser.find("textarea").sendKeys("both");
    for (String command : commands.split(";", -1)) {
      client.call(command.split(" ", -1));
    }
    String versions = client.ask("RING", "EXPLAIN", "cart");

    browser.find(MERGE).click();

    browser.awaitText(".merge", "The merge failed: " + reason);
    assertEquals(versions, client.ask("RING", "EXPLAIN", "cart"));
    List<String> errors = browser.errors();
    assertTrue(errors.size() == 1 && errors.get(0).contains(" 409 "), errors.toString());
  }

  @Test
  void browsing_leavesTheSlowLogAndTheHotKeysToTheApplications() throws IOException {
    client.call("SET", "real", "value");
    open("keys?db=0&key=browsed");
    browser.awaitText("#detail", "This key does not exist");

    browser.find("nav a[href='#/slowlog']").click();
    browser.awaitText(".slowlog", "SET real value");
    assertFalse(browser.texts(".slowlog").get(0).matches("(?s).*(browsed|SCAN).*"));
    browser.find("nav a[href='#/hotkeys']").click();
    browser.awaitText(".hotkeys", "real");
    assertFalse(browser.texts(".hotkeys").get(0).contains("browsed"));
  }

  @Test
  void search_findsNamesAsTheyAreShown_andSurvivesReloadAndBack() throws IOException {
    client.call("MSET", "items[1]:name", "a", "items[2]:name", "b", "id:\0\u00ff:x", "c");
    open("keys");

    search("items[1]", "items[1]:name");
    search("id:\\x00\\xff", "id:\\x00\\xff:x");
    search("items*", "items[1]:name", "items[2]:name");
    browser.find(".key-list a").click();
    browser.awaitText(".key-name", "items[");

    browser.reload();
    browser.awaitTexts(LISTED, "items[1]:name", "items[2]:name");
    browser.awaitText(".key-name", "items[");
    assertEquals("items*", browser.find(SEARCH).getDomProperty("value"));

    browser.back();
    browser.back();
    browser.awaitTexts(LISTED, "id:\\x00\\xff:x");
    browser.find("nav a[href='#/ring']").click();
    browser.find(".wheel");
    browser.back();
    browser.awaitTexts(LISTED, "id:\\x00\\xff:x");
    assertEquals("id:\\x00\\xff", browser.find(SEARCH).getDomProperty("value"));
  }

  @Test
  void types_haveTheirCommonNames_andFieldsTheirExpiry() throws IOException {
    client.call("JSON.SET", "document", "$", "{}");
    client.call("BF.ADD", "filter", "a");
    client.call("HSET", "login", "code", "1234", "name", "Ada");
    client.call("HEXPIRE", "login", "36000", "FIELDS", "1", "code");
    open("keys?db=0&key=login");

    browser.awaitTexts(".key-list .badge", "JSON", "Bloom filter", "hash");
    browser.awaitTexts(".elements td", "code", "1234", "in 10 h", "name", "Ada", "–");
    browser.screenshot("keys-field-expiry");

    browser.find("[aria-label=Type]").sendKeys("Bloom");
    browser.awaitTexts(LISTED, "filter");
    browser.find(".key-list a").click();
    browser.awaitText(".facts", "Bloom filter");
  }

  @Test
  void listOfConflicts_followsItsBadge() throws IOException {
    open("conflicts");
    browser.awaitText("#page", "No conflicts");
    browser.awaitText("#identity", "version");

    writeSiblings("cart");
    browser.awaitTexts("#navigation .badge", "1");
    browser.awaitTexts(LISTED, "cart");

    client.call("DEL", "cart");
    browser.awaitTexts("#navigation .badge");
    browser.awaitText("#page", "No conflicts");
  }
}
