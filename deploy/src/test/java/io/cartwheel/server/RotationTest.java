package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.setup.Credentials;
import io.cartwheel.server.setup.OpenDirectory;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.setup.Rotating;
import io.cartwheel.server.setup.SetupDirectory;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CaBundle;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rotations of three members and two gateways, each installed on a machine of its own. A client at
 * the first gateway counts all the time, with a new login for each step, and must get no error.
 */
@Tag("slow")
@Timeout(300)
class RotationTest {
  @TempDir Path home;

  private final List<TestMachine> machines = new ArrayList<>();
  private final StringBuilder printed = new StringBuilder();
  private Path shop;
  private List<TestMachine> members;
  private List<TestMachine> gateways;
  private CompletableFuture<Long> counted = CompletableFuture.completedFuture(0L);
  private volatile String applicationPassword = "";
  private volatile boolean isCounting = true;

  @BeforeEach
  @Timeout(180)
  void startCluster() throws Exception {
    shop = home.resolve("shop");
    List<Integer> ports = Stream.generate(OneNode::freePort).distinct().limit(5).toList();
    for (int port : ports) {
      machines.add(new TestMachine(home, machines.size() < 3 ? Role.MEMBER : Role.GATEWAY, port));
    }
    members = machines.subList(0, 3);
    gateways = machines.subList(3, 5);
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
      isCounting = false;
      assertTrue(counted.get() > 0);
      assertFalse(printed.toString().matches("(?s).*[0-9a-f]{48}.*"), printed::toString);
    } finally {
      machines.parallelStream().forEach(TestMachine::stop);
    }
  }

  @Test
  void secret_outlastsInterruptionsAndAMemberThatIsDown_andNoInstallUndoesIt() throws Exception {
    TestMachine first = members.get(0);
    TestMachine down = members.get(2);
    Path before = copyOfFolder(first);
    ask(first, "CONFIG", "SET", "timeout", "77");
    down.stop();
    // A run has died at the first member, before its CONFIG REWRITE.
    String secret = Rotating.newSecret();
    record(credentials -> credentials.offeringSecret(secret));
    ask(first, "CONFIG", "SET", "cluster.secret", secret);

    assertContains(rotate("secret", 0), "member " + down.folder() + " was not reached");
    assertEquals(secret, first.settings().get("cluster.secret"));
    install(gateways);
    Path meanwhile = copyOfFolder(first);
    assertContains(rotate("secret --finish", 1), "--force:\n  member " + down.folder());
    down.start();
    awaitWholeCluster();
    assertContains(rotate("secret --finish", 0), "still accepts the old secret");
    install(gateways);
    rotate("status", 0);

    assertOutdated(first, before);
    assertOutdated(first, meanwhile);
    first.install(shop.resolve(first.folder()), true);
    assertEquals("77", first.settings().get("timeout"));
    for (TestMachine machine : machines) {
      assertEquals(secret, machine.settings().get("cluster.secret"));
      assertEquals("", machine.settings().getOrDefault("cluster.old-secret", ""));
    }
    FileTree.write(first.etc, FileTree.read(before));
    await(() -> refuses(first, "RING", "OKTOSTOP").contains("former cluster.secret"));
  }

  @Test
  void lostGateway_isDisconnectedOnlyByForce_andALockedOutMemberIsLetInAgain() throws Exception {
    TestMachine lost = gateways.get(1);
    TestMachine down = members.get(2);
    CliRun.of("init --remove " + lost.folder(), "--out", shop).text();
    down.stop();
    rotate("secret", 0);
    install(gateways.subList(0, 1));
    assertContains(
        rotate("secret --finish", 1), "gateway " + lost.folder() + " lacks the new secret");
    assertEquals("OK", ask(lost, "SET", "earlier", "1"));

    rotate("secret --finish --force", 0);

    ask(gateways.get(0), "SET", "later", "1");
    assertNotEquals("", refuses(lost, "GET", "later"));
    assertFalse(FileTree.read(lost.etc).toString().contains(credentials().secret().current()));
    down.start();
    assertContains(rotate("status", 1), "member " + down.folder() + " lacks the new secret");
    rotate("secret --finish", 0);
    // The gateway has turned out to be in good hands.
    CliRun.of("init --add --gateways 127.0.0.1:" + lost.port, "--out", shop).text();
    install(gateways);
    awaitWholeCluster();
    rotate("status", 0);
  }

  @Test
  void password_overlaps_andReachesEveryFile() throws Exception {
    String old = applicationPassword;
    Path before = copyOfFolder(members.get(0));
    // A run has reached no member, so the install brings the password to the cluster.
    String password = Rotating.newPassword();
    record(credentials -> credentials.offeringPassword(password));
    install(gateways.subList(0, 1));
    applicationPassword = password;
    assertEquals("PONG", ask(members.get(1), "PING"));

    assertContains(rotate("password", 0), gateways.get(1).folder() + " has an old password");
    install(gateways);
    connect(gateways.get(0), old).close();
    // A run has died after the directory has dropped the old password.
    record(Credentials::withPasswordSettled);
    rotate("password --finish", 0);

    for (TestMachine machine : machines) {
      assertEquals(password, machine.settings().get("requirepass"));
      assertThrows(ErrorReplyException.class, () -> connect(machine, old));
    }
    assertOutdated(members.get(0), before);
    assertFalse(FileTree.read(shop).toString().contains(old));

    rotate("password", 0);
    install(gateways);
    applicationPassword = credentials().password().current();
    connect(gateways.get(0), password).close();
    rotate("password --finish", 0);
    rotate("status", 0);
    assertThrows(ErrorReplyException.class, () -> connect(gateways.get(0), password));
  }

  @Test
  void lostDirectory_isRecovered_andLeadsIntoAChangeOfTheCa() throws Exception {
    Map<String, String> lost = FileTree.read(shop);
    Path before = copyOfFolder(gateways.get(0));
    shop = home.resolve("recovered");
    System.setProperty("cartwheel-settings-dir", members.get(1).etc.toString());
    try {
      printed.append(CliRun.of("init --recover", "--out", shop).text());
    } finally {
      System.clearProperty("cartwheel-settings-dir");
    }
    assertEquals(linesOfPlan(lost), linesOfPlan(FileTree.read(shop)));
    assertContains(CliRun.of("init --renew", "--out", shop).err(), "rotate ca");
    moveDataOutOfFolders();

    rotate("ca", 0);
    install(machines.subList(0, 4));
    assertContains(
        rotate("ca --switch", 1), gateways.get(1).folder() + " does not trust the new CA");
    install(machines);
    rotate("ca --switch", 0);
    install(machines);
    Path meanwhile = copyOfFolder(gateways.get(0));
    rotate("ca --finish", 0);
    install(machines);
    rotate("status", 0);

    for (TestMachine machine : machines) {
      CaBundle trusted = CaBundle.parse(Files.readString(machine.etc.resolve("ca.crt")));
      assertEquals(CaBundle.parse(Files.readString(shop.resolve("ca.crt"))), trusted);
      assertTrue(trusted.issuerOf(Files.readString(before.resolve("node.pem"))).isEmpty());
    }
    assertOutdated(gateways.get(0), before);
    assertOutdated(gateways.get(0), meanwhile);
    members.get(2).stop();
    members.get(2).start();
    awaitWholeCluster();
    CliRun.of("init --renew", "--out", shop).text();
  }

  /** The cluster lists its nodes in another order, and a size comes back in bytes. */
  private static List<String> linesOfPlan(Map<String, String> directory) {
    return directory
        .getOrDefault("cluster.conf", "")
        .replaceFirst("(?s)history \\{.*?}\n", "")
        .replace("8mb", "8388608")
        .lines()
        .sorted()
        .toList();
  }

  /** Folders for loopback hold their own data, which install refuses. */
  private void moveDataOutOfFolders() throws IOException {
    for (TestMachine member : members) {
      Path file = shop.resolve(member.folder()).resolve("cartwheel.conf");
      Files.writeString(
          file,
          Files.readString(file).replace("${CARTWHEEL_CONFIG_DIR}/data", "/var/lib/cartwheel"));
    }
  }

  private long count() {
    long count = 0;
    while (isCounting) {
      try {
        assertEquals(Long.toString(++count), ask(gateways.get(0), "INCR", "counter"));
        Thread.sleep(50);
      } catch (IOException | InterruptedException e) {
        throw new AssertionError("the client has failed at " + count, e);
      }
    }
    return count;
  }

  private String rotate(String words, int code) throws Exception {
    CliRun run = CliRun.of("rotate " + words, shop);
    printed.append(run.out()).append(run.err());
    assertEquals(code, run.code(), run.out() + run.err());
    return run.out() + run.err();
  }

  private void install(List<TestMachine> some) throws IOException {
    for (TestMachine machine : some) {
      String said = machine.install(shop.resolve(machine.folder()), false);
      assertFalse(said.contains("restart"), said);
      printed.append(said);
    }
  }

  private void assertOutdated(TestMachine machine, Path folder) throws IOException {
    Map<String, String> files = FileTree.read(machine.etc);
    UserError refusal = assertThrows(UserError.class, () -> machine.install(folder, true));
    assertContains(String.valueOf(refusal.getMessage()), "is outdated");
    printed.append(refusal.getMessage());
    assertEquals(files, FileTree.read(machine.etc));
  }

  private Path copyOfFolder(TestMachine machine) throws IOException {
    return FileTree.write(
        Files.createTempDirectory(home, "copy"), FileTree.read(shop.resolve(machine.folder())));
  }

  private Credentials credentials() throws IOException {
    try (OpenDirectory directory = new SetupDirectory(shop, Duration.ofDays(1)).open()) {
      return directory.credentials();
    }
  }

  private void record(UnaryOperator<Credentials> change) throws IOException {
    try (OpenDirectory directory = new SetupDirectory(shop, Duration.ofDays(1)).open()) {
      directory.save(change.apply(directory.credentials()));
    }
  }

  private NodeClient connect(TestMachine machine, String password) throws IOException {
    ServerUrl url = new ServerUrl("127.0.0.1", machine.port, password);
    return NodeClient.connect(
        machine.role == Role.GATEWAY
            ? url
            : url.withTls(
                ClientTls.of(PemFile.read("CA", shop.resolve("ca.crt").toString()), null, null)));
  }

  private String ask(TestMachine machine, String... words) throws IOException {
    try (NodeClient client = connect(machine, applicationPassword)) {
      return client.text(words);
    }
  }

  /** The error; empty for another reply. */
  private String refuses(TestMachine machine, String... words) {
    try {
      ask(machine, words);
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private void awaitWholeCluster() throws Exception {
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

  private static void assertContains(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(200);
    }
  }
}
