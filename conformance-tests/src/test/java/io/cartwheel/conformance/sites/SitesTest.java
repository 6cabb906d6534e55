package io.cartwheel.conformance.sites;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.LinkProxy;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.server.tls.LocalAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real sites, linked with TLS: a cut, the loss of one, and its replacement, all under load. */
@Tag("long")
@Tag("faults")
class SitesTest {
  private static final int CUT_SECONDS = Boolean.getBoolean("cartwheel.release") ? 120 : 10;
  private static final int CARTS = 20;

  @TempDir Path directory;

  @Test
  @Tag("safety")
  void sites_serveThroughACut_andOutliveOneOfThem() throws Exception {
    LocalAuthority files = new LocalAuthority(directory);
    files.prepare();
    Consumer<TestNode> tls =
        node ->
            node.with(
                "site.tls=yes",
                "tls-cert-file=" + files.nodeCertificate(),
                "tls-key-file=" + files.nodeKey(),
                "tls-ca-cert-file=" + files.authority());
    try (DistantSite east = new DistantSite("east", tls)) {
      long rounds;
      try (DistantSite west = new DistantSite("west", tls)) {
        west.join(east);
        checkHome(east, west);
        checkPubSub(east, west);
        rounds = shopThroughACut(east, west);
        rounds += new Shopper(west, "last").stop();
        west.awaitShipped();
        west.cluster.nodes().forEach(TestNode::kill);
      }
      assertHolds(east, rounds);
      assertEquals("+OK", east.ask("RING", "SITE", "REMOVE", "west", "FORCE"));

      try (DistantSite north = new DistantSite("north", tls)) {
        Shopper shopper = new Shopper(east, "fill");
        north.join(east);
        rounds += shopper.stop();
        east.awaitShipped();
        assertHolds(north, rounds);
      }
    }
  }

  @Test
  void siteWithAnotherSecret_isRefused() {
    try (DistantSite east = new DistantSite("east", node -> {});
        DistantSite west = new DistantSite("west", node -> node.with("site.secret=mistyped"))) {
      assertEquals("+OK", east.ask("SET", "k", "v"));
      west.beginJoin(east);
      Await.until(
          "the status names the secret",
          30_000,
          () -> west.ask("RING", "SITE", "STATUS").contains("site.secret"));
      assertEquals(":0", east.ask("RING", "SITE", "WAIT", "1", "1000"));
      FaultyCluster.awaitCurrent(west.cluster);
      assertEquals(":0", west.ask("DBSIZE"));
    }
  }

  private static void checkHome(DistantSite east, DistantSite west) throws IOException {
    assertEquals("+OK", east.ask("RING", "KEYSPACE", "SET", "queue:", "W", "2"));
    Await.until(
        "the keyspace exists",
        60_000,
        () -> east.ask("RING", "SITE", "HOME", "queue:", "east").equals("+OK"));
    Await.until(
        "west knows the home", 60_000, () -> west.ask("LPOP", "queue:a").startsWith("-READONLY"));
    Await.until("the home has moved", 60_000, () -> east.ask("LPOP", "queue:a").equals("$-1"));
    assertEquals(":1", east.ask("RPUSH", "queue:a", "job"));
    String script =
        east.ask("SCRIPT", "LOAD", "return redis.call(ARGV[1], KEYS[1])")
            .substring("$40 ".length());
    east.awaitShipped();

    Await.until(
        "west has the script",
        60_000,
        () -> west.ask("EVALSHA", script, "1", "queue:a", "LLEN").equals(":1"));
    for (String reply :
        List.of(
            west.ask("EVALSHA", script, "1", "queue:a", "LPOP"),
            west.ask("EVAL", "return redis.call('LPOP', 'queue:a')", "0"),
            west.ask("BLPOP", "queue:a", "1"),
            west.ask("RENAME", "queue:a", "b"))) {
      assertTrue(reply.startsWith("-READONLY"), reply);
    }
    try (RawClient client = west.connect(0)) {
      client.ask("MULTI");
      client.ask("LLEN", "queue:a");
      assertEquals("*1 :1", client.ask("EXEC"));
    }
    assertEquals(
        "-ERR only a cluster without keys can join", east.ask("RING", "SITE", "JOIN", west.seed()));
    for (String bad :
        List.of(
            "ADD x 12 h:1",
            "ADD X 0123456789abcdef h:1",
            "JOIN h:70000",
            "REMOVE nobody",
            "HOME other: east",
            "WAIT 1 -1",
            "REMOVE west NOW")) {
      assertTrue(east.ask(("RING SITE " + bad).split(" ", -1)).startsWith("-ERR"), bad);
    }
    assertEquals("+OK", east.ask("ACL", "SETUSER", "shop"));
    Await.until("west has the user", 60_000, () -> west.ask("ACL", "USERS").contains("shop"));
    assertTrue(east.ask("RING", "SITE", "JOIN", west.seed()).contains("users were changed"));
  }

