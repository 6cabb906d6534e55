package io.cartwheel.conformance.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Clients that accept no error and never reconnect or retry: plain writes, read-modify-writes,
 * scripts, transactions, blocking pops and commands on all keys. The clients of all nodes share
 * their keys, so a key that has two coordinators shows as a wrong count or as siblings.
 */
public final class StrictLoad implements AutoCloseable {
  /** Enough that every node is the first owner of some. */
  private static final int KEYS = 16;

  private static final int QUEUES = 6;
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final String LAST_JOB = "last";

  /** Reads and then overwrites, so unlike INCR it loses an update if it is not isolated. */
  private static final String INCREMENT_EACH =
      "for _, key in ipairs(KEYS) do redis.call('SET', key, (redis.call('GET', key) or 0) + 1) end";

  /** One round of a client. */
  public interface Step {
    void run(RawClient client, int round) throws IOException;
  }

  private interface Session {
    void run(RawClient client) throws IOException;
  }

  private final String prefix;
  private final List<TestNode> nodes;
  private final List<Client> clients = new ArrayList<>();
  private final List<Thread> workers = new ArrayList<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  /** For each command that reads a count, what it must answer in the end. */
  private final Map<String, Integer> counts = new ConcurrentHashMap<>();

  private final Set<String> queuedJobs = ConcurrentHashMap.newKeySet();
  private volatile boolean isOver;

  /** Starts clients at each of the nodes, on keys with this prefix. */
  public StrictLoad(String prefix, List<TestNode> nodes) {
    this.prefix = prefix;
    this.nodes = List.copyOf(nodes);
    for (TestNode node : nodes) {
      clients.add(new Client(node, (client, round) -> overwrite(client, node, round)));
      clients.add(new Client(node, this::modify));
      clients.add(new Client(node, this::runScripts));
      clients.add(new Client(node, this::transact));
      clients.add(new Client(node, (client, round) -> enqueue(client, node, round)));
      for (int queue = 0; queue < QUEUES; queue++) {
        String key = key("queue", queue);
        workers.add(new Thread(() -> connect(node, client -> work(client, key))));
      }
    }
    clients.forEach(Thread::start);
    workers.forEach(Thread::start);
  }

  /** Starts one more client, which uses each of its keys once in so many rounds. */
  public void add(TestNode node, int cycleRounds, Step step) {
    Client client = new Client(node, cycleRounds, step);
    clients.add(client);
    client.start();
  }

  /** Waits until every client has used each of its keys once more. */
  public void awaitProgress() {
    int[] goals = clients.stream().mapToInt(client -> client.rounds + client.cycleRounds).toArray();
    awaitUnlessFailed(
        "the clients go on",
        () -> IntStream.range(0, goals.length).allMatch(i -> clients.get(i).rounds >= goals[i]));
  }

  /** Stops the clients, and checks that no request has failed, and each took effect just once. */
  public void stopAndVerify(List<TestNode> readers) throws IOException {
    isOver = true;
    awaitUnlessFailed("the clients end", () -> clients.stream().noneMatch(Thread::isAlive));
    awaitUnlessFailed("all jobs are taken", queuedJobs::isEmpty);
    try (RawClient client = nodes.get(0).connectToPort(TIMEOUT_MILLIS)) {
      for (int i = 0; i < QUEUES * nodes.size(); i++) {
        call(client, "RPUSH", key("queue", i % QUEUES), LAST_JOB);
      }
    }
    awaitUnlessFailed("the workers end", () -> workers.stream().noneMatch(Thread::isAlive));
    verify(readers);
  }

  /** Checks the counts of a load that has been stopped. */
  public void verify(List<TestNode> readers) throws IOException {
    for (TestNode reader : readers) {
      try (RawClient client = reader.connectToPort(TIMEOUT_MILLIS)) {
        for (Map.Entry<String, Integer> count : counts.entrySet()) {
          String reply = call(client, count.getKey().split(" "));
          assertEquals(count.getValue().toString(), RawClient.text(reply), count.getKey());
        }
      }
    }
  }

  @Override
  public void close() {
    isOver = true;
  }

  private void awaitUnlessFailed(String what, Await.Condition condition) {
    Await.quietly(what, TIMEOUT_MILLIS, () -> !failures.isEmpty() || condition.holds());
    assertEquals(List.of(), List.copyOf(failures));
  }

