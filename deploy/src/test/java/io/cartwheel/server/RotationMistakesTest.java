package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.setup.Credentials;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.setup.Stage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What else an operator does must neither undo a rotation, nor lock the applications out. */
@Tag("slow")
@Timeout(300)
class RotationMistakesTest extends RotationFixture {
  @Test
  void directoryThatLacksTheNewPassword_doesNotDropIt() throws Exception {
    Path earlier = copyOfDirectory();
    rotate("password", 0);
    install(machines.subList(1, 5));
    applicationPassword = credentials().password().current();
    Path recovered = recover(members.get(0));

    for (Path directory : List.of(earlier, recovered)) {
      assertContains(rotate("password --finish", 1, directory), "that the directory does not know");
      assertEquals("PONG", ask(members.get(0), "PING"));
    }

    assertContains(printed.toString(), "a change of the password may have been under way");
    shop = recovered;
    moveDataOutOfFolders();
    rotate("password", 0);
    install(gateways);
    applicationPassword = credentials().password().current();
    rotate("password --finish --force", 0);
    rotate("status", 0);
  }

  @Test
  void oldPassword_isReportedWhileItWorks_andNoCopyOfTheDirectoryBringsItBack() throws Exception {
    String old = applicationPassword;
    rotate("password", 0);
    install(machines);
    applicationPassword = credentials().password().current();
    Path meanwhile = copyOfDirectory();
    // A run has died after the directory has dropped the old password.
    record(Credentials::withPasswordSettled);

    assertContains(rotate("status", 1), "rotate password " + shop + " --finish");

    rotate("password --finish", 0);
    rotate("status", 0);
    rotate("password", 0, meanwhile);
    assertThrows(ErrorReplyException.class, () -> connect(members.get(0), old));
  }

  @Test
  void nodeThatWaitsThroughTwoRotations_joinsWithoutChangingThePassword() throws Exception {
    rotate("password", 0);
    TestMachine added = new TestMachine(home, Role.MEMBER, OneNode.freePort());
    machines.add(added);
    CliRun.of("init --add --members 127.0.0.1:" + added.port, "--out", shop).text();
    moveDataOutOfFolders();
    install(machines);
    String earlier = applicationPassword;
    applicationPassword = credentials().password().current();
    // The node has a copy of the users once it takes a password that its settings lack.
    await(() -> accepts(added, earlier));

    rotate("password --finish", 0);
    rotatePassword();

    ask(members.get(0), "RING", "JOIN", added.folder());
    ask(members.get(0), "RING", "COMMIT");
    await(() -> refuses(added, "GET", "counter").isEmpty());
    rotate("password --finish", 0);
    rotate("status", 0);
  }

  @Test
  void restore_bringsBackTheRightsOfDefault_butNoRotatedPassword() throws Exception {
    stopCounting();
    String old = rotatePassword();
    Path backups = home.resolve("backups");
    runTool("backup create", backups);
    rotatePassword();
    ask(members.get(0), "ACL", "SETUSER", "default", "-echo");

    String said = runTool("restore --overwrite --also users", backups);

    assertEquals("back", ask(members.get(0), "ECHO", "back"));
    assertThrows(ErrorReplyException.class, () -> connect(members.get(0), old));
    assertContains(said, "the default user keeps its password");
    assertFalse(said.contains("gets the backup's passwords"), said);
  }

  @Test
  void siteThatHasTakenAnothersPassword_isRotatedWithBothDirectories() throws Exception {
    stopCounting();
    Path east = home.resolve("east");
    String hosts =
        Stream.generate(OneNode::freePort)
            .distinct()
            .limit(3)
            .map(port -> "127.0.0.1:" + port)
            .collect(Collectors.joining(","));
    CliRun.of("init --members " + hosts, "--out", east).text();
    // What the link to a site whose password has been rotated does to the user.
    String shared = credentials(east).password().current();
    ask(members.get(0), "ACL", "SETUSER", "default", "resetpass", ">" + shared);

    rotate("password", 0, east, shop);

    applicationPassword = credentials().password().current();
    assertEquals("PONG", ask(members.get(0), "PING"));
    connect(members.get(0), shared).close();
  }

  @Test
  void force_disconnectsAGatewayThatIsTwoSecretsBehind() throws Exception {
    TestMachine lost = gateways.get(1);
    rotate("secret", 0);
    install(gateways.subList(0, 1));
    // A forced finish has died before the first member, and the operator begins anew.
    record(credentials -> credentials.withSecretAt(Stage.SETTLED));
    rotate("secret", 1);

    rotate("secret --force", 0);

    install(gateways.subList(0, 1));
    rotate("secret --finish --force", 0);
    ask(gateways.get(0), "SET", "later", "1");
    assertNotEquals("", refuses(lost, "GET", "later"));
  }

  @Test
  void secretThatWasChangedOnlyAtTheNodes_stopsARotation() throws Exception {
    for (TestMachine machine : machines) {
      ask(machine, "CONFIG", "SET", "cluster.secret", "chosen by an operator, and long enough");
    }
    Map<String, String> before = FileTree.read(shop);

    assertContains(rotate("secret", 1), "has a secret that the directory does not know");

    assertEquals(before, FileTree.read(shop));
  }

  /** Returns the new password. */
  private String rotatePassword() throws Exception {
    rotate("password", 0);
    install(gateways);
    applicationPassword = credentials().password().current();
    rotate("password --finish", 0);
    return applicationPassword;
  }

  private boolean accepts(TestMachine machine, String password) throws IOException {
    try {
      connect(machine, password).close();
      return true;
    } catch (ErrorReplyException refused) {
      return false;
    }
  }

  private String runTool(String words, Path place) throws Exception {
    String url =
        "rediss://default:%s@127.0.0.1:%d".formatted(applicationPassword, members.get(0).port);
    return CliRun.of(words, place, "--url", url, "--cacert", shop.resolve("ca.crt")).text();
  }

  private Path copyOfDirectory() throws IOException {
    return FileTree.write(Files.createTempDirectory(home, "copy"), FileTree.read(shop));
  }
}
