package io.cartwheel.conformance.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.KeyspaceAdmin;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.soak.PacedClients.Connection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Typical applications at a fixed rate. They keep making new keys, elements and connections, but
 * delete, trim or expire as many, so whatever grows at a node is a leak.
 */
final class SteadyApplications {
  private static final int PAGE_BYTES = 16 << 10;
  private static final String TTL_SECONDS = "20";
  private static final List<String> ACCOUNTS =
      IntStream.range(0, 8).mapToObj(number -> "account:" + number).toList();
  private static final String LIMITER =
      "local n = redis.call('INCR', KEYS[1]) redis.call('EXPIRE', KEYS[1], 5) return n";

  /** The prefixes of one keyspace for each consistency level. */
  private static final List<String> LEVELS = List.of("", "transactional:", "linearizable:");

  private static final int CACHE_BYTES = 1 << 20;
  private static final int FRAGMENT_BYTES = 8 << 10;

  /** Two megabytes. */
  private static final int LARGE_BITMAP_BITS = 16 << 20;

  private static final int SMALL_BITMAP_BITS = 8 << 10;

  private final Supplier<List<TestNode>> members;
  private final PacedClients clients;
  private final Set<Long> tickets = ConcurrentHashMap.newKeySet();
  private final AtomicLong highestTicket = new AtomicLong();

  SteadyApplications(Supplier<List<TestNode>> members, PacedClients clients) {
    this.members = members;
    this.clients = clients;
  }

  /** The applications of every soak. */
  void startCommon() {
    clients.start("sessions", SteadyApplications::keepSession);
    clients.start("producer", SteadyApplications::produceJob);
    clients.start("worker", SteadyApplications::takeJob);
    clients.start("events", SteadyApplications::recordEvent);
    clients.start("fragments", SteadyApplications::cacheFragment);
    clients.start("visitors", this::visit);
  }

  /** Further applications for a cluster under faults, of which most check what they see. */
  void startForFaults() {
    clients.start("cache", SteadyApplications::cachePage);
    clients.start("leaderboard", SteadyApplications::rank);
    for (String level : LEVELS) {
      clients.start(level + "bank", (client, number, own) -> transfer(level, client, number, own));
    }
    clients.start("tickets 1", this::drawTicket);
    clients.start("tickets 2", this::drawTicket);
  }

  void startBitmapsAndTracking() {
    clients.start("bitmaps", SteadyApplications::markActive);
    clients.start("tracking", SteadyApplications::trackProfiles);
    clients.start("broadcasts", SteadyApplications::trackSessions);
  }

  /** Before {@link #startForFaults}. */
  static void addLevels(List<TestNode> nodes) {
    KeyspaceAdmin.set(nodes, "transactional:", "CONSISTENCY", "transactional");
    KeyspaceAdmin.set(nodes, "linearizable:", "CONSISTENCY", "linearizable");
  }

  /** Before any application starts. */
  static void addKeyspaces(List<TestNode> nodes) {
    KeyspaceAdmin.set(nodes, "fragment:", "MAX-SIZE", Integer.toString(CACHE_BYTES));
    KeyspaceAdmin.set(nodes, "bitmap:", "CONFLICTS", "newest");
  }

  /** Each transfer must have reached both of its accounts or none, whatever it was answered. */
  void checkBanks(TestNode node) throws IOException {
    try (RawClient client = node.connect(PacedClients.TIMEOUT_MILLIS)) {
      for (String level : LEVELS) {
        long total = 0;
        for (String account : ACCOUNTS) {
          total += Long.parseLong(RawClient.text(client.call("GET", level + account)));
        }
        assertEquals(0, total, "the total of " + level + "bank at " + node.port());
      }
    }
  }

  /** Nothing but eviction removes fragments. The limit is per node, and each has three copies. */
  void checkCache() throws IOException {
    int most = members.get().size() * CACHE_BYTES / (3 * FRAGMENT_BYTES);
    try (RawClient client = members.get().get(0).connect(60_000)) {
      Await.until(
          "the cache has 1 to " + most + " keys",
          60_000,
          () -> {
            int keys = RawClient.elements(client.call("KEYS", "fragment:*")).size();
            return keys > 0 && keys <= most;
          });
    }
  }

  /** Incompressible values, of which half expire and half are deleted. */
  private static void cachePage(Connection client, int number, SplittableRandom random)
      throws IOException {
    byte[] page = new byte[PAGE_BYTES];
    random.nextBytes(page);
    client.call(
        "SET", "page:" + number, new String(page, StandardCharsets.ISO_8859_1), "EX", TTL_SECONDS);
    client.call(number % 2 == 0 ? "DEL" : "GET", "page:" + (number - 50));
  }

  private static void keepSession(Connection client, int number, SplittableRandom random)
      throws IOException {
    String key = "session:" + number;
    client.call("MULTI");
    client.call("HSET", key, "user", "u" + random.nextInt(1_000), "visits", "1");
    client.call("EXPIRE", key, TTL_SECONDS);
    client.call("EXEC");
    client.call(number % 2 == 0 ? "DEL" : "HGETALL", "session:" + (number - 50));
  }

