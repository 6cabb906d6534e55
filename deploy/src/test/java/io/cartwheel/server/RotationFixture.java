package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.setup.Credentials;
import io.cartwheel.server.setup.OpenDirectory;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.setup.SetupDirectory;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.ClientTls;
import io.cartwheel.server.tls.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members and two gateways, each installed on a machine of its own. A client at the first
 * gateway counts all the time, with a new login for each step, and must get no error.
 */
abstract class RotationFixture {
  @TempDir Path home;

  final List<TestMachine> machines = new ArrayList<>();
  final StringBuilder printed = new StringBuilder();
  Path shop;
  List<TestMachine> members;
  List<TestMachine> gateways;
  private CompletableFuture<Long> counted = CompletableFuture.completedFuture(0L);
  volatile String applicationPassword = "";
  private volatile boolean isCounting = true;

  @BeforeEach
  @Timeout(180)
  void startCluster() throws Exception {
    shop = home.resolve("shop");
    List<Integer> ports = Stream.generate(OneNode::freePort).distinct().limit(5).toList();
    for (int port : ports) {
      machines.add(new TestMachine(home, machines.size() < 3 ? Role.MEMBER : Role.GATEWAY, port));
    }
    members = List.copyOf(machines.subList(0, 3));
    gateways = List.copyOf(machines.subList(3, 5));
    CliRun.of(
            "init --members 127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d --gateways 127.0.0.1:%d,127.0.0.1:%d --cache page:=8mb"
                .formatted(ports.toArray()),
            "--out",
            shop)
        .text();
    moveDataOutOfFolders();
    install(machines);
    applicationPassword = credentials().password().current();
    awaitWholeCluster();
    counted = CompletableFuture.supplyAsync(this::count, task -> new Thread(task).start());
  }

  @AfterEach
  void checkClientAndOutput() throws Exception {
    try {
      stopCounting();
      assertFalse(printed.toString().matches("(?s).*[0-9a-f]{48}.*"), printed::toString);
    } finally {
      machines.parallelStream().forEach(TestMachine::stop);
    }
  }

  /** Folders for loopback hold their own data, which install refuses. */
  void moveDataOutOfFolders() throws IOException {
    for (TestMachine member : machines.stream().filter(one -> one.role == Role.MEMBER).toList()) {
      Path file = shop.resolve(member.folder()).resolve("cartwheel.conf");
      Files.writeString(
          file,
          Files.readString(file).replace("${CARTWHEEL_CONFIG_DIR}/data", "/var/lib/cartwheel"));
    }
  }

  void stopCounting() throws Exception {
    isCounting = false;
    assertTrue(counted.get() > 0);
  }

  /** Writes the directory again from a member's files. */
  Path recover(TestMachine member) throws Exception {
    Path recovered = home.resolve("recovered");
    System.setProperty("cartwheel-settings-dir", member.etc.toString());
    try {
      printed.append(CliRun.of("init --recover", "--out", recovered).text());
    } finally {
      System.clearProperty("cartwheel-settings-dir");
    }
    return recovered;
  }

  private long count() {
    long count = 0;
    do {
      try {
        assertEquals(Long.toString(++count), ask(gateways.get(0), "INCR", "counter"));
        Thread.sleep(50);
      } catch (IOException | InterruptedException e) {
        throw new AssertionError("the client has failed at " + count, e);
      }
    } while (isCounting);
    return count;
  }

  String rotate(String words, int code) throws Exception {
    return rotate(words, code, shop);
  }

  String rotate(String words, int code, Path... directories) throws Exception {
    CliRun run = CliRun.of("rotate " + words, (Object[]) directories);
    printed.append(run.out()).append(run.err()).append(run.log());
    assertEquals(code, run.code(), run.out() + run.err());
    return run.out() + run.err();
  }

  void install(List<TestMachine> some) throws IOException {
    for (TestMachine machine : some) {
      String said = machine.install(shop.resolve(machine.folder()), false);
      assertFalse(said.contains("restart"), said);
      printed.append(said);
    }
  }

  void assertOutdated(TestMachine machine, Path folder) throws IOException {
    Map<String, String> files = FileTree.read(machine.etc);
    UserError refusal = assertThrows(UserError.class, () -> machine.install(folder, true));
    assertContains(String.valueOf(refusal.getMessage()), "is outdated");
    printed.append(refusal.getMessage());
    assertEquals(files, FileTree.read(machine.etc));
  }

  Path copyOfFolder(TestMachine machine) throws IOException {
    return FileTree.write(
        Files.createTempDirectory(home, "copy"), FileTree.read(shop.resolve(machine.folder())));
  }

  Credentials credentials() throws IOException {
    return credentials(shop);
  }

  static Credentials credentials(Path root) throws IOException {
    try (OpenDirectory directory = new SetupDirectory(root, Duration.ofDays(1)).open()) {
      return directory.credentials();
    }
  }

  void record(UnaryOperator<Credentials> change) throws IOException {
    try (OpenDirectory directory = new SetupDirectory(shop, Duration.ofDays(1)).open()) {
      directory.save(change.apply(directory.credentials()));
    }
  }

  NodeClient connect(TestMachine machine, String password) throws IOException {
    ServerUrl url = new ServerUrl("127.0.0.1", machine.port, password);
    return NodeClient.connect(
        machine.role == Role.GATEWAY
            ? url
            : url.withTls(
                ClientTls.of(PemFile.read("CA", shop.resolve("ca.crt").toString()), null, null)));
  }

  String ask(TestMachine machine, String... words) throws IOException {
    try (NodeClient client = connect(machine, applicationPassword)) {
      return client.text(words);
    }
  }

  /** The error; empty for another reply. */
  String refuses(TestMachine machine, String... words) {
    try {
      ask(machine, words);
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  void awaitWholeCluster() throws Exception {
    for (TestMachine member : members) {
      await(() -> refuses(member, "RING", "OKTOSTOP").isEmpty() && isReady(member));
    }
    for (TestMachine gateway : gateways) {
      await(() -> isReady(gateway));
    }
  }

  private boolean isReady(TestMachine machine) throws IOException {
    return ask(machine, "INFO", "ring").lines().anyMatch("state:ok"::equals);
  }

  static void assertContains(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(200);
    }
  }
}
