package io.cartwheel.conformance.upgrade;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FakeTime;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The full-stop upgrade: starts this build on the data directories and configuration files of three
 * nodes of an earlier one. {@code record-cluster.sh}, beside the archives, has written them.
 */
@Timeout(600)
@Tag("long")
@Tag("upgrade")
class ReleasedClusterTest {
  private static final Path ARCHIVES = Path.of("../deploy/src/test/resources/released-directory");

  /** An hour after the recording, so that the hints are not too old to be delivered. */
  private static final Instant NOW = Instant.parse("2025-01-01T01:00:00Z");

  /** As the configuration files have it. */
  private static final int FIRST_PORT = 7391;

  private static final Pattern HINTS_FOR_C = Pattern.compile("target=c .*?count=(\\d+)");

  @TempDir private Path directory;

  private final List<TestNode> nodes = new ArrayList<>();

  @AfterEach
  void end() {
    nodes.forEach(TestNode::reportOwnEnd);
    nodes.forEach(TestNode::end);
  }

  @ParameterizedTest
  @ValueSource(strings = {"f9fbd5f", "9c94da63"})
  void dataHintsConfigurationsAndTokens_ofAnEarlierBuild_work(String commit) throws IOException {
    unpack(ARCHIVES.resolve("cluster-" + commit + ".zip"));
    TestNode a = node("a").start();
    TestNode b = node("b").start();
    TestNode c = node("c");
    awaitInfo(a, "members_reachable:2");
    awaitInfo(b, "members_reachable:2");
    int hintsAtA = hints(recorded("a.hints"));
    int hintsAtB = hints(recorded("b.hints"));
    assertTrue(hintsAtA > 0 && hintsAtB > 0, "the recording has hints");
    awaitHints(a, hintsAtA);
    awaitHints(b, hintsAtB);
    assertAnswersAsRecorded(a);

    c.start();
    awaitHints(a, 0);
    awaitHints(b, 0);
    awaitInfo(a, "hints_dropped:0");
    awaitInfo(b, "hints_dropped:0");
    awaitInfo(c, "members_reachable:3");
    awaitInfo(c, "ring_partitions_not_current:0");
    assertEquals("OK", cli(c, "RING", "UPGRADE", "FINALIZE"));
    awaitInfo(c, "upgrade_pending:0");

    assertEquals("OK", cli(c, "RING", "KEYSPACE", "SET", "default", "R", "1", "W", "1"));
    Await.until(
        "c may answer alone",
        180_000,
        () -> cli(c, "RING", "KEYSPACE", "STATUS").matches("(?s).*change=1 step=done.*"));
    a.stop();
    b.stop();
    assertAnswersAsRecorded(c);

    String token = recorded("token.txt").strip();
    assertEquals("OK", cli(c, "SET", "hinted:siblings", "merged", "CONTEXT", token));
    assertEquals("merged", cli(c, "GET", "hinted:siblings"));
  }

  private TestNode node(String name) throws IOException {
    Path data = directory.resolve(name);
    TestNode node =
        new TestNode(FIRST_PORT + nodes.size(), data, List.of("cartwheel.node.data-dir=" + data))
            .withConfig(directory.resolve(name + ".conf"))
            .with(KillTest.PATIENT);
    FakeTime.setClock(node, "-" + Duration.between(NOW, Instant.now()).toSeconds() + "s");
    nodes.add(node);
    return node;
  }

  private void assertAnswersAsRecorded(TestNode node) throws IOException {
    Process cli =
        new ProcessBuilder("redis-cli", "-p", Integer.toString(node.port()))
            .redirectInput(directory.resolve("reads.txt").toFile())
            .redirectErrorStream(true)
            .start();
    assertEquals(
        recorded("replies.txt"), new String(cli.getInputStream().readAllBytes(), ISO_8859_1));
    for (String key : List.of("all:siblings", "hinted:siblings")) {
      assertEquals(List.of("a", "b"), cli(node, "GET", key).lines().skip(1).sorted().toList());
    }
  }

  private static void awaitInfo(TestNode node, String line) {
    Await.until(
        node.port() + " has " + line,
        180_000,
        () -> {
          assertTrue(node.process().isAlive(), node::log);
          return cli(node, "INFO", "ring").lines().anyMatch(line::equals);
        });
  }

  private static void awaitHints(TestNode node, int count) {
    Await.until(
        node.port() + " holds " + count + " hints",
        180_000,
        () -> hints(cli(node, "RING", "HINTS")) == count);
  }

  private static int hints(String reply) {
    Matcher found = HINTS_FOR_C.matcher(reply);
    return found.find() ? Integer.parseInt(found.group(1)) : 0;
  }

  private static String cli(TestNode node, String... words) {
    return RedisCli.run(node.port(), words);
  }

  private String recorded(String name) throws IOException {
    return Files.readString(directory.resolve(name), ISO_8859_1);
  }

  private void unpack(Path archive) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.isDirectory()) {
          Files.createDirectories(directory.resolve(entry.getName()));
        } else {
          Files.copy(zip, directory.resolve(entry.getName()));
        }
      }
    }
  }
}