  private static void checkPubSub(DistantSite east, DistantSite west) throws IOException {
    try (RawClient subscriber = west.connect(2)) {
      subscriber.ask("SUBSCRIBE", "news");
      for (String text : List.of("a", "b")) {
        assertEquals(":0", east.ask("PUBLISH", "news", text));
        assertEquals("*3 $7 message $4 news $1 " + text, RawClient.shown(subscriber.read()));
      }
    }
  }

  private static long shopThroughACut(DistantSite east, DistantSite west) {
    List<DistantSite> both = List.of(east, west);
    east.ask("SET", "login", "alice", "EX", "3600");
    east.ask("JSON.SET", "profile", "$", "7");
    east.awaitShipped();
    List<Shopper> shoppers = List.of(new Shopper(east, "east"), new Shopper(west, "west"));
    both.forEach(site -> site.setFlow(LinkProxy.Flow.LOST));
    assertEquals(":2", east.ask("DEL", "login", "profile"));
    assertEquals(
        ":1", west.ask("EVAL", "return redis.call('EXPIRE', KEYS[1], 7200)", "1", "profile"));
    assertEquals("$1 7", west.ask("JSON.GET", "profile"));
    assertEquals(":1", west.ask("EXPIRE", "login", "7200"));
    east.ask("INCR", "limit");
    east.ask("EXPIRE", "limit", "3600");
    west.ask("INCR", "limit");
    for (DistantSite site : both) {
      site.ask("PFADD", "seen", "common", site.seed());
      site.ask("EXPIRE", "seen", "3600");
    }
    Await.until(
        "the lag shows the cut", 2_000L * CUT_SECONDS, () -> lagSeconds(east) >= CUT_SECONDS);
    both.forEach(site -> site.setFlow(LinkProxy.Flow.PASSES));
    both.forEach(DistantSite::awaitShipped);

    long rounds = shoppers.stream().mapToLong(Shopper::stop).sum();
    both.forEach(DistantSite::awaitShipped);
    for (DistantSite site : both) {
      assertHolds(site, rounds);
      assertEquals(":0", site.ask("EXISTS", "login", "profile"));
      assertEquals("$1 2", site.ask("GET", "limit"));
      assertEquals(":1", site.ask("EXPIRE", "seen", "7200"));
      assertEquals(":3", site.ask("PFCOUNT", "seen"));
      assertNotEquals(":-1", site.ask("TTL", "limit"));
    }
    for (int i = 0; i < CARTS; i++) {
      assertEquals(east.ask("GET", "session:" + i), west.ask("GET", "session:" + i));
    }
    return rounds;
  }

  private static int lagSeconds(DistantSite site) {
    return Integer.parseInt(
        site.ask("RING", "SITE", "STATUS").replaceFirst("(?s).*lag-seconds=(\\d+).*", "$1"));
  }

  private static void assertHolds(DistantSite site, long rounds) {
    assertEquals(":" + rounds, site.ask("INCRBY", "visits", "0"));
    assertEquals(
        rounds,
        IntStream.range(0, CARTS)
            .mapToLong(i -> Long.parseLong(site.ask("HLEN", "cart:" + i).substring(1)))
            .sum());
  }

  /** Each round adds an item, counts a visit, and writes a session; any error ends it. */
  private static final class Shopper {
    private final FutureTask<Long> rounds;
    private volatile boolean isOver;

    Shopper(DistantSite site, String name) {
      rounds = new FutureTask<>(() -> shop(site, name));
      LinkProxy.start("shopper", rounds);
    }

    private long shop(DistantSite site, String name) throws IOException {
      try (RawClient client = site.connect(1)) {
        long n = 0;
        for (; !isOver || n < CARTS; n++) {
          assertEquals(":1", client.ask("HSET", "cart:" + n % CARTS, name + n, "1"));
          String visits = client.ask("INCR", "visits");
          assertTrue(visits.startsWith(":"), visits);
          assertEquals("+OK", client.ask("SET", "session:" + n % CARTS, name + n, "EX", "3600"));
          assertEquals(":1", client.ask("EXPIRE", "session:" + n % CARTS, "7200"));
          LockSupport.parkNanos(20_000_000);
        }
        return n;
      }
    }

    long stop() {
      isOver = true;
      return assertDoesNotThrow(() -> rounds.get());
    }
  }
}
