package io.cartwheel.conformance.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code cartwheel backup} and {@code cartwheel restore}, with real processes. */
@Tag("long")
@Tag("backup")
@Timeout(1_800)
class ClusterBackupTest {
  private static final int ACCOUNTS = 20;
  private static final int BALANCE = 1_000;
  private static final int TELLERS = 6;
  private static final int BACKUPS = 4;

  @TempDir Path backups;

  /** Where a bank keeps its accounts: each takes another path through the cluster. */
  private enum Bank {
    ACROSS_SLOTS("account:"),
    IN_ONE_SLOT("{bank}:"),
    IN_ONE_HASH("");

    private final String prefix;

    Bank(String prefix) {
      this.prefix = prefix;
    }

    String[] add(int account, long amount) {
      return this == IN_ONE_HASH
          ? new String[] {"HINCRBY", "ledger", "" + account, "" + amount}
          : new String[] {"INCRBY", prefix + account, "" + amount};
    }

    long total(RawClient client) throws IOException {
      long total = 0;
      for (int i = 0; i < ACCOUNTS; i++) {
        String balance =
            this == IN_ONE_HASH
                ? client.call("HGET", "ledger", "" + i)
                : client.call("GET", prefix + i);
        total += Long.parseLong(RawClient.text(balance));
      }
      return total;
    }
  }

  /** Clients that transfer money, and after each transfer store how many they have made. */
  private static final class Tellers implements AutoCloseable {
    private final AtomicLongArray acknowledged = new AtomicLongArray(TELLERS);
    private final ExecutorService threads = Executors.newFixedThreadPool(TELLERS);
    private final List<Future<?>> running = new ArrayList<>();
    private volatile boolean isStopped;

    Tellers(List<TestNode> nodes) {
      for (int i = 0; i < TELLERS; i++) {
        int teller = i;
        running.add(threads.submit(() -> work(teller, nodes.get(teller % nodes.size()))));
      }
    }

    private Void work(int teller, TestNode node) throws IOException {
      SplittableRandom random = new SplittableRandom(teller);
      List<Bank> banks = List.of(Bank.values());
      try (RawClient client = new RawClient(node.port(), 120_000)) {
        for (long count = 1; !isStopped; count++) {
          Bank bank = banks.get(random.nextInt(banks.size()));
          int amount = random.nextInt(100);
          client.call("MULTI");
          client.call(bank.add(random.nextInt(ACCOUNTS), -amount));
          client.call(bank.add(random.nextInt(ACCOUNTS), amount));
          // An error leaves open whether the transfer took place, but not that it was whole.
          client.call("EXEC");
          if (client.call("HSET", "transfers", "" + teller, "" + count).startsWith(":")) {
            acknowledged.set(teller, count);
          }
        }
      }
      return null;
    }

    long[] awaitProgress() {
      long[] before = counts();
      Await.until(
          "transfers of all tellers",
          120_000,
          () -> IntStream.range(0, TELLERS).allMatch(i -> acknowledged.get(i) > before[i] + 3));
      return counts();
    }

    private long[] counts() {
      return IntStream.range(0, TELLERS).mapToLong(acknowledged::get).toArray();
    }