  private static void produceJob(Connection client, int number, SplittableRandom random)
      throws IOException {
    client.call("LPUSH", "jobs", "job" + number);
    client.call("LTRIM", "jobs", "0", "99");
    client.call("EVAL", LIMITER, "1", "rate:" + number / 10 + "." + random.nextInt(3));
  }

  private static void takeJob(Connection client, int number, SplittableRandom random)
      throws IOException {
    if (number == 0) {
      // Real queues have a job that never ends. Behind it, each later job leaves a tombstone.
      client.call("RPUSH", "active", "stuck");
    }
    String job = RawClient.text(client.call("BLMOVE", "jobs", "active", "RIGHT", "LEFT", "0.2"));
    if (job != null) {
      client.call("LREM", "active", "1", job);
    }
  }

  private static void rank(Connection client, int number, SplittableRandom random)
      throws IOException {
    client.call("ZADD", "scores", Integer.toString(number + random.nextInt(200)), "p" + number);
    client.call("ZREMRANGEBYRANK", "scores", "0", "-201");
    client.call("ZREVRANGE", "scores", "0", "9");
  }

  private static void recordEvent(Connection client, int number, SplittableRandom random)
      throws IOException {
    client.call("XADD", "events", "MAXLEN", "200", "*", "number", Integer.toString(number));
    client.call("XREVRANGE", "events", "+", "-", "COUNT", "5");
    client.call("PUBLISH", "news", "event" + number);
  }

  private static void cacheFragment(Connection client, int number, SplittableRandom random)
      throws IOException {
    client.call("SET", "fragment:" + number, "x".repeat(FRAGMENT_BYTES));
    client.call("GET", "fragment:" + (number - random.nextInt(100)));
  }

  /** Small bitmaps that expire, and now and then a bit of one large bitmap. */
  private static void markActive(Connection client, int number, SplittableRandom random)
      throws IOException {
    String key = "bitmap:" + number / 100;
    client.call("SETBIT", key, Integer.toString(random.nextInt(SMALL_BITMAP_BITS)), "1");
    client.call("EXPIRE", key, TTL_SECONDS);
    client.call("BITCOUNT", key);
    if (number % 20 == 0) {
      // The first write gives the bitmap its full length.
      int bit = number == 0 ? LARGE_BITMAP_BITS - 1 : random.nextInt(LARGE_BITMAP_BITS);
      client.call("SETBIT", "bitmap:large", Integer.toString(bit), "1");
      client.call("GETBIT", "bitmap:large", Integer.toString(bit));
    }
  }

  /** Tracks keys that change, keys that expire, and keys that never exist. */
  private static void trackProfiles(Connection client, int number, SplittableRandom random)
      throws IOException {
    if (client.isNew()) {
      client.call("HELLO", "3");
      client.call("CLIENT", "TRACKING", "ON");
    }
    client.call("SET", "profile:" + (number - random.nextInt(10)), "p", "EX", TTL_SECONDS);
    client.call("GET", "profile:" + (number - random.nextInt(10)));
    client.call("GET", "absent:" + number);
  }

  private static void trackSessions(Connection client, int number, SplittableRandom random)
      throws IOException {
    if (client.isNew()) {
      client.call("HELLO", "3");
      client.call("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "session:");
    }
    client.call("HGETALL", "session:" + (number - random.nextInt(100)));
  }

  /** Under any fault, a number is new, and above all that were answered before it was asked for. */
  private void drawTicket(Connection client, int number, SplittableRandom random)
      throws IOException {
    long before = highestTicket.get();
    long ticket = Long.parseLong(client.call("INCR", "linearizable:ticket").substring(1).strip());
    if (!tickets.add(ticket) || ticket <= before) {
      throw new IllegalStateException(
          "ticket " + ticket + " is repeated or stale, after " + before);
    }
    highestTicket.accumulateAndGet(ticket, Math::max);
  }

  private static void transfer(String level, Connection client, int number, SplittableRandom random)
      throws IOException {
    String amount = Integer.toString(random.nextInt(1, 1_000));
    client.call("MULTI");
    client.call("DECRBY", level + ACCOUNTS.get(number % ACCOUNTS.size()), amount);
    client.call("INCRBY", level + ACCOUNTS.get(random.nextInt(ACCOUNTS.size())), amount);
    client.call("EXEC");
  }

  /** Once a second a client goes away while it is subscribed, tracks keys, or is blocked. */
  private void visit(Connection client, int number, SplittableRandom random) throws IOException {
    if (number % 10 != 0) {
      client.call("EXISTS", "page:" + number);
      return;
    }
    try (Connection visitor = clients.connect(random)) {
      visitor.call("HELLO", "3");
      switch (random.nextInt(3)) {
        case 0 -> visitor.call("SUBSCRIBE", "news");
        case 1 -> {
          visitor.call("CLIENT", "TRACKING", "ON");
          visitor.call("GET", "page:" + number);
        }
        default -> visitor.send("BLPOP", "inbox:" + number, "0");
      }
    }
  }
}
