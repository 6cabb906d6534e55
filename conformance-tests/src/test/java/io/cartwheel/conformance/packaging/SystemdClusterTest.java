package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/**
 * Two years of a cluster on hosts with systemd, where a sudo user types the commands of the manual,
 * and those that the tools print. The hosts reach each other only through the advised {@link
 * Firewall}. The journals stay in {@code target/systemd}.
 */
@NullMarked
@Tag("long")
@Tag("packaging")
@Timeout(3_600)
class SystemdClusterTest {
  @Test
  void cluster_isInstalled_andServesThroughEveryRoutine() throws Throwable {
    Hosts hosts = new Hosts();
    try {
      hosts.awaitBoot();
      Operator operator = new Operator(hosts);
      firstYear(hosts, operator);
      secondYear(hosts, operator);
    } finally {
      hosts.powerOff(Path.of("target/systemd"));
    }
  }

  private static void firstYear(Hosts hosts, Operator operator) throws Exception {
    FirstYear year = new FirstYear(hosts, operator);
    year.installPackages();
    year.refuseFolderOfAnotherHost();
    year.installMembers();
    year.changeSettingsBesidePreviousRelease();
    year.upgradeThirdHost();
    year.rebootUpgradedHost();
    year.refuseGatewayBesideRedis();
    year.migrate();
    year.switchBack();
    year.undoGatewayThatFailsToStart();
    year.rebootWithoutRedis();
    year.hardenFirstHost();
    year.renew();
    Backups backups = new Backups(hosts, operator);
    backups.failFirst();
    backups.makeFiveInARow();
    backups.restoreOneKey_thenAllOthers();
  }

  private static void secondYear(Hosts hosts, Operator operator) throws Throwable {
    CountingClient client = new CountingClient(hosts);
    client.start();
    LiveSettingChange setting = new LiveSettingChange(hosts, operator);
    Rotations rotations = new Rotations(hosts, operator, client);
    MachineChanges machines = new MachineChanges(hosts, operator);
    List<Executable> routines =
        List.of(
            setting::changeWithAMemberDown_thenAgain,
            rotations::changeSecret,
            rotations::changePassword,
            new Backups(hosts, operator)::assertScheduledBackupWorks,
            rotations::changeAuthority,
            machines::replaceThirdHost,
            rotations::lockOutThirdHost,
            machines::purgeThirdHost,
            machines::grow,
            () -> machines.retire(2),
            () -> machines.retire(1),
            machines::loseDiskOfFourthHost,
            machines::installCurrentSeeds,
            rotations::recoverLostDirectory,
            machines::rebootEveryHost);
    for (Executable routine : routines) {
      routine.execute();
      client.assertCountsOn();
      setting.assertHoldsEverywhere();
    }
    assertEquals(client.stop(), operator.atFirstGateway("GET counted"));
  }
}