    @Override
    public void close() throws ExecutionException {
      isStopped = true;
      threads.shutdown();
      try {
        for (Future<?> teller : running) {
          teller.get();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Test
  @Tag("safety")
  void bankUnderLoad_isRestoredFromBeforeAndAfterAKill() throws Exception {
    Map<String, long[]> acknowledgedBefore = new LinkedHashMap<>();
    Map<String, String> quietKeys;
    try (TestCluster source = TestCluster.start(3, KillTest.PATIENT);
        RawClient client = new RawClient(source.node(0).port(), 120_000)) {
      FaultyCluster.awaitWhole(source);
      openAccounts(client);
      writeQuietKeys(client, "early");
      try (Tellers tellers = new Tellers(source.nodes().subList(0, 2))) {
        long[] counts = tellers.awaitProgress();
        acknowledgedBefore.put(create(source.node(0)).id(), counts);
        source.node(2).kill();
        counts = tellers.awaitProgress();
        writeQuietKeys(client, "late");
        acknowledgedBefore.put(create(source.node(1)).id(), counts);
      }
      quietKeys = contents(client, "quiet:*");
    }

    try (TestCluster target = TestCluster.start(1, KillTest.PATIENT);
        RawClient client = new RawClient(target.node(0).port())) {
      restoreEach(target.node(0), acknowledgedBefore);
      assertEquals(quietKeys, contents(client, "quiet:*"));
    }
  }

  @Test
  void bankUnderLoadWithANodeDown_isRestoredIntoOneNodeAndIntoFive() throws Exception {
    Map<String, long[]> acknowledgedBefore = new LinkedHashMap<>();
    Map<String, String> quietKeys;
    try (TestCluster source = TestCluster.start(4);
        RawClient client = new RawClient(source.node(0).port())) {
      openAccounts(client);
      writeQuietKeys(client, "early");
      try (Tellers tellers = new Tellers(source.nodes().subList(0, 3))) {
        for (int i = 0; i < BACKUPS; i++) {
          if (i == 1) {
            source.node(3).kill();
            tellers.awaitProgress();
            writeQuietKeys(client, "late");
          }
          long[] counts = tellers.awaitProgress();
          BackupTool made = create(source.node(i % 3));
          String text = made.text();
          System.out.println(text);
          assertTrue(text.matches("(?s).*pause[^\\n]*\\d ms.*"), text);
          acknowledgedBefore.put(made.id(), counts);
        }
        tellers.awaitProgress();
      }
      quietKeys = contents(client, "quiet:*");

      source.node(2).kill();
      BackupTool refused =
          BackupTool.run(
              "backup", "create", backups, "--port", source.node(0).port(), "--wait", 10);
      assertEquals(1, refused.exitCode(), refused.text());
      assertTrue(
          refused.text().matches("(?s).*no backup was made: \\d+ partitions cannot.*: \\d.*"),
          refused.text());
      assertTrue(client.call("SNAPSHOT", "DEFINITIONS").startsWith("*3"), "half of the members");
      source.node(1).kill();
      // The last node closes the connections that have used keys, so this takes a new one.
      assertTrue(
          source.node(0).ask("SNAPSHOT", "DEFINITIONS").startsWith("-TRYAGAIN"), "may be stale");
    }

    Map<String, String> inOneNode;
    try (TestCluster one =
            TestCluster.start(
                1, "cartwheel.storage.engine=mvstore", "cartwheel.cluster.partitions=64");
        RawClient client = new RawClient(one.node(0).port())) {
      restoreEach(one.node(0), acknowledgedBefore);
      assertEquals(quietKeys, contents(client, "quiet:*"));
      inOneNode = contents(client, "*");
    }
    try (TestCluster five = TestCluster.start(5);
        RawClient client = new RawClient(five.node(4).port())) {
      BackupTool.succeed("restore", backups, "--port", five.node(1).port());
      assertEquals(inOneNode, contents(client, "*"));
    }
    verifyFindsDamage();
  }

  @Test
  void bankUnderLoad_isBackedUpToS3_throughAKilledNodeAndARestartOfTheServer() throws Exception {
    String place = "s3://" + SeaweedFs.BUCKET + "/bank";
    TreeMap<String, long[]> acknowledgedBefore = new TreeMap<>();
    try (SeaweedFs s3 = SeaweedFs.start(backups)) {
      Map<String, String> aws = s3.environment();
      try (TestCluster source = TestCluster.start(3);
          RawClient client = new RawClient(source.node(0).port(), 120_000)) {
        openAccounts(client);
        Object[] create = {"backup", "create", place, "-p", source.node(0).port(), "--wait", 120};
        try (Tellers tellers = new Tellers(source.nodes().subList(0, 2))) {
          for (int round = 0; round < 3; round++) {
            // Changes every segment, so that the faults come while there is much left to upload.
            writeThousand(client, round * 1_000);
            long[] counts = tellers.awaitProgress();
            try (BackupTool.Running tool = BackupTool.start(aws, create)) {
              Await.until("the upload", 120_000, () -> tool.output().contains("copying: "));
              if (round == 1) {
                source.node(2).kill();
              } else if (round == 2) {
                s3.kill();
                Await.until("a retry", 120_000, () -> tool.output().contains("trying again: s3:"));
                s3.restart();
              }
              BackupTool made = tool.await().ok();
              System.out.println(made.text());
              acknowledgedBefore.put(made.id(), counts);
            }
          }
        }
      }

      String pruned = BackupTool.runWith(aws, "backup", "prune", place, "--keep", 2).ok().text();
      assertTrue(
          pruned.contains("deleted: " + acknowledgedBefore.pollFirstEntry().getKey()), pruned);
      assertEquals(2, s3.keys("bank/backups/").size());
      try (TestCluster one = TestCluster.start(1);
          RawClient client = new RawClient(one.node(0).port())) {
        int members = 100;
        for (Map.Entry<String, long[]> backup : acknowledgedBefore.entrySet()) {
          BackupTool.runWith(
                  aws, "restore", place, backup.getKey(), "--replace", "-p", one.node(0).port())
              .ok();
          assertBanksAreWhole(client, backup.getKey(), backup.getValue());
          members += 100;
          assertEquals(":" + members, client.ask("SCARD", "large"));
        }
      }
      assertEquals(List.of(), s3.keys("bank/locks/"));
    }
  }

  /** Restores one backup over the other, and audits each. */
  private void restoreEach(TestNode target, Map<String, long[]> acknowledgedBefore)
      throws Exception {
    try (RawClient client = new RawClient(target.port())) {
      for (Map.Entry<String, long[]> backup : acknowledgedBefore.entrySet()) {
        BackupTool.succeed(
            "restore", backups, backup.getKey(), "--replace", "--port", target.port());
        assertBanksAreWhole(client, backup.getKey(), backup.getValue());
      }
    }
  }

  private static void openAccounts(RawClient client) throws IOException {
    for (int i = 0; i < ACCOUNTS; i++) {
      for (Bank bank : Bank.values()) {
        assertEquals(":" + BALANCE, client.ask(bank.add(i, BALANCE)));
      }
    }
  }

  private static void assertBanksAreWhole(RawClient client, String id, long[] acknowledged)
      throws IOException {
    for (Bank bank : Bank.values()) {
      assertEquals(ACCOUNTS * BALANCE, bank.total(client), bank + " in " + id);
    }
    for (int i = 0; i < TELLERS; i++) {
      long restored = Long.parseLong(RawClient.text(client.call("HGET", "transfers", "" + i)));
      assertTrue(restored >= acknowledged[i], "an acknowledged write is missing");
    }
  }

  private void verifyFindsDamage() throws Exception {
    BackupTool.succeed("backup", "verify", backups);
    String list = BackupTool.succeed("backup", "list", backups).text();
    assertEquals(BACKUPS, list.lines().filter(line -> line.contains(" finished ")).count(), list);
    String pruned = BackupTool.succeed("backup", "prune", backups, "--keep-days", 1).text();
    assertTrue(pruned.contains("backups kept: " + BACKUPS), pruned);
    List<Path> chunks;
    try (Stream<Path> files = Files.walk(backups.resolve("chunks"))) {
      chunks = files.filter(Files::isRegularFile).toList();
    }
    byte[] flipped = Files.readAllBytes(chunks.get(0));
    flipped[flipped.length / 2] ^= 1;
    Files.write(chunks.get(0), flipped);
    Files.delete(chunks.get(1));

    BackupTool verify = BackupTool.run("backup", "verify", backups);

    assertNotEquals(0, verify.exitCode());
    assertTrue(verify.text().contains(chunks.get(0) + " is damaged"), verify.text());
    assertTrue(verify.text().contains(chunks.get(1) + " is missing"), verify.text());
  }

  @Test
  void memoryIsFlat_fromATenthOfTheKeysToAll() throws Exception {
    int keys = Integer.getInteger("cartwheel.backup.keys", Tier.size(100_000, 1_000_000));
    List<Integer> peaks = new ArrayList<>();
    try (TestCluster cluster = TestCluster.start(1);
        RawClient client = new RawClient(cluster.node(0).port(), 120_000)) {
      int written = 0;
      for (int size : List.of(keys / 10, keys)) {
        for (; written < size; written += 1_000) {
          writeThousand(client, written);
        }
        BackupTool backup =
            BackupTool.measure(
                "backup", "create", backups, "--port", cluster.node(0).port(), "--wait", 120);
        BackupTool restore;
        try (TestCluster target = TestCluster.start(1);
            RawClient restored = new RawClient(target.node(0).port())) {
          restore = BackupTool.measure("restore", backups, "--port", target.node(0).port());
          assertEquals(client.ask("DBSIZE"), restored.ask("DBSIZE"));
          assertEquals(":" + size / 10, restored.ask("SCARD", "large"));
        }
        System.out.printf(
            "%d keys: heap of the backup %d MB, of the restore %d MB%n%s",
            size, backup.peakHeapMegabytes(), restore.peakHeapMegabytes(), backup.text());
        peaks.add(Math.max(backup.peakHeapMegabytes(), restore.peakHeapMegabytes()));
      }
    }
    // A chunk grows with the data until it has its full size.
    assertTrue(peaks.get(1) <= peaks.get(0) + 8, peaks + " MB");
  }

  /** Strings of 100 bytes, and a tenth as many members of one set. */
  private static void writeThousand(RawClient client, int first) throws IOException {
    List<String> strings = new ArrayList<>(List.of("MSET"));
    List<String> members = new ArrayList<>(List.of("SADD", "large"));
    for (int i = first; i < first + 1_000; i++) {
      strings.addAll(List.of("key:" + i, Integer.toString(1_000_000_000 + i).repeat(10)));
      if (i % 10 == 0) {
        members.add("member:" + i);
      }
    }
    assertEquals("+OK", client.ask(strings.toArray(String[]::new)));
    assertEquals(":100", client.ask(members.toArray(String[]::new)));
  }

  private BackupTool create(TestNode node) throws Exception {
    return BackupTool.succeed("backup", "create", backups, "--port", node.port(), "--wait", 120);
  }

  /** Keys that the tellers leave alone, so that the source shows what the backup must have. */
  private static void writeQuietKeys(RawClient client, String round) throws IOException {
    for (int i = 0; i < 30; i++) {
      client.call("SET", "quiet:string:" + i, round, "PXAT", "" + (9_000_000_000_000L + i));
      client.call("RPUSH", "quiet:list:" + i, round, "" + i);
      client.call("HSET", "quiet:hash:" + i, round, "" + i, "last", round);
      client.call(round.equals("early") ? "INCR" : "DEL", "quiet:deleted:" + i);
    }
  }

  private static Map<String, String> contents(RawClient client, String pattern) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    for (String wire : RawClient.elements(client.call("KEYS", pattern))) {
      String key = RawClient.text(wire);
      String value =
          switch (client.ask("TYPE", key)) {
            case "+hash" -> client.ask("HGETALL", key);
            case "+list" -> client.ask("LRANGE", key, "0", "-1");
            default -> client.ask("GET", key);
          };
      contents.put(key, value + " " + client.ask("PEXPIRETIME", key));
    }
    return contents;
  }
}
