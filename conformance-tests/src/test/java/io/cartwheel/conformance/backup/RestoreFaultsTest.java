package io.cartwheel.conformance.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.server.backup.Counts;
import io.cartwheel.server.backup.Listener;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreJob;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RingPart;
import io.cartwheel.server.backup.store.DirectoryStore;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Random data is restored, undivided and in parts, while members and the tool fail. */
@Tag("long")
@Tag("backup")
@Timeout(900)
class RestoreFaultsTest {
  private static final long SEED = Long.getLong("cartwheel.seed", System.nanoTime());
  private static final long WAIT_MILLIS = 180_000;
  private static final String BY_COMMANDS = "writing by commands";

  /** Within a window of several segments, of which some have been sent. */
  private static final double MIDWAY = 0.4;

  private static final RandomData DATA = new RandomData(SEED, 3_000);

  @TempDir static Path backups;
  private static Map<String, String> expected;

  private final List<String> notes = new ArrayList<>();

  @BeforeAll
  static void backUp() throws Exception {
    System.out.println("repeat with -Dcartwheel.seed=" + SEED);
    try (TestCluster source = TestCluster.start(1)) {
      DATA.writeTo(source.node(0));
      expected = DATA.readFrom(source.node(0));
      BackupTool.succeed("backup", "create", backups, "--port", source.node(0).port());
    }
  }

  private static TestCluster start(int size, String... settings) {
    TestCluster cluster = TestCluster.start(size, settings);
    FaultyCluster.awaitWhole(cluster);
    return cluster;
  }

  /** Restores in this process, so that a fault comes at a known point. */
  private Counts restore(TestNode target, boolean resumes, Runnable fault) throws IOException {
    Listener listener =
        new Listener() {
          private boolean hasStruck;

          @Override
          public void onProgress(String stage, double fraction, long keys) {
            if (stage.equals("restoring") && fraction > MIDWAY && !hasStruck) {
              hasStruck = true;
              fault.run();
            }
          }

          @Override
          public void note(String text) {
            System.out.println(text);
            notes.add(text);
          }
        };
    RestoreOptions options =
        new RestoreOptions(
            RestoreOptions.Mode.EMPTY,
            new byte[0],
            new TreeSet<>(),
            Set.of(),
            resumes,
            RingPart.WHOLE,
            false,
            false);
    ServerUrl url = new ServerUrl("127.0.0.1", target.port(), null);
    try (Repository repository = new Repository(DirectoryStore.open(backups, Store.Use.READ))) {
      return new RestoreJob(repository, url, options, listener).run(repository.find(null));
    }
  }

  private void assertRestoredWithFallback(Counts counts) {
    assertEquals(new Counts(DATA.keys(), 0, 0), counts);
    assertTrue(notes.toString().contains("trying again"), notes::toString);
    assertTrue(notes.toString().contains(BY_COMMANDS), notes::toString);
  }

  /** Compares once all copies have met, since a doubled key would only then show its sibling. */
  private static void assertSameAndClean(TestCluster cluster) throws IOException {
    FaultyCluster.awaitWhole(cluster);
    Map<String, String> found = DATA.readFrom(cluster.node(cluster.size() - 1));
    expected.forEach((key, value) -> assertEquals(value, found.get(key), key));
    cluster.nodes().forEach(node -> assertEquals("+OK", node.ask("RING", "SCRUB")));
    for (TestNode node : cluster.nodes()) {
      Await.until("the scrub", WAIT_MILLIS, () -> field(node, "scrub_rounds") > 0);
      assertEquals(0, field(node, "scrub_findings"));
    }
  }

  private static long field(TestNode node, String name) {
    return Long.parseLong(
        node.ask("INFO", "ring").replaceFirst("(?s).*\\b" + name + ":(\\d+).*", "$1"));
  }

  @Test
  void memberIsKilled_onFiveNodes() throws Exception {
    try (TestCluster cluster = start(5)) {
      assertRestoredWithFallback(restore(cluster.node(0), false, cluster.node(4)::kill));

      cluster.node(4).start();
      assertSameAndClean(cluster);
    }
  }

  @Test
  void memberFreezes_onAnotherEngine() throws Exception {
    try (TestCluster cluster = start(3, "cartwheel.storage.engine=mvstore")) {
      assertRestoredWithFallback(restore(cluster.node(0), false, cluster.node(2)::pause));

      cluster.node(2).resume();
      assertSameAndClean(cluster);
    }
  }

  @Test
  void nodeJoins() throws Exception {
    try (TestCluster cluster = start(3)) {
      TestNode first = cluster.node(0);
      String newcomer = "127.0.0.1:" + (cluster.add().start().port() + 10_000);
      Await.quietly(
          "the newcomer", WAIT_MILLIS, () -> first.ask("RING", "JOIN", newcomer).equals("+OK"));
      Runnable commit =
          () -> {
            String before = first.ask("RESTORER", "PLACEMENT");
            assertEquals("+OK", first.ask("RING", "COMMIT"));
            Await.until(
                "a move", WAIT_MILLIS, () -> !first.ask("RESTORER", "PLACEMENT").equals(before));
          };

      assertRestoredWithFallback(restore(first, false, commit));

      Await.until(
          "the moves", WAIT_MILLIS, () -> first.ask("RESTORER", "PLACEMENT").startsWith("*"));
      assertSameAndClean(cluster);
    }
  }

  @Test
  void toolDies_andThenAMember_beforeTheResume() throws Exception {
    try (TestCluster cluster = start(3)) {
      Runnable death =
          () -> {
            throw new CancellationException();
          };
      assertThrows(CancellationException.class, () -> restore(cluster.node(0), false, death));
      assertTrue(cluster.node(0).ask("RESTORER", "PROGRESS").contains(" window="));
      cluster.node(2).stop();

      assertEquals(new Counts(DATA.keys(), 0, 0), restore(cluster.node(1), true, () -> {}));

      cluster.node(2).start();
      assertSameAndClean(cluster);
    }
  }

  @Test
  void partAndMemberAreKilled_onFiveNodesOfAnotherEngine() throws Exception {
    try (TestCluster cluster = start(5, "cartwheel.storage.engine=mvstore");
        BackupTool.Running first = startPart(cluster.node(0), "1/3");
        BackupTool.Running third = startPart(cluster.node(2), "3/3")) {
      try (BackupTool.Running second = startPart(cluster.node(1), "2/3")) {
        Await.until(
            "pages of the second part",
            WAIT_MILLIS,
            () -> cluster.node(1).ask("RESTORER", "PART", "2").contains(" window="));
        assertTrue(second.process().isAlive());
      }
      cluster.node(4).kill();
      Await.until("the first part", WAIT_MILLIS, () -> first.output().contains("to finish"));
      assertFalse(first.output().contains("keys restored"), first.output());

      try (BackupTool.Running resumed = startPart(cluster.node(3), "2/3", "--resume")) {
        for (BackupTool.Running part : List.of(resumed, first, third)) {
          String text = part.await().ok().text();
          System.out.println(text);
          assertTrue(text.contains("parts restored: all 3\nkeys restored: 3,000"), text);
        }
      }

      cluster.node(4).start();
      assertSameAndClean(cluster);
    }
  }

  private static BackupTool.Running startPart(TestNode target, String part, String... more)
      throws IOException {
    List<Object> words =
        new ArrayList<>(List.of("restore", backups, "--port", target.port(), "--part", part));
    words.addAll(List.of(more));
    return BackupTool.start(Map.of(), words.toArray());
  }
}
