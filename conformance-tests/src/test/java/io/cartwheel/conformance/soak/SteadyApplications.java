package io.cartwheel.conformance.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.KeyspaceAdmin;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Typical applications at a fixed rate. They keep making new keys, elements and connections, but
 * delete, trim or expire as many, so whatever grows at a node is a leak. After an error that a
 * fault explains, they go on at another node.
 */
final class SteadyApplications implements AutoCloseable {
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int STEPS_PER_CONNECTION = 100;
  private static final int TIMEOUT_MILLIS = 5_000;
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

  private interface Step {
    void run(RawClient client, int number, SplittableRandom random) throws IOException;
  }

  private final Supplier<List<TestNode>> members;
  private final List<Client> clients = new ArrayList<>();
  private final Queue<String> complaints = new ConcurrentLinkedQueue<>();
  private final Set<Long> tickets = ConcurrentHashMap.newKeySet();
  private final AtomicLong highestTicket = new AtomicLong();
  private volatile boolean isOver;

  SteadyApplications(Supplier<List<TestNode>> members, SplittableRandom random) {
    this.members = members;
    clients.add(new Client("cache", SteadyApplications::cachePage, random.split()));
    clients.add(new Client("sessions", SteadyApplications::keepSession, random.split()));
    clients.add(new Client("producer", SteadyApplications::produceJob, random.split()));
    clients.add(new Client("worker", SteadyApplications::takeJob, random.split()));
    clients.add(new Client("leaderboard", SteadyApplications::rank, random.split()));
    clients.add(new Client("events", SteadyApplications::recordEvent, random.split()));
    for (String level : LEVELS) {
      clients.add(
          new Client(
              level + "bank",
              (client, number, own) -> transfer(level, client, number, own),
              random.split()));
    }
    clients.add(new Client("tickets 1", this::drawTicket, random.split()));
    clients.add(new Client("tickets 2", this::drawTicket, random.split()));
    clients.add(new Client("fragments", SteadyApplications::cacheFragment, random.split()));
    clients.add(new Client("visitors", this::visit, random.split()));
    clients.forEach(Thread::start);
  }

  /** Before the applications start. */
  static void addKeyspaces(List<TestNode> nodes) {
    KeyspaceAdmin.set(nodes, "transactional:", "CONSISTENCY", "transactional");
    KeyspaceAdmin.set(nodes, "linearizable:", "CONSISTENCY", "linearizable");
    KeyspaceAdmin.set(nodes, "fragment:", "MAX-SIZE", Integer.toString(CACHE_BYTES));
  }

  /** Ends the applications; each must have got on, without an error that no fault explains. */
  void stop() {
    isOver = true;
    Await.quietly(
        "the applications end", 60_000, () -> clients.stream().noneMatch(Thread::isAlive));
    assertEquals(List.of(), complaints.stream().limit(20).toList());
    for (Client client : clients) {
      String tally = client.getName() + ": " + client.done + " steps, " + client.failed + " failed";
      System.out.println(tally);
      assertTrue(client.done > 4 * client.failed, tally);
    }
  }

