package io.cartwheel.conformance.packaging;

import static io.cartwheel.conformance.packaging.Operator.WITH_PASSWORD;
import static io.cartwheel.conformance.packaging.Operator.passwordFromSettings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The sections of the manual that change the secret, the password and the CA. */
@NullMarked
final class Rotations {
  private static final String PROCESSES =
      "systemctl show --value -p MainPID cartwheel cartwheel-gateway";

  /** The host whose member is down for a part of each rotation. */
  private static final int DOWN = 2;

  private final Hosts hosts;
  private final Operator operator;
  private final CountingClient client;

  Rotations(Hosts hosts, Operator operator, CountingClient client) {
    this.hosts = hosts;
    this.operator = operator;
    this.client = client;
  }

  void changeSecret() throws Exception {
    List<String> commands = commandsOf("Change the secret", 2);
    hosts.on(1, "cp -a shop before");

    beginDespiteFaults(commands);
    typeAndInstall(commands.get(1));

    assertSettled();
    assertSaved("secret");
    String refusal = hosts.failureOn(1, "sudo cartwheel install --replace before/10.0.0.1");
    assertTrue(refusal.contains("is outdated"), refusal);
    hosts.on(1, "rm -r before");
  }

  void changePassword() throws Exception {
    List<String> commands = commandsOf("Change the password", 2);
    hosts.on(1, "cp -a shop before");

    beginDespiteFaults(commands);
    client.moveToNewPassword();
    typeAndInstall(commands.get(1));

    assertSettled();
    assertSaved("password");
    String login = hosts.on(1, ". before/admin.env; redis-cli PING");
    assertTrue(login.contains("WRONGPASS"), login);
    hosts.on(1, WITH_PASSWORD + "grep -qF $REDISCLI_AUTH shop/prometheus.yml; rm -r before");
  }

  void changeAuthority() throws Exception {
    List<String> commands = commandsOf("Change the CA", 3);
    String before = authority();
    String processes = hosts.on(1, PROCESSES);

    beginDespiteFaults(commands);
    typeAndInstall(commands.get(1));
    typeAndInstall(commands.get(2));

    assertSettled();
    assertOnlyNewAuthorityIsTrusted(before);
    assertEquals(processes, hosts.on(1, PROCESSES), "no node was restarted");
  }

  /** The third host has been removed from the directory, but its gateway still runs. */
  void lockOutThirdHost() throws Exception {
    assertEquals("paid", operator.atThirdGateway("GET order:1"));
    String before = authority();

    typeAndInstall(commandsOf("Change the secret").get(0));
    follow(commandsOf("A machine is in other hands", 1));
    hosts.await(2, "sudo cartwheel doctor | grep '10.0.0.3 is locked out'");
    follow(commandsOf("Change the password"));
    follow(commandsOf("Change the CA"));

    hosts.await(1, "cartwheel rotate status shop");
    assertOnlyNewAuthorityIsTrusted(before);
    assertEquals("OK", operator.atFirstGateway("SET order:4 confidential"));
    hosts.await(
        3, passwordFromSettings() + "redis-cli INFO ring | grep ^state: | grep -v state:ok");
    String read = hosts.on(3, passwordFromSettings() + "redis-cli GET order:4 || true");
    assertFalse(read.contains("confidential"), read);
    assertFalse(isAt(3, planned("shop", "secret")), "the third host has the new secret");
  }

  void recoverLostDirectory() throws Exception {
    String before = authority();
    int member = operator.members.last();
    hosts.on(1, "rm -r shop");

    hosts.on(member, commandsOf("The directory is lost", 1).get(0));
    hosts.on(member, "scp -rpq shop 10.0.0.1: && rm -r shop");
    follow(commandsOf("Change the CA", 3));

    assertSettled();
    assertOnlyNewAuthorityIsTrusted(before);
  }

  /**
   * Kills the first command halfway, and repeats it while a member is down. The second command must
   * refuse to lock that member out. When it is back, the first command completes its stage.
   */
  private void beginDespiteFaults(List<String> commands) throws Exception {
    // Before the kill, because after it admin.env can have a password that no node has yet.
    operator.awaitWholeCluster();
    interrupt(commands.get(0));
    client.assertCountsOn();
    hosts.on(DOWN, "sudo systemctl stop cartwheel");

    String steps = hosts.on(1, commands.get(0));
    assertTrue(steps.contains("member 10.0.0." + DOWN + " was not reached"), steps);
    operator.installFolders(steps.replaceAll("(?m)^     .*10\\.0\\.0\\." + DOWN + ".*", ""));
    String refusal = hosts.failureOn(1, commands.get(1));
    assertTrue(refusal.matches("(?s).*--force:.*member 10\\.0\\.0\\." + DOWN + ".*"), refusal);

    operator.startMember(DOWN);
    operator.awaitWholeCluster();
    typeAndInstall(commands.get(0));
    client.assertCountsOn();
  }

  /** The kill comes as soon as the directory has the new value, before all nodes can have it. */
  private void interrupt(String command) throws Exception {
    hosts.on(
        1,
        """
        plan=$(<shop/cluster.conf)
        %s &
        while [ "$(<shop/cluster.conf)" = "$plan" ]; do kill -0 $!; sleep 0.02; done
        kill -KILL $!
        wait $! || status=$?
        [ "$status" = 137 ]\
        """
            .formatted(command));
  }

  private void follow(List<String> commands) throws Exception {
    for (String command : commands) {
      typeAndInstall(command);
      if (command.contains("rotate password") && !command.contains("--finish")) {
        client.moveToNewPassword();
      }
    }
  }

  private void typeAndInstall(String command) throws Exception {
    String steps = hosts.on(1, command);
    if (steps.contains("     scp ")) {
      operator.installFolders(steps);
    }
  }

  private void assertSettled() throws Exception {
    hosts.await(1, "cartwheel rotate status shop");
    operator.awaitContentDoctor();
  }

  /** The directory has lost the value that "before" has, and each host has saved the new one. */
  private void assertSaved(String name) throws Exception {
    String old = planned("before", name);
    String now = planned("shop", name);
    hosts.on(1, "! grep -rlF " + old + " shop");
    for (int host : operator.members) {
      assertTrue(isAt(host, now), "host " + host + " lacks the new " + name);
    }
  }

  private boolean isAt(int host, String value) throws Exception {
    return !hosts
        .on(host, "sudo grep -rlF --include='*.conf' " + value + " /etc/cartwheel || true")
        .isEmpty();
  }

  private String planned(String directory, String name) throws Exception {
    String value =
        hosts.on(
            1, "sed -n 's/^ *%s = \"\\(.*\\)\"/\\1/p' %s/cluster.conf".formatted(name, directory));
    assertTrue(value.matches("\\p{XDigit}+"), value);
    return value;
  }

  private String authority() throws Exception {
    return hosts.on(1, "grep -c BEGIN shop/ca.crt | grep -qx 1; sha256sum <shop/ca.crt");
  }

  private void assertOnlyNewAuthorityIsTrusted(String before) throws Exception {
    String now = authority();
    assertNotEquals(before, now);
    for (int host : operator.members) {
      assertEquals(now, hosts.on(host, "sudo cat /etc/cartwheel/ca.crt | sha256sum"));
    }
  }

  private static List<String> commandsOf(String section) throws IOException {
    return Operator.page("rotation").section(section).codeLines("sh");
  }

  /** The manual promises that the routine takes no more commands than these. */
  private static List<String> commandsOf(String section, int count) throws IOException {
    List<String> commands = commandsOf(section);
    assertEquals(count, commands.size(), section + ": " + commands);
    return commands;
  }
}
