package io.cartwheel.conformance.packaging;

import static io.cartwheel.conformance.packaging.Operator.manual;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.jspecify.annotations.NullMarked;

/** The package's backup units on the second host, and restores from what they have made. */
@NullMarked
final class Backups {
  private static final String PLACE = "/var/backups/cartwheel";
  private static final String START = "sudo timeout 120 systemctl start cartwheel-backup";

  private final Hosts hosts;
  private final Operator operator;

  Backups(Hosts hosts, Operator operator) {
    this.hosts = hosts;
    this.operator = operator;
  }

  /** No place is set yet, so each attempt fails. */
  void failFirst() throws Exception {
    hosts.failureOn(2, START);
    String daily = hosts.on(2, "systemctl show --value -p Unit cartwheel-backup.timer");
    hosts.on(2, "sudo systemctl start --no-block " + daily);
    hosts.await(2, "systemctl show -p SubState " + daily + " | grep -x SubState=auto-restart");
  }

  /** The scheduled backup still waits for its retry, which must hold up no manual one. */
  void makeFiveInARow() throws Exception {
    hosts.on(
        2,
        "sudo sed -i 's,^BACKUP_PLACE=.*,BACKUP_PLACE="
            + PLACE
            + ",' /etc/default/cartwheel-backup");
    // The directory does not exist yet, so this backup is root's.
    hosts.on(2, "sudo cartwheel backup create " + PLACE);
    hosts.on(2, manual("backup", "systemctl start cartwheel-backup"));
    assertEquals("OK", operator.atFirstGateway("MSET order:3 new order:10 open"));
    hosts.on(2, "sudo cartwheel backup create " + PLACE);
    hosts.on(2, "for trial in 2 3 4 5; do " + START + "; done");
    assertEquals("7", hosts.on(2, "sudo ls " + PLACE + "/backups | wc -l"));
  }

  void restoreOneKey_thenAllOthers() throws Exception {
    assertEquals("2", operator.atFirstGateway("DEL order:1 order:10"));

    hosts.on(2, "sudo cartwheel restore " + PLACE + " --key-name order:1");
    assertEquals("paid", operator.atThirdGateway("MGET order:1 order:10"));

    hosts.on(2, "sudo cartwheel restore " + PLACE + " --merge");
    assertEquals("paid\nopen", operator.atThirdGateway("MGET order:1 order:10"));
  }

  /** Runs what the timer starts. */
  void assertScheduledBackupWorks() throws Exception {
    hosts.on(2, "sudo timeout 120 systemctl restart cartwheel-backup-daily");
  }
}
