package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.cartwheel.server.client.FakeRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The interface that the console's pages call. {@code ConsoleTest} runs the pages themselves. */
@Tag("slow")
class ConsoleApiTest {
  private static OneNode node;
  private static OneNode.Connection client;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    node = new OneNode(directory, Map.of("slowlog-log-slower-than", "0"));
    client = node.connectWhenServing();
  }

  @AfterAll
  static void stop() throws IOException {
    client.close();
    node.close();
  }

  private static HttpCall get(String path) throws IOException {
    return HttpCall.get(node.httpPort(), path);
  }

  private static String text(JsonElement bytes) {
    String base64 = bytes.getAsJsonObject().get("base64").getAsString();
    return new String(Base64.getDecoder().decode(base64), ISO_8859_1);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(ISO_8859_1));
  }

  /** Returns the token that covers the siblings. */
  private static String writeSiblings(String key, String... values) throws IOException {
    String none = client.ask("GET", key, "CONTEXT").split(" ", -1)[2];
    for (String value : values) {
      assertEquals("+OK", client.ask("SET", key, value, "CONTEXT", none, "EX", "1000"));
    }
    return client.ask("GET", key, "CONTEXT").split(" ", -1)[2];
  }

  private static String expiryOf(String key) throws IOException {
    return client.ask("PEXPIRETIME", key).substring(1);
  }

  private static String order(String key, String token, String expiry, String choice) {
    return "{\"key\": \"%s\", \"token\": \"%s\", \"expiryMillis\": %s, %s}"
        .formatted(base64(key), token, expiry, choice);
  }

  private static HttpCall post(String order) throws IOException {
    return HttpCall.post(
        node.httpPort(), "/api/merge", order, "Authorization: Basic " + base64("default:"));
  }

  /** As from a page that shows the key's present expiry. */
  private static HttpCall merge(String key, String token, String choice) throws IOException {
    return post(order(key, token, expiryOf(key), choice));
  }

  private static List<JsonElement> siblings(String query) throws IOException {
    return get("/api/key?" + query).json().getAsJsonArray("siblings").asList().stream()
        .map(sibling -> sibling.getAsJsonObject().get("value"))
        .toList();
  }

  /** Follows the cursor to its end. */
  private static List<String> listed(String path, String... headers) throws IOException {
    TreeSet<String> keys = new TreeSet<>();
    String cursor = "0";
    do {
      JsonObject page = HttpCall.get(node.httpPort(), path + "&cursor=" + cursor, headers).json();
      for (JsonElement each : page.getAsJsonArray("keys")) {
        JsonObject key = each.getAsJsonObject();
        keys.add(key.get("database") + " " + text(key.get("key")) + " " + key.get("type"));
      }
      cursor = page.get("cursor").getAsString();
    } while (!cursor.equals("0"));
    return List.copyOf(keys);
  }

  @Test
  void files_areServedWithASecurityPolicy_andNothingBesideThem() throws IOException {
    assertTrue(get("/").head().contains("Content-Security-Policy: default-src 'none';"));
    assertTrue(get("/assets/uplot.js").body().contains("export { uPlot as default }"));
    for (String path :
        List.of("/assets/Console.class", "/assets/../version.properties", "/assets/no.js", "/no")) {
      assertEquals(404, get(path).status(), path);
    }
    assertEquals(405, get("/api/merge").status());
  }

  @Test
  void bloomFilter_isDescribed() throws IOException {
    assertEquals(":1", client.line("BF.ADD filter a"));
    assertEquals(":1", client.line("BF.ADD filter b"));

    JsonObject page = get("/api/key?key=filter").json();

    assertEquals("MBbloom-- 2", page.get("type").getAsString() + " " + page.get("size"));
    assertEquals(
        List.of("Capacity", "100"),
        page.getAsJsonArray("rows").get(0).getAsJsonArray().asList().stream()
            .map(ConsoleApiTest::text)
            .toList());
  }

  @Test
  void jsonDocument_isListedAndRead() throws IOException {
    assertEquals("+OK", client.ask("JSON.SET", "document", "$", "{\"a\": 1}"));

    assertEquals(List.of("0 document \"ReJSON-RL\""), listed("/api/keys?type=ReJSON-RL"));
    assertEquals("{\"a\":1}", text(siblings("key=document").get(0)));
  }

  @Test
  void search_findsByTextPatternTypeAndDatabase() throws IOException {
    client.line("SET find:a 1");
    client.line("SADD find:b 1");
    try (OneNode.Connection other = node.connect()) {
      other.line("SELECT 2");
      other.line("SET find:c 1");
    }

    assertEquals(List.of("0 find:a \"string\"", "0 find:b \"set\""), listed("/api/keys?text=ind:"));
    assertEquals(List.of("0 find:a \"string\""), listed("/api/keys?text=fin?:a"));
    assertEquals(List.of("0 find:b \"set\""), listed("/api/keys?text=find&type=set"));
    assertEquals(List.of("2 find:c \"string\""), listed("/api/keys?db=2"));
    assertEquals("ERR DB index is out of range\n", get("/api/keys?db=99").body());
    assertEquals(400, get("/api/keys?db=x").status());
  }

  @ParameterizedTest
  @CsvSource({
    "hash, HSET hash e# v, 0",
    "set, SADD set e#, 0",
    "zset, ZADD zset # e#, 0",
    "list, RPUSH list e#, 1",
    "stream, XADD stream 1-# e# v, 1"
  })
  void collection_isReadPageByPage(String type, String add, int column) throws IOException {
    List<String> names = IntStream.range(0, 130).mapToObj(i -> "e" + i).toList();
    for (String name : names) {
      client.line(add.replace("#", name.substring(1)));
    }

    List<String> read = new ArrayList<>();
    for (String cursor = "0"; cursor != null; ) {
      JsonObject page = get("/api/key?key=" + type + "&cursor=" + cursor).json();
      assertEquals(type + " 130", page.get("type").getAsString() + " " + page.get("size"));
      page.getAsJsonArray("rows").forEach(row -> read.add(text(row.getAsJsonArray().get(column))));
      cursor = page.get("cursor").isJsonNull() ? null : page.get("cursor").getAsString();
    }

    assertEquals(names.stream().sorted().toList(), read.stream().sorted().toList());
  }

  @Test
  void merge_keepsALongBinarySiblingWhole_andTheExpiry() throws IOException {
    String key = "\0\u00ff+ k";
    String value = "\u0080".repeat(100_000);
    String token = writeSiblings(key, "short", value);
    String query = "key=%00%ff%2b%20k";
    assertTrue(listed("/api/conflicts?").contains("0 " + key + " null"));
    List<JsonElement> shown = siblings(query);
    int index = text(shown.get(0)).equals("short") ? 1 : 0;
    assertEquals(64 << 10, text(shown.get(index)).length());
    String expiry = client.ask("PEXPIRETIME", key);

    assertEquals(200, merge(key, token, "\"keep\": " + index).status());

    assertTrue(client.ask("GET", key, "CONTEXT").endsWith(" $100000 " + value));
    assertEquals(1, siblings(query).size());
    assertEquals(expiry, client.ask("PEXPIRETIME", key));
  }

  @Test
  void merge_neverReplacesAValueThatTheUserHasNotSeen() throws IOException {
    String token = writeSiblings("cart", "a", "b");
    client.line("SET cart unseen PXAT " + expiryOf("cart"));

    assertEquals(409, merge("cart", token, "\"keep\": 0").status());
    assertEquals(200, merge("cart", token, "\"value\": \"" + base64("a,b") + "\"").status());

    assertEquals(
        List.of("a,b", "unseen"),
        siblings("key=cart").stream().map(ConsoleApiTest::text).sorted().toList());
  }

  @ParameterizedTest
  @CsvSource({
    "SET changed c EX 50, the key's expiry has changed",
    "SET changed c, the key's expiry has changed",
    "DEL changed;HSET changed f v, the key has got another type",
    "DEL changed;JSON.SET changed $ 1, the key has got another type",
    "DEL changed, the key has expired or was deleted"
  })
  void merge_isRefusedAfterAChangeThatThePageHasNotShown(String lines, String reason)
      throws IOException {
    client.line("DEL changed");
    String token = writeSiblings("changed", "a", "b");
    String shownExpiry =
        HttpCall.get(
                node.httpPort(),
                "/api/key?key=changed",
                "Authorization: Basic " + base64("default:"))
            .json()
            .getAsJsonObject("merge")
            .get("expiryMillis")
            .toString();
    for (String line : lines.split(";", -1)) {
      client.line(line);
    }
    String versions = get("/api/replicas?key=changed").body();

    for (String choice : List.of("\"keep\": 0", "\"value\": \"\"")) {
      HttpCall refusal = post(order("changed", token, shownExpiry, choice));
      assertEquals(409, refusal.status());
      assertTrue(refusal.body().startsWith(reason), refusal.body());
    }

    assertEquals(versions, get("/api/replicas?key=changed").body());
    client.line("DEL changed");
  }

  @Test
  void merge_refusesWrongOrders() throws IOException {
    String token = writeSiblings("wrong", "a", "b");

    assertEquals(400, post("[1").status());
    assertEquals(400, merge("wrong", token, "\"value\": \"?\"").status());
    assertEquals(400, merge("wrong", token, "\"value\": \"\", \"keep\": 0").status());
    assertEquals(409, merge("wrong", token, "\"keep\": -1").status());
    assertEquals(409, merge("wrong", token, "\"keep\": 2").status());
    assertEquals(502, merge("wrong", "no-token", "\"value\": \"\"").status());
    assertEquals(2, siblings("key=wrong").size());
  }

  /** The status of the cluster is cached for a moment, so it is asked for until it is final. */
  @Test
  @Timeout(30)
  void cluster_showsWhyAnImportHasFailed_butNotItsPassword() throws Exception {
    assertTrue(importStatus().isJsonNull());
    try (FakeRedis source = new FakeRedis(words -> "-WRONGPASS 100% wrong")) {
      assertEquals("+OK", client.line("RING IMPORT START " + source.url() + " AUTH hunter2"));
      while (!importStatus().toString().contains("\"state\":\"failed\"")) {
        Thread.sleep(50);
      }

      JsonObject shown = importStatus().getAsJsonObject();
      assertEquals(source.url().toString(), shown.get("source").getAsString());
      assertEquals(
          "WRONGPASS 100% wrong (from " + source.url() + ")", shown.get("error").getAsString());
      assertFalse(get("/api/cluster").body().contains("hunter2"));
    }
  }

  @Test
  @Timeout(30)
  void cache_isShownWithItsSizeLimitAndHits() throws Exception {
    assertEquals("+OK", client.line("RING KEYSPACE SET lru.a: MAX-SIZE 1mb"));
    assertEquals("+OK", client.line("SET lru.a:1 value"));
    while (!get("/metrics")
        .body()
        .contains("cartwheel_eviction_size_bytes{keyspace=\"lru.a:\"} 76")) {
      Thread.sleep(10);
    }
    assertEquals(":5", client.line("STRLEN lru.a:1"));
    assertEquals(":0", client.line("HLEN lru.a:2"));

    String shown =
        "{'name':'lru.a:','bytes':76,'limitBytes':1048576,'hits':1,'misses':1}".replace('\'', '"');
    while (!get("/api/cluster").body().contains(shown)) {
      Thread.sleep(50);
    }
    JsonObject policy = get("/api/replicas?db=0&key=lru.a:1").json().getAsJsonObject("policy");
    assertEquals("lru.a:", policy.get("keyspace").getAsString());
    assertEquals("1048576", policy.getAsJsonObject("settings").get("max-size").getAsString());
    assertEquals(":1", client.line("DEL lru.a:1"));
    assertEquals("+OK", client.line("RING KEYSPACE DEL lru.a:"));
  }

  private static JsonElement importStatus() throws IOException {
    JsonElement only = get("/api/cluster").json().getAsJsonArray("nodes").get(0);
    return only.getAsJsonObject().getAsJsonObject("status").get("importStatus");
  }

  @Test
  void everyPage_hasTheRightsOfTheUserWhoSignedIn() throws IOException {
    assertEquals("+OK", client.line("ACL SETUSER reader on >pw +@read %R~team:*"));
    String token = writeSiblings("team:a", "1", "2");
    writeSiblings("teamless", "1", "2");
    String reader = "Authorization: Basic " + base64("reader:pw");
    int port = node.httpPort();

    assertEquals(List.of("0 team:a \"string\""), listed("/api/keys?text=team", reader));
    assertEquals(List.of("0 team:a null"), listed("/api/conflicts?", reader));
    // After a busy test the node counts only samples, and lists only its busiest keys.
    for (String key : List.of("team:a", "teamless")) {
      for (int i = 0; i < 400; i++) {
        assertEquals(":1", client.line("EXISTS " + key));
      }
    }
    String hotKeys = HttpCall.get(port, "/api/hotkeys", reader).body();
    assertTrue(
        hotKeys.contains(base64("team:a")) && !hotKeys.contains(base64("teamless")), hotKeys);
    for (String path : List.of("key?key=team:a", "replicas?key=team:a")) {
      assertEquals(200, HttpCall.get(port, "/api/" + path, reader).status(), path);
    }
    for (String path :
        List.of(
            "key?key=teamless",
            "replicas?key=teamless",
            "key?db=1&key=team:a",
            "cluster",
            "doctor",
            "ring",
            "slowlog")) {
      assertEquals(403, HttpCall.get(port, "/api/" + path, reader).status(), path);
    }
    String keep = order("team:a", token, expiryOf("team:a"), "\"keep\": 0");
    assertEquals(403, HttpCall.post(port, "/api/merge", keep, reader).status());
    assertEquals("sign in to make changes\n", HttpCall.post(port, "/api/merge", keep).body());
    assertEquals(2, siblings("key=team:a").size());
    assertEquals(
        401, HttpCall.get(port, "/", "Authorization: Basic " + base64("reader:x")).status());
    assertTrue(get("/metrics").body().matches("(?s).*acl_denied\\S*auth\\S* 1.*"));
    assertEquals(":2", client.line("DEL team:a teamless"));
  }

  @ParameterizedTest
  @CsvSource({
    "-info, 403",
    "-config|get, 403",
    "-ring|nodes, 403",
    "-ring|gateways, 403",
    "on, 200"
  })
  void findings_needEachOfTheDoctorsRights(String rule, int status) throws IOException {
    String rights = "+info +config|get +ring|nodes +ring|gateways ";
    assertEquals("+OK", client.line("ACL SETUSER nurse reset on >pw " + rights + rule));
    String nurse = "Authorization: Basic " + base64("nurse:pw");

    assertEquals(status, HttpCall.get(node.httpPort(), "/api/doctor", nurse).status());
    JsonObject session = HttpCall.get(node.httpPort(), "/api/session", nurse).json();
    assertEquals(status == 200, session.get("seesFindings").getAsBoolean());
  }

  @Test
  void userOfOneDatabase_seesNoKeyOrValueOfAnother() throws IOException {
    assertEquals("+OK", client.line("ACL SETUSER tenant on >pw +@read +select|3 %R~tenant"));
    String tenant = "Authorization: Basic " + base64("tenant:pw");
    try {
      for (String database : List.of("3", "4")) {
        client.line("SELECT " + database);
        writeSiblings("tenant", "1", "2");
      }

      assertEquals(List.of("3 tenant null"), listed("/api/conflicts?", tenant));
      String replicas = "/api/replicas?key=tenant&db=";
      assertEquals(200, HttpCall.get(node.httpPort(), replicas + 3, tenant).status());
      assertEquals(403, HttpCall.get(node.httpPort(), replicas + 4, tenant).status());
    } finally {
      for (String line : List.of("SELECT 3", "DEL tenant", "SELECT 4", "DEL tenant", "SELECT 0")) {
        client.line(line);
      }
    }
  }

  @Test
  void consolesOwnCommands_areNeitherSlowNorHot() throws IOException {
    for (int i = 0; i < 100; i++) {
      assertEquals(200, get("/api/key?key=only-browsed").status());
    }

    assertFalse(get("/api/slowlog").json().toString().contains(base64("only-browsed")));
    assertFalse(get("/api/hotkeys").json().toString().contains(base64("only-browsed")));
  }

  @Test
  void slowLog_showsCommands_butNoPassword() throws IOException {
    client.line("AUTH hunter2");
    client.line("EXISTS slow");

    String log = get("/api/slowlog").json().toString();

    assertTrue(log.contains(base64("slow")) && !log.contains(base64("hunter2")), log);
  }
}
