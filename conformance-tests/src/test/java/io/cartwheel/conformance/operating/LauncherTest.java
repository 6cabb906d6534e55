package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The launcher as a user meets it: help, one-line errors, a local cluster that stays up and goes
 * down.
 */
@Timeout(300)
@Tag("slow")
class LauncherTest {
  @TempDir Path directory;

  private record Ended(int code, String output) {}

  @Test
  @Tag("long")
  @Tag("packaging")
  void help_isPrintedByEveryCommand() throws Exception {
    for (String words : List.of("--help", "server --help", "local --help", "ring --help")) {
      Ended ended = launch(words.split(" "));
      assertEquals(0, ended.code, words);
      assertTrue(ended.output.contains("usage:"), words + ": " + ended.output);
    }
  }

  @Test
  @Tag("long")
  @Tag("packaging")
  void wrongUsage_isOneLineAndCodeTwo() throws Exception {
    for (String words :
        List.of(
            "frobnicate",
            "server --frob",
            "server -Dcartwheel.resp.prot=1",
            "server -Dcartwheel.resp.port=x",
            "server --config /nonexistent",
            "local --nodes 0",
            "local --nodes many",
            "local --port 55534",
            "local --nodes",
            "ring",
            "ring --port x nodes")) {
      Ended ended = launch(words.split(" "));
      assertEquals(2, ended.code, words + ": " + ended.output);
      assertEquals(1, ended.output.lines().count(), words + ": " + ended.output);
      assertTrue(
          ended.output.contains("allowed:")
              || ended.output.contains("has no value")
              || ended.output.contains("give a readable file"),
          ended.output);
    }
  }

  @Test
  void ring_withoutANodeSaysSoInOneLine() throws Exception {
    int port = TestCluster.freePorts(1).get(0);
    Ended ended = launch("ring", "--port", Integer.toString(port), "nodes");
    assertEquals(1, ended.code);
    assertTrue(
        ended.output.startsWith("cartwheel: no answer from 127.0.0.1:" + port), ended.output);
    assertEquals(1, ended.output.lines().count());
  }

  @Test
  @Tag("long")
  @Tag("packaging")
  void busyPort_isOneLineThatNamesIt() throws Exception {
    int port = TestCluster.freePorts(1).get(0);
    try (ServerSocket busy = new ServerSocket(port + 10_000, 1, InetAddress.getLoopbackAddress())) {
      Ended ended =
          launch(
              "local",
              "--nodes",
              "1",
              "--port",
              Integer.toString(port),
              "--dir",
              directory.toString());
      assertEquals(1, ended.code);
      assertEquals(
          "cartwheel: port "
              + busy.getLocalPort()
              + " is in use; stop what uses it, or choose other ports with --port",
          ended.output.strip());
    }
  }

  @Test
  @Tag("long")
  @Tag("packaging")
  void local_staysUpWhenANodeDies_andEndsWithTheLast() throws Exception {
    int port = TestCluster.freePorts(2).get(0);
    List<String> options =
        List.of("--nodes", "2", "--port", Integer.toString(port), "--dir", directory.toString());
    try (LocalCluster local = new LocalCluster(options).awaitReady()) {
      Ended other =
          launch(
              "local",
              "--nodes",
              "1",
              "--port",
              Integer.toString(port + 5),
              "--dir",
              directory.toString());
      assertEquals(2, other.code, other.output);
      assertTrue(other.output.contains("holds a cluster with nodes=2"), other.output);
      assertEquals("OK", RedisCli.run(port, "SET", "k", "v"));
      Ended ring = launch("ring", "--port", Integer.toString(port), "where", "k");
      assertEquals(0, ring.code, ring.output);
      assertTrue(ring.output.contains("127.0.0.1:" + port), ring.output);
      Ended json = launch("ring", "--port", Integer.toString(port), "--json", "nodes");
      JsonArray nodes = JsonParser.parseString(json.output).getAsJsonArray();
      assertEquals("member", nodes.get(1).getAsJsonObject().get("status").getAsString());
      Ended status = launch("ring", "--port", Integer.toString(port), "status");
      assertTrue(
          status.output.matches("(?s)NODE .*member +yes .*nothing moves\\s*"), status.output);
      kill(port);
      local.awaitLine("node 1 (port " + port);
      assertTrue(local.process().isAlive());
      kill(port + 1);
      assertTrue(local.process().waitFor(60, TimeUnit.SECONDS));
      assertEquals(1, local.process().exitValue());
      String why = "\ncartwheel: all nodes have ended, so this does, too; their logs say why: ";
      Await.until("it says why", 10_000, () -> local.output().contains(why + directory));
    }
  }

