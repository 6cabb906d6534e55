package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A rolling upgrade of a cluster at version 7, which runs 1.6.0 or an unfinalized 1.7.0. It is
 * refused with the next step, is taken back, and then succeeds through a full stop.
 */
@Tag("long")
@Tag("upgrade")
@Timeout(1_200)
class RefusedUpgradeTest {
  private static final int WAIT_MILLIS = 120_000;

  @TempDir private Path scratch;

  private final TestCluster cluster = TestCluster.prepare(3, KillTest.PATIENT);
  private final List<TestNode> members = List.copyOf(cluster.nodes());

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({
    "V1_6_0, runs a release before 1.7.0; upgrade all nodes to 1.7.0 and finalize first",
    "V1_7_0, runs an unfinalized 1.7.0; finalize first"
  })
  void mistakenRollingUpgrade_isToldItsNextStep_andCanBeTakenBack(
      PreviousRelease release, String nextStep) throws Exception {
    Path jars = release.jars();
    startAtVersion7(release);
    TestNode first = members.getFirst();
    assertEquals("+OK", first.ask("SET", "before", "kept"));
    first.stop();
    List<String> stored = contents(first);

    first.withOwnClasses().start();
    assertIsTold(first, nextStep);
    assertEquals("+OK", members.getLast().ask("SET", "meanwhile", "kept"));
    assertTrue(first.ask("RING", "SCRUB").contains(nextStep));
    first.stop();
    assertEquals(stored, contents(first));

    first.withJars(jars).start();
    FaultyCluster.awaitWhole(cluster);
    assertKeeps(first, "before", "meanwhile");
    assertTrue(first.ask("RING", "UPGRADE", "STATUS").contains("version=7 "));

    TestNode gateway = cluster.add(KillTest.PATIENT).with("node.role=gateway").start();
    Await.until("the gateway is told", WAIT_MILLIS, () -> gateway.log().contains(nextStep));
    upgradeByFullStop();
    assertKeeps(gateway.awaitServing(), "before", "meanwhile", "raised");
  }

  private void startAtVersion7(PreviousRelease release) {
    PreviousRelease.V1_6_0.start(cluster);
    if (release != PreviousRelease.V1_6_0) {
      members.forEach(TestNode::stop);
      members.forEach(member -> member.withJars(release.jars()).start());
      FaultyCluster.awaitWhole(cluster);
      PreviousRelease.awaitStatus(cluster, "version=7 state=ready");
    }
  }

  /** The last member returns only after the others have served. */
  private void upgradeByFullStop() {
    members.forEach(TestNode::stop);
    List<TestNode> most = members.subList(0, 2);
    most.forEach(member -> member.withOwnClasses().start());
    Await.quietly(
        "the majority serves",
        WAIT_MILLIS,
        () -> most.getFirst().ask("SET", "raised", "kept").equals("+OK"));
    assertKeeps(members.getLast().withOwnClasses().start().awaitServing(), "before", "raised");
  }

  private static void assertIsTold(TestNode node, String nextStep) throws Exception {
    Await.quietly("INFO tells", WAIT_MILLIS, () -> node.ask("INFO", "ring").contains(nextStep));
    Await.until("the log tells", WAIT_MILLIS, () -> node.log().contains(nextStep));
    String reply = node.ask("GET", "before");
    assertTrue(reply.startsWith("-") && reply.contains(nextStep), reply);
    assertTrue(node.ask("RING", "UPGRADE", "STATUS").contains("version=7 state=raising"));
    assertTrue(node.ask("RING", "UPGRADE", "FINALIZE").contains(nextStep));
    try (HttpClient client = HttpClient.newHttpClient()) {
      URI ready = URI.create("http://" + node.httpAddress() + "/health/ready");
      HttpResponse<String> health =
          client.send(HttpRequest.newBuilder(ready).build(), HttpResponse.BodyHandlers.ofString());
      assertEquals(503, health.statusCode());
      assertTrue(health.body().contains(nextStep), health.body());
    }
  }

  private static void assertKeeps(TestNode node, String... keys) {
    for (String key : keys) {
      Await.quietly(key + " is read", WAIT_MILLIS, () -> !node.ask("GET", key).startsWith("-"));
      assertEquals("$4 kept", node.ask("GET", key));
    }
  }

  private List<String> contents(TestNode node) throws IOException {
    try (StoredTables tables = new StoredTables(node, scratch)) {
      List<String> contents = new ArrayList<>(tables.entries());
      for (String file : List.of("FORMAT", "CLUSTER_VERSION")) {
        contents.add(Files.readString(node.dataDirectory().resolve(file)));
      }
      return contents;
    }
  }
}