  private void overwrite(RawClient client, TestNode node, int round) throws IOException {
    String key = key("value" + node.port(), round);
    call(client, "SET", key, "v" + round);
    assertEquals("v" + round, RawClient.text(call(client, "GET", key)), key);
    if (round % 3 == 0) {
      assertEquals("v" + round, RawClient.text(call(client, "GETDEL", key)), key);
    }
    if (round % KEYS == 0) {
      call(client, "DBSIZE");
      call(client, "SCAN", "0");
      call(client, "PUBLISH", key, "news");
    }
  }

  private void modify(RawClient client, int round) throws IOException {
    call(client, "INCR", key("counter", round));
    count("GET " + key("counter", round));
    call(client, "APPEND", key("text", round), "a");
    count("STRLEN " + key("text", round));
    call(client, "HINCRBY", key("hash", round), "field", "1");
    count("HGET " + key("hash", round) + " field");
    call(client, "XADD", key("stream", round), "*", "field", "value");
    count("XLEN " + key("stream", round));
  }

  /** One runs at its key's coordinator, and one across slots at the client's node. */
  private void runScripts(RawClient client, int round) throws IOException {
    String first = key("scripted", round);
    String second = key("scripted", round + 1);
    call(client, "EVAL", INCREMENT_EACH, "1", first);
    count("GET " + first);
    call(client, "EVAL", INCREMENT_EACH, "2", first, second);
    count("GET " + first);
    count("GET " + second);
  }

  private void transact(RawClient client, int round) throws IOException {
    String watched = key("watched", round);
    String journal = key("journal", round);
    call(client, "WATCH", watched);
    String old = RawClient.text(call(client, "GET", watched));
    call(client, "MULTI");
    call(client, "SET", watched, Integer.toString(old == null ? 1 : Integer.parseInt(old) + 1));
    if (round % 3 > 0) {
      call(client, "RPUSH", journal, "entry");
    }
    if (!call(client, "EXEC").startsWith("*-1")) {
      count("GET " + watched);
      if (round % 3 > 0) {
        count("LLEN " + journal);
      }
    }
  }

  private void enqueue(RawClient client, TestNode node, int round) throws IOException {
    String job = node.port() + "." + round;
    queuedJobs.add(job);
    call(client, "RPUSH", key("queue", round % QUEUES), job);
  }

  /** Alternates between a pop and a move across slots, and blocks without a timeout. */
  private void work(RawClient client, String queue) throws IOException {
    for (boolean moves = false; ; moves = !moves) {
      String job =
          RawClient.text(
              moves
                  ? call(client, "BLMOVE", queue, queue + ":done", "LEFT", "RIGHT", "0")
                  : RawClient.elements(call(client, "BLPOP", queue, "0")).get(1));
      if (moves) {
        count("LLEN " + queue + ":done");
      }
      if (job.equals(LAST_JOB)) {
        return;
      }
      assertTrue(queuedJobs.remove(job), job + " is taken twice");
    }
  }

  private String key(String kind, int round) {
    return prefix + kind + ":" + round % KEYS;
  }

  private void count(String read) {
    counts.merge(read, 1, Integer::sum);
  }

  /** Fails on an error, also within the reply. */
  public static String call(RawClient client, String... words) throws IOException {
    String reply = client.call(words);
    assertFalse(
        reply.startsWith("-") || reply.contains("\n-"),
        () -> String.join(" ", words) + " answers " + RawClient.shown(reply));
    return reply;
  }

  private void connect(TestNode node, Session session) {
    try (RawClient client = node.connect(0)) {
      session.run(client);
    } catch (IOException | RuntimeException | AssertionError e) {
      failures.add("at " + node.port() + ": " + e);
    }
  }

  /** Repeats one step on one connection. */
  private final class Client extends Thread {
    private final TestNode node;
    private final int cycleRounds;
    private final Step step;
    private volatile int rounds;

    Client(TestNode node, Step step) {
      this(node, KEYS, step);
    }

    Client(TestNode node, int cycleRounds, Step step) {
      this.cycleRounds = cycleRounds;
      this.node = node;
      this.step = step;
    }

    @Override
    public void run() {
      connect(node, this::repeat);
    }

    private void repeat(RawClient client) throws IOException {
      for (int round = 0; !isOver; rounds = ++round) {
        step.run(client, round);
        LockSupport.parkNanos(REST_NANOS);
      }
    }
  }
}
