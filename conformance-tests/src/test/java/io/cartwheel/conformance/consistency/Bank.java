package io.cartwheel.conformance.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients at all nodes move money between accounts in different slots. Each transfer also appends
 * itself to a journal. Every audit must find a total of zero, and in the end the balances must be
 * what the journal says.
 */
final class Bank {
  static final List<String> ACCOUNTS =
      IntStream.range(0, 8).mapToObj(number -> "account:" + number).toList();
  private static final String JOURNAL = "journal";
  private static final int TIMEOUT_MILLIS = 60_000;

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<String> inDoubt = ConcurrentHashMap.newKeySet();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final AtomicInteger lastTransfer = new AtomicInteger();
  private final AtomicInteger audits = new AtomicInteger();
  private final Map<String, Integer> errors = new ConcurrentHashMap<>();
  private volatile boolean isOver;

  private final List<TestNode> nodes;
  private final List<Teller> tellers;

  Bank(List<TestNode> nodes) {
    this.nodes = nodes;
    this.tellers =
        IntStream.range(0, 2 * nodes.size())
            .mapToObj(number -> new Teller(nodes.get(number % nodes.size()).port(), number))
            .toList();
  }

  void open() {
    tellers.forEach(Thread::start);
  }

  void close() throws InterruptedException {
    isOver = true;
    for (Teller teller : tellers) {
      teller.join();
    }
    System.out.printf(
        "%d transfers, %d in doubt, %d audits; errors: %s%n",
        acknowledged.size(), inDoubt.size(), audits.get(), errors);
  }

  /** After {@link #close}. */
  void checkBooks() throws IOException {
    assertEquals(List.of(), List.copyOf(violations));
    for (TestNode node : nodes) {
      checkJournal(node);
    }
  }

  void awaitTransfers(int count) {
    int goal = acknowledged.size() + count;
    Await.until(
        "transfers go on",
        TIMEOUT_MILLIS,
        () -> acknowledged.size() >= goal || !violations.isEmpty());
    assertEquals(List.of(), List.copyOf(violations));
  }

  private void checkJournal(TestNode node) throws IOException {
    try (RawClient client = new RawClient(node.port(), TIMEOUT_MILLIS)) {
      List<String> replies =
          RawClient.elements(exec(client, List.of(readAll(), "LRANGE " + JOURNAL + " 0 -1")));
      Set<String> entries = new HashSet<>();
      long[] replayed = new long[ACCOUNTS.size()];
      for (String wire : RawClient.elements(replies.get(1))) {
        String entry = RawClient.text(wire);
        if (!entries.add(entry) || !(acknowledged.contains(entry) || inDoubt.contains(entry))) {
          violations.add("entered twice, or although it was refused: " + entry);
        }
        int[] fields = Stream.of(entry.split(":")).mapToInt(Integer::parseInt).toArray();
        replayed[fields[1]] -= fields[3];
        replayed[fields[2]] += fields[3];
      }
      assertEquals(List.of(), List.copyOf(violations));
      assertEquals(
          List.of(),
          acknowledged.stream().filter(entry -> !entries.contains(entry)).toList(),
          "acknowledged transfers that the journal lacks");
      assertEquals(Arrays.stream(replayed).boxed().toList(), balances(replies.get(0)));
    }
  }

  private static String readAll() {
    return "MGET " + String.join(" ", ACCOUNTS);
  }

  /** Returns the reply to EXEC. */
  private String exec(RawClient client, List<String> commands) throws IOException {
    client.send("MULTI");
    for (String command : commands) {
      client.send(command.split(" ", -1));
    }
    client.send("EXEC");
    for (int i = 0; i <= commands.size(); i++) {
      client.read();
    }
    String reply = client.read();
    if (reply.startsWith("-")) {
      errors.merge(reply.strip().replaceAll("\\d+", "N"), 1, Integer::sum);
    }
    return reply;
  }

  /** Siblings are no number, and so fail the test. */
  private static List<Long> balances(String values) {
    List<Long> balances = new ArrayList<>();
    for (String wire : RawClient.elements(values)) {
      balances.add(wire.startsWith("$-1") ? 0 : Long.parseLong(RawClient.text(wire)));
    }
    return balances;
  }

  /** A client of one node, which reconnects when that has been killed. */
  private final class Teller extends Thread {
    private final int port;
    private final SplittableRandom random;

    Teller(int port, long seed) {
      this.port = port;
      this.random = new SplittableRandom(seed);
    }

    @Override
    public void run() {
      while (!isOver) {
        try (RawClient client = new RawClient(port, TIMEOUT_MILLIS)) {
          while (!isOver) {
            if (random.nextInt(4) == 0) {
              audit(client);
            } else {
              transfer(client);
            }
          }
        } catch (IOException nodeIsDown) {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        } catch (RuntimeException | AssertionError e) {
          violations.add(e.toString());
          return;
        }
      }
    }

    private void audit(RawClient client) throws IOException {
      String reply = exec(client, List.of(readAll()));
      if (!isFailure(reply)) {
        audits.incrementAndGet();
        List<Long> balances = balances(RawClient.elements(reply).get(0));
        if (balances.stream().mapToLong(Long::longValue).sum() != 0) {
          violations.add("an audit finds " + balances);
        }
      }
    }

    /** Half of the transfers increment, and half overwrite what they have read under WATCH. */
    private void transfer(RawClient client) throws IOException {
      int[] pair = random.ints(0, ACCOUNTS.size()).distinct().limit(2).toArray();
      String from = ACCOUNTS.get(pair[0]);
      String to = ACCOUNTS.get(pair[1]);
      int amount = random.nextInt(1, 1_000);
      String entry = lastTransfer.incrementAndGet() + ":" + pair[0] + ":" + pair[1] + ":" + amount;
      if (random.nextBoolean()) {
        commit(client, entry, "DECRBY " + from + " " + amount, "INCRBY " + to + " " + amount);
        return;
      }
      client.call("WATCH", from, to);
      String values = client.call("MGET", from, to);
      if (isFailure(values)) {
        client.call("UNWATCH");
      } else {
        List<Long> old = balances(values);
        commit(
            client,
            entry,
            "SET " + from + " " + (old.get(0) - amount),
            "SET " + to + " " + (old.get(1) + amount));
      }
    }

    private void commit(RawClient client, String entry, String debit, String credit)
        throws IOException {
      inDoubt.add(entry);
      String reply = exec(client, List.of(debit, credit, "RPUSH " + JOURNAL + " " + entry));
      if (!reply.contains("may still take effect")) {
        inDoubt.remove(entry);
      }
      if (!isFailure(reply) && !reply.startsWith("*-1")) {
        acknowledged.add(entry);
        if (reply.contains("\n-")) {
          violations.add(entry + " answers " + reply);
        }
      }
    }

    private boolean isFailure(String reply) {
      return Stream.of("-NOQUORUM", "-BUSY", "-CLUSTERDOWN").anyMatch(reply::startsWith);
    }
  }
}