  /** SIGKILL to the node that serves this port. */
  private static void kill(int port) {
    String pid =
        RedisCli.run(port, "INFO", "server")
            .lines()
            .filter(line -> line.startsWith("process_id:"))
            .findFirst()
            .orElseThrow()
            .substring("process_id:".length());
    ProcessHandle.of(Long.parseLong(pid.trim())).orElseThrow().destroyForcibly();
  }

  @Test
  @Tag("long")
  @Tag("packaging")
  @Tag("safety")
  void local_keepsItsDataOverARestart() throws Exception {
    int port = TestCluster.freePorts(1).get(0);
    List<String> options =
        List.of("--nodes", "1", "--port", Integer.toString(port), "--dir", directory.toString());
    List<ProcessHandle> nodes = new ArrayList<>();
    try (LocalCluster local = new LocalCluster(options).awaitReady()) {
      assertEquals("OK", RedisCli.run(port, "SET", "k", "v"));
      nodes.addAll(local.process().descendants().toList());
      assertFalse(nodes.isEmpty());
      awaitLowPriorityOfTheCompiler(nodes.get(0).pid());
    }
    assertTrue(nodes.stream().noneMatch(ProcessHandle::isAlive), "a node outlives its cluster");
    assertEquals(
        "rwx------",
        java.nio.file.attribute.PosixFilePermissions.toString(
            Files.getPosixFilePermissions(directory.resolve("node-1/data"))));
    try (LocalCluster local = new LocalCluster(options).awaitReady()) {
      assertEquals("v", RedisCli.run(port, "GET", "k"));
      assertTrue(local.output().contains("redis-cli -p " + port));
      assertTrue(local.output().contains("http://127.0.0.1:" + (port + 2_000) + "/"));
    }
  }

  @Test
  @Tag("long")
  @Tag("packaging")
  void local_stopsAPausedNodeCleanly() throws Exception {
    int port = TestCluster.freePorts(1).get(0);
    List<String> options =
        List.of("--nodes", "1", "--port", Integer.toString(port), "--dir", directory.toString());
    try (LocalCluster local = new LocalCluster(options).awaitReady()) {
      for (ProcessHandle node : local.process().descendants().toList()) {
        new ProcessBuilder("/bin/sh", "-c", "kill -STOP " + node.pid()).start().waitFor();
      }
    }

    String log = Files.readString(directory.resolve("node-1/node.log"));
    assertTrue(log.contains("stopped"), log);
  }

  /** The optimizing one would take the processor from the first requests. */
  private static void awaitLowPriorityOfTheCompiler(long pid) {
    Path threads = Path.of("/proc", Long.toString(pid), "task");
    if (Files.isDirectory(threads)) {
      Await.until("C2 has niceness 10", 10_000, () -> niceness(threads, "(C2 Comp") == 10);
      assertEquals(0, niceness(threads, "(C1 Comp"));
    }
  }

  private static int niceness(Path threads, String name) {
    try (Stream<Path> all = Files.list(threads)) {
      for (Path thread : all.toList()) {
        String stat = Files.readString(thread.resolve("stat"));
        if (stat.contains(name)) {
          return Integer.parseInt(stat.substring(stat.indexOf(") ") + 2).split(" ", -1)[16]);
        }
      }
      throw new AssertionError("no thread " + name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Ended launch(String... words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("deploy/bin/cartwheel"));
    command.addAll(Arrays.asList(words));
    Process process =
        new ProcessBuilder(command)
            .directory(LocalCluster.CHECKOUT.toFile())
            .redirectErrorStream(true)
            .start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Ended(process.waitFor(), output);
  }
}