  /** Each transfer must have reached both of its accounts or none, whatever it was answered. */
  void checkBanks(TestNode node) throws IOException {
    try (RawClient client = node.connect(TIMEOUT_MILLIS)) {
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
            int keys = RawClient.elements(call(client, "KEYS", "fragment:*")).size();
            return keys > 0 && keys <= most;
          });
    }
  }

  @Override
  public void close() {
    isOver = true;
  }

  /** Incompressible values, of which half expire and half are deleted. */
  private static void cachePage(RawClient client, int number, SplittableRandom random)
      throws IOException {
    byte[] page = new byte[PAGE_BYTES];
    random.nextBytes(page);
    call(
        client,
        "SET",
        "page:" + number,
        new String(page, StandardCharsets.ISO_8859_1),
        "EX",
        TTL_SECONDS);
    call(client, number % 2 == 0 ? "DEL" : "GET", "page:" + (number - 50));
  }

  private static void keepSession(RawClient client, int number, SplittableRandom random)
      throws IOException {
    String key = "session:" + number;
    call(client, "MULTI");
    call(client, "HSET", key, "user", "u" + random.nextInt(1_000), "visits", "1");
    call(client, "EXPIRE", key, TTL_SECONDS);
    call(client, "EXEC");
    call(client, number % 2 == 0 ? "DEL" : "HGETALL", "session:" + (number - 50));
  }

  private static void produceJob(RawClient client, int number, SplittableRandom random)
      throws IOException {
    call(client, "LPUSH", "jobs", "job" + number);
    call(client, "LTRIM", "jobs", "0", "99");
    call(client, "EVAL", LIMITER, "1", "rate:" + number / 10 + "." + random.nextInt(3));
  }

  private static void takeJob(RawClient client, int number, SplittableRandom random)
      throws IOException {
    String job = RawClient.text(call(client, "BLMOVE", "jobs", "active", "RIGHT", "LEFT", "0.2"));
    if (job != null) {
      call(client, "LREM", "active", "1", job);
    }
  }

  private static void rank(RawClient client, int number, SplittableRandom random)
      throws IOException {
    call(client, "ZADD", "scores", Integer.toString(number + random.nextInt(200)), "p" + number);
    call(client, "ZREMRANGEBYRANK", "scores", "0", "-201");
    call(client, "ZREVRANGE", "scores", "0", "9");
  }

  private static void recordEvent(RawClient client, int number, SplittableRandom random)
      throws IOException {
    call(client, "XADD", "events", "MAXLEN", "200", "*", "number", Integer.toString(number));
    call(client, "XREVRANGE", "events", "+", "-", "COUNT", "5");
    call(client, "PUBLISH", "news", "event" + number);
  }

  private static void cacheFragment(RawClient client, int number, SplittableRandom random)
      throws IOException {
    call(client, "SET", "fragment:" + number, "x".repeat(FRAGMENT_BYTES));
    call(client, "GET", "fragment:" + (number - random.nextInt(100)));
  }

  /** Under any fault, a number is new, and above all that were answered before it was asked for. */
  private void drawTicket(RawClient client, int number, SplittableRandom random)
      throws IOException {
    long before = highestTicket.get();
    long ticket = Long.parseLong(call(client, "INCR", "linearizable:ticket").substring(1).strip());
    if (!tickets.add(ticket) || ticket <= before) {
      throw new IllegalStateException(
          "ticket " + ticket + " is repeated or stale, after " + before);
    }
    highestTicket.accumulateAndGet(ticket, Math::max);
  }

  private static void transfer(String level, RawClient client, int number, SplittableRandom random)
      throws IOException {
    String amount = Integer.toString(random.nextInt(1, 1_000));
    call(client, "MULTI");
    call(client, "DECRBY", level + ACCOUNTS.get(number % ACCOUNTS.size()), amount);
    call(client, "INCRBY", level + ACCOUNTS.get(random.nextInt(ACCOUNTS.size())), amount);
    call(client, "EXEC");
  }

  /** Once a second a client goes away while it is subscribed, tracks keys, or is blocked. */
  private void visit(RawClient client, int number, SplittableRandom random) throws IOException {
    if (number % 10 != 0) {
      call(client, "EXISTS", "page:" + number);
      return;
    }
    try (RawClient visitor = connect(random)) {
      call(visitor, "HELLO", "3");
      switch (random.nextInt(3)) {
        case 0 -> call(visitor, "SUBSCRIBE", "news");
        case 1 -> {
          call(visitor, "CLIENT", "TRACKING", "ON");
          call(visitor, "GET", "page:" + number);
        }
        default -> visitor.send("BLPOP", "inbox:" + number, "0");
      }
    }
  }

  private RawClient connect(SplittableRandom random) throws IOException {
    List<TestNode> nodes = members.get();
    return nodes.get(random.nextInt(nodes.size())).connect(TIMEOUT_MILLIS);
  }

  /** Throws an {@link IOException} for an error that a fault explains. */
  private static String call(RawClient client, String... words) throws IOException {
    String reply = client.call(words);
    if (Stream.of("-NOQUORUM", "-BUSY", "-CLUSTERDOWN").anyMatch(reply::startsWith)) {
      throw new IOException(reply);
    } else if (reply.startsWith("-") || (words[0].equals("EXEC") && reply.contains("\n-"))) {
      throw new IllegalStateException(words[0] + " answers " + RawClient.shown(reply));
    }
    return reply;
  }

  /** One application. It does not make up for steps that it has missed. */
  private final class Client extends Thread {
    private final Step step;
    private final SplittableRandom random;
    private int done;
    private int failed;

    Client(String name, Step step, SplittableRandom random) {
      super(name);
      this.step = step;
      this.random = random;
    }

    @Override
    public void run() {
      while (!isOver) {
        try (RawClient client = connect(random)) {
          for (int i = 0; i < STEPS_PER_CONNECTION && !isOver; i++) {
            long nextNanos = System.nanoTime() + STEP_NANOS;
            step.run(client, done + failed, random);
            done++;
            LockSupport.parkNanos(nextNanos - System.nanoTime());
          }
        } catch (IOException fault) {
          failed++;
          LockSupport.parkNanos(STEP_NANOS);
        } catch (RuntimeException e) {
          complaints.add(getName() + ": " + e);
          return;
        }
      }
    }
  }
}
