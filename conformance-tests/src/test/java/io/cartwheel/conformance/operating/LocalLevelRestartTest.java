package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The keys of {@code cartwheel local} keep their level over restarts. The cluster has one node,
 * because that follows a changed setting at once.
 */
@NullMarked
@Timeout(300)
@Tag("long")
@Tag("packaging")
class LocalLevelRestartTest {
  private static final String LINE = "cartwheel.keyspaces.default.consistency = transactional\n";

  private final int port = TestCluster.freePorts(2).get(0);

  @TempDir Path directory;

  @Test
  void recommendedNode_isStartedByHand_withOrWithoutAnOverride() throws Exception {
    try (LocalCluster local = local("--recommended", "--gateway=" + (port + 1)).awaitReady()) {
      assertEquals("OK", RedisCli.run(port + 1, "SET", "k", "v"));
      assertTrue(local.output().contains(" server --config " + file() + "\n"), local.output());
    }

    assertStartsByHand();
    assertStartsByHand("-Dcartwheel.keyspaces.default.consistency=transactional");
  }

  @Test
  void gateway_isStartedByHand_withItsFileAlone() throws Exception {
    Path file = directory.resolve("gateway/cartwheel.conf");
    try (LocalCluster local = local("--recommended", "--gateway=" + (port + 1)).awaitReady()) {
      assertEquals("OK", RedisCli.run(port + 1, "SET", "k", "v"));
      String pid = local.output().replaceFirst("(?s).*gateway: port \\d+, pid (\\d+).*", "$1");
      ProcessHandle first = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
      first.destroy();
      first.onExit().join();

      Process gateway = startByHand(file);
      try {
        Await.quietly("it serves", 30_000, () -> RedisCli.run(port + 1, "GET", "k").equals("v"));
      } finally {
        gateway.destroy();
        gateway.waitFor();
      }
      assertTrue(local.output().contains(" server --config " + file + "\n"), local.output());
    }
  }

  @Test
  void secondStart_isRefusedForThePortOfANode_andNotOnlyTheGateways() throws Exception {
    try (LocalCluster first = local("--recommended", "--gateway=" + (port + 1)).awaitReady();
        LocalCluster second = local("--recommended", "--gateway=" + (port + 1))) {
      second.awaitLine("is in use");
      assertTrue(second.output().contains(port + " is in use; stop what uses it"), second.output());
      assertEquals(1, second.process().waitFor());
      assertTrue(first.process().isAlive());
    }
  }

  @Test
  void filesWithoutALevel_getThatOfTheData_andAnotherIsRefused() throws Exception {
    try (LocalCluster local = local("--consistency=transactional")) {
      local.awaitReady();
      assertEquals("OK", RedisCli.run(port, "SET", "k", "v"));
    }
    // Up to release 1.6.0, the level was only an option of the nodes.
    String released = Files.readString(file()).replace(LINE, "");
    assertFalse(released.contains("consistency"), released);
    Files.writeString(file(), released);

    try (LocalCluster local = local("--consistency=eventual")) {
      local.awaitLine("asks for eventual keys, but those in '" + directory + "' are transactional");
      assertEquals(2, local.process().waitFor());
      assertEquals(released, Files.readString(file()));
    }
    try (LocalCluster local = local().awaitReady()) {
      assertTrue(local.output().contains("the keys are transactional"), local.output());
      assertEquals(released + LINE, Files.readString(file()));
      assertTransactional();
    }
  }

  @Test
  void levelOfACommand_outlastsTheOptionOfTheFirstStart() throws Exception {
    try (LocalCluster local = local("--consistency=eventual")) {
      local.awaitReady();
      assertEquals("OK", RedisCli.run(port, "SET", "k", "v"));
      assertEquals(
          "OK",
          RedisCli.run(port, "RING", "KEYSPACE", "SET", "default", "CONSISTENCY", "transactional"));
      Await.until("the change is done", 60_000, () -> status().contains("step=done"));
    }

    try (LocalCluster local = local("--consistency=eventual").awaitReady()) {
      assertTrue(local.output().contains("the keys stay transactional"), local.output());
      assertTransactional();
    }
  }

  private Process startByHand(Path file, String... options) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("deploy/bin/cartwheel", "server", "--config", file.toString()));
    command.addAll(List.of(options));
    return new ProcessBuilder(command)
        .directory(LocalCluster.CHECKOUT.toFile())
        .redirectErrorStream(true)
        .redirectOutput(log().toFile())
        .start();
  }

  private Path log() {
    return directory.resolve("by-hand.log");
  }

  private void assertStartsByHand(String... options) throws IOException, InterruptedException {
    Process node = startByHand(file(), options);
    try {
      Await.until("it serves", 60_000, () -> Files.readString(log()).contains("serving"));
      assertTrue(status().contains("own-file=same"), status());
      assertTransactional();
    } finally {
      node.destroy();
      node.waitFor();
    }
  }

  private void assertTransactional() {
    String keyspaces = RedisCli.run(port, "RING", "KEYSPACE", "LIST");
    assertTrue(keyspaces.contains("consistency=transactional"), keyspaces);
    assertEquals("v", RedisCli.run(port, "GET", "k"));
  }

  private String status() {
    return RedisCli.run(port, "RING", "KEYSPACE", "STATUS");
  }

  private Path file() {
    return directory.resolve("node-1/cartwheel.conf");
  }

  private LocalCluster local(String... options) {
    List<String> all =
        new ArrayList<>(List.of("--nodes=1", "--port=" + port, "--dir=" + directory));
    all.addAll(List.of(options));
    return new LocalCluster(all);
  }
}
