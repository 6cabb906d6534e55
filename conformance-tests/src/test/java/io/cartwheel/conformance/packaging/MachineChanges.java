package io.cartwheel.conformance.packaging;

import static io.cartwheel.conformance.packaging.Operator.WITH_PASSWORD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.manual.ManualPage;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The members of the first three hosts give way to those of the other three. */
@NullMarked
final class MachineChanges {
  private final Hosts hosts;
  private final Operator operator;
  private String postponedSteps = "";

  MachineChanges(Hosts hosts, Operator operator) {
    this.hosts = hosts;
    this.operator = operator;
  }

  void replaceThirdHost() throws Exception {
    operator.awaitWholeCluster();
    hosts.on(
        3, "sudo systemctl kill --signal=KILL cartwheel; sudo systemctl disable --now cartwheel");
    ManualPage section = Operator.page("membership").section("Replace a machine");
    operator.installPackage(4, Hosts.PACKAGE);
    operator.installFolders(hosts.on(1, section.codeBlockWith("init --add")));
    awaitWaiting(1);

    String said = hosts.on(1, section.codeBlockWith("ring replace"));

    operator.members.remove(3);
    operator.members.add(4);
    operator.installFolders(said);
    hosts.on(1, WITH_PASSWORD + adviceIn(said));
    operator.awaitContentDoctor();
  }

  void purgeThirdHost() throws Exception {
    hosts.on(3, "sudo apt-get purge -qy cartwheel");

    String left = hosts.on(3, "sudo find /etc /var/lib/cartwheel -maxdepth 4 -path '*cartwheel*'");
    assertFalse(left.contains("/etc/"), left);
    assertTrue(left.contains("/var/lib/cartwheel/FORMAT"), left);
  }

  void grow() throws Exception {
    operator.installPackage(5, Hosts.PACKAGE);
    operator.installPackage(6, Hosts.PACKAGE);
    String steps = hosts.on(1, "cartwheel init --add --members 10.0.0.5,10.0.0.6 --out shop");
    operator.installFolders(steps);
    awaitWaiting(2);

    String said = operator.type(steps, "admin.env", "cartwheel ring ");

    operator.members.addAll(List.of(5, 6));
    hosts.on(1, WITH_PASSWORD + adviceIn(said));
    operator.awaitContentDoctor();
  }

  /** Postpones the printed installs, so the other nodes keep seeds that have left. */
  void retire(int host) throws Exception {
    ManualPage section = Operator.page("membership").section("Retire a machine");
    String address = "10.0.0." + host;

    hosts.on(1, section.codeBlockWith("ring leave").replace("10.0.0.2", address));
    hosts.await(4, "sudo cartwheel ring status >status; ! grep -F " + address + " status");
    postponedSteps =
        hosts.on(1, section.codeBlockWith("init --remove").replace("10.0.0.2", address));

    operator.members.remove(host);
  }

  void installCurrentSeeds() throws Exception {
    operator.installFolders(postponedSteps);
    for (int host : List.of(1, 4, 5, 6)) {
      hosts.on(host, "sudo grep -rq --include='*.conf' '10.0.0.6:16380' /etc/cartwheel");
    }
    operator.awaitContentDoctor();
  }

  /** Its seeds are itself, and members that have left. */
  void loseDiskOfFourthHost() throws Exception {
    operator.awaitWholeCluster();
    String cluster = "INFO ring | grep ^cluster_id:";
    String before = operator.atMember(4, cluster);

    hosts.on(
        4,
        """
        sudo systemctl kill --signal=KILL cartwheel
        sudo systemctl stop cartwheel
        sudo find /var/lib/cartwheel -mindepth 1 -delete\
        """);
    operator.startMember(4);

    operator.awaitWholeCluster();
    assertEquals(before, operator.atMember(4, cluster));
    assertEquals("paid", operator.atMember(4, "GET order:1"));
  }

  void rebootEveryHost() throws Exception {
    for (int host : List.of(4, 5, 6, 3, 2, 1)) {
      operator.awaitWholeCluster();
      hosts.reboot(host);
    }
    operator.awaitContentDoctor();
  }

  private void awaitWaiting(int count) {
    hosts.await(
        1,
        WITH_PASSWORD
            + "[ $(%s RING NODES | grep -c status=waiting) = %d ]"
                .formatted(Operator.memberCli("2"), count));
  }

  /** The command that gives new members the live settings of the others. */
  private static String adviceIn(String output) {
    return output
        .lines()
        .filter(line -> line.startsWith("  cartwheel config set "))
        .findFirst()
        .orElseThrow(() -> new AssertionError(output));
  }
}
