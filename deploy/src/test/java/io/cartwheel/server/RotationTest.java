package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.setup.Credentials;
import io.cartwheel.server.setup.Rotating;
import io.cartwheel.server.tls.CaBundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rotations on running nodes, with interruptions and with nodes that are down. */
@Tag("slow")
@Timeout(300)
class RotationTest extends RotationFixture {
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
    beginRotationWithout(lost, down);
    assertContains(
        rotate("secret --finish", 1), "gateway " + lost.folder() + " lacks the new secret");
    assertEquals("OK", ask(lost, "SET", "earlier", "1"));

    rotate("secret --finish --force", 0);

    ask(gateways.get(0), "SET", "later", "1");
    assertNotEquals("", refuses(lost, "GET", "later"));
    assertFalse(FileTree.read(lost.etc).toString().contains(credentials().secret().current()));
    // Both have the old secret. Once they have connected, only --force would part them again.
    lost.stop();
    down.start();
    assertContains(rotate("status", 1), "member " + down.folder() + " lacks the new secret");
    rotate("secret --finish", 0);
    lost.start();
    // The gateway has turned out to be in good hands.
    CliRun.of("init --add --gateways 127.0.0.1:" + lost.port, "--out", shop).text();
    install(gateways);
    awaitWholeCluster();
    rotate("status", 0);
  }

  @Test
  void lostGateway_atAMemberThatMissedTheRotation_isDisconnectedByTheAdvisedForce()
      throws Exception {
    TestMachine lost = gateways.get(1);
    TestMachine down = members.get(2);
    beginRotationWithout(lost, down);
    rotate("secret --finish --force", 0);
    down.start();
    // Until it drops the old secret, the member serves both the cluster and the lost gateway.
    ask(down, "CONFIG", "SET", "cluster.secret", credentials().secret().current());
    await(() -> hasGateway(down, lost));

    assertContains(rotate("secret --finish", 1), "to disconnect that node, give --force");
    rotate("secret --finish --force", 0);

    await(() -> !hasGateway(down, lost) && refuses(down, "RING", "OKTOSTOP").isEmpty());
  }

  private void beginRotationWithout(TestMachine lost, TestMachine down) throws Exception {
    CliRun.of("init --remove " + lost.folder(), "--out", shop).text();
    down.stop();
    rotate("secret", 0);
    install(gateways.stream().filter(gateway -> gateway != lost).toList());
  }

  private boolean hasGateway(TestMachine member, TestMachine gateway) throws IOException {
    return ask(member, "INFO", "gateways")
        .lines()
        .anyMatch(line -> line.contains(gateway.folder()) && line.contains("reachable=yes"));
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
    shop = recover(members.get(1));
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
}
