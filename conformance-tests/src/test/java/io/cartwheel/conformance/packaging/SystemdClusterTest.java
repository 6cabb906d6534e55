package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.manual.ManualPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A cluster's life on three hosts with systemd, where a sudo user types the commands of the manual
 * and of {@code cartwheel init}. Each host has a member. The first also runs Redis and an
 * application, and later the folder any-gateway. The third begins as release 1.5.0 has set it up,
 * with a gateway. The journals stay in {@code target/systemd}.
 */
@Tag("long")
@Tag("packaging")
@Timeout(1_800)
class SystemdClusterTest {
  private static final String INSTALL = "sudo apt-get install -qy --reinstall ";
  private static final String PACKAGE = "/packages/cartwheel_*_all.deb";
  private static final String WITH_PASSWORD = ". shop/admin.env\n";
  private static final String GATEWAY_UNITS = "cartwheel-gateway.socket cartwheel-gateway.service";

  /** It names only Redis's unit, and writes once more while it stops. */
  private static final String APPLICATION =
      """
      sudo tee /etc/systemd/system/shop.service >/dev/null <<'UNIT'
      [Unit]
      After=redis-server.service
      [Service]
      Type=oneshot
      RemainAfterExit=yes
      EnvironmentFile=-/etc/default/shop
      ExecStart=true
      ExecStop=sh -c 'sleep 2; redis-cli INCR stops'
      TimeoutStopSec=60
      [Install]
      WantedBy=multi-user.target
      UNIT
      sudo systemctl enable --now shop
      """;

  private Hosts hosts;

  @Test
  void cluster_isInstalledUpgradedFilledRebootedRenewedAndRestored() throws Exception {
    hosts = new Hosts();
    try {
      hosts.awaitBoot();
      installPackages();
      installMembers();
      upgradeThirdHost();
      refuseGatewayBesideRedis();
      migrate();
      switchBack();
      undoGatewayThatFailsToStart();
      rebootWithoutRedis();
      hardenFirstHost();
      renew();
      backUpAndRestore();
      purgeThirdHost();
    } finally {
      hosts.powerOff(Path.of("target/systemd"));
    }
  }

  private void installPackages() throws Exception {
    for (int host : Hosts.ALL) {
      String deb = host == 3 ? "/previous/*.deb" : PACKAGE;
      hosts.on(host, "sudo apt-get update -qq; " + INSTALL + deb + " redis-tools >/dev/null");
      // Three machines share this one's processors.
      hosts.on(
          host,
          """
          echo 'CARTWHEEL_JAVA_OPTS="-Xmx512m -XX:TieredStopAtLevel=1"' | sudo tee -a /etc/default/cartwheel
          echo 'CARTWHEEL_JAVA_OPTS=-XX:TieredStopAtLevel=1' | sudo tee /etc/default/cartwheel-gateway
          """);
    }
    hosts.on(1, INSTALL + "redis-server >/dev/null; redis-cli SET order:1 paid\n" + APPLICATION);
  }

  private void installMembers() throws Exception {
    String steps = hosts.on(1, "cartwheel init --members 10.0.0.1,10.0.0.2,10.0.0.3 --out shop");
    hosts.on(1, "cartwheel init --add --gateways 10.0.0.3 --out shop >/dev/null");
    type(steps, "scp ");
    // The first member has nobody to wait for.
    type(steps, "--delete-folder 10.0.0.1");
    type(steps, "--delete-folder 10.0.0.2");
    assertEquals("enabled", hosts.on(2, "test ! -e 10.0.0.2; systemctl is-enabled cartwheel"));

    hosts.on(
        3,
        """
        cd 10.0.0.3
        sudo install -o cartwheel -g cartwheel -m 600 cartwheel.conf gateway.conf node.pem ca.crt /etc/cartwheel
        sudo systemctl enable --now cartwheel
        """);
    awaitWholeCluster();
    hosts.on(3, "sudo systemctl enable --now " + GATEWAY_UNITS);
    assertEquals("OK", atThirdGateway("SET before-upgrade kept"));
  }

  private void upgradeThirdHost() throws Exception {
    hosts.on(
        3,
        "echo '# edited' | sudo tee -a /etc/cartwheel/cartwheel.conf /etc/default/cartwheel-backup");
    String settings = "sudo sh -c 'sha256sum /etc/cartwheel/* /etc/default/cartwheel*'";
    String before = hosts.on(3, settings);

    // Without a terminal, a question of dpkg would fail the command.
    hosts.on(
        3,
        "cp "
            + PACKAGE
            + " .\n"
            + manual("upgrading", "apt-get install")
                .replace("apt-get install", "apt-get install --reinstall"));
    assertEquals(before, hosts.on(3, settings));
    hosts.on(3, manual("upgrading", "systemctl restart cartwheel"));
    hosts.on(3, manual("gateways", "systemctl restart cartwheel-gateway"));

    assertEquals("kept", atThirdGateway("GETDEL before-upgrade"));
    String options =
        "tr '\\0' ' ' </proc/$(systemctl show --value -p MainPID cartwheel-gateway)/cmdline";
    assertTrue(hosts.on(3, options).contains("-XX:SharedArchiveFile="));
    awaitWholeCluster();
    hosts.await(3, "sudo cartwheel ring upgrade finalize");
  }

  private void refuseGatewayBesideRedis() throws Exception {
    String files = "sudo sh -c 'sha256sum /etc/cartwheel/*'";
    String before = hosts.on(1, files);

    String refusal = hosts.failureOn(1, "sudo cartwheel install any-gateway");

    assertTrue(refusal.contains("port 6379") && refusal.contains("migration.md"), refusal);
    assertEquals(before, hosts.on(1, files));
    hosts.reboot(1);
    assertEquals("paid\n1", hosts.on(1, "redis-cli MGET order:1 stops"));
    awaitWholeCluster();
  }

  private void migrate() throws Exception {
    hosts.on(1, manual("migration", "ssh -fNM"));
    hosts.on(1, manual("migration", "redis://127.0.0.1:6390"));
    hosts.await(1, "sudo cartwheel import status | grep -q following");
    hosts.on(1, "sudo systemctl stop shop");
    hosts.on(1, WITH_PASSWORD + manual("migration", "cartwheel import stop --wait"));
    hosts.on(1, "sudo cartwheel import verify\n" + manual("migration", "-O exit"));

    hosts.on(1, manual("migration", "CONFIG SET port 6378"));

    hosts.on(
        1,
        WITH_PASSWORD
            + "echo REDISCLI_AUTH=$REDISCLI_AUTH | sudo tee /etc/default/shop >/dev/null");
    for (String address : List.of("127.0.0.1", "::1")) {
      hosts.await(1, WITH_PASSWORD + "[ \"$(redis-cli -h " + address + " GET order:1)\" = paid ]");
    }
    assertEquals("2", atFirstGateway("GET stops"));
  }

  private void switchBack() throws Exception {
    assertEquals("OK", atFirstGateway("SET order:2 shipped"));
    hosts.on(1, manual("migration", "cartwheel export").replace(" --follow", ""));

    hosts.on(1, manual("migration", "CONFIG SET port 6379"));

    assertEquals("shipped", hosts.on(1, "redis-cli GET order:2"));
  }

  private void undoGatewayThatFailsToStart() throws Exception {
    String dropIn = "/etc/systemd/system/cartwheel-gateway.service.d/fail.conf";
    hosts.on(
        1,
        "printf '[Service]\\nExecStart=\\nExecStart=sh -c \"sleep 1; echo broken; exit 1\"\\n' >fail.conf; sudo install -D -m 644 fail.conf "
            + dropIn);

    String failure = hosts.failureOn(1, manual("migration", "CONFIG SET port 6378"));

    assertTrue(failure.contains("is not installed") && failure.contains("broken"), failure);
    assertEquals("disabled\ndisabled", hosts.failureOn(1, "systemctl is-enabled " + GATEWAY_UNITS));
    hosts.failureOn(1, "systemctl is-active " + GATEWAY_UNITS);
    hosts.on(
        1, "sudo rm " + dropIn + "; sudo cartwheel install any-gateway; sudo systemctl start shop");
  }

  private void rebootWithoutRedis() throws Exception {
    hosts.on(1, manual("migration", "disable --now redis-server"));

    hosts.reboot(1);

    awaitWholeCluster();
    assertEquals("3", atFirstGateway("GET stops"), "the application's last write");
  }

  private void hardenFirstHost() throws Exception {
    hosts.on(1, "sudo mount -o remount,noexec /tmp; sudo sysctl net.ipv6.conf.all.disable_ipv6=1");
    hosts.on(1, "sudo systemctl stop " + GATEWAY_UNITS + "; sudo systemctl start " + GATEWAY_UNITS);
    assertEquals("paid", atFirstGateway("GET order:1"));
  }

  private void renew() throws Exception {
    String processes = "systemctl show --value -p MainPID cartwheel cartwheel-gateway";
    List<String> before = List.of(hosts.on(1, processes), hosts.on(3, processes));
    String steps = hosts.on(1, "cartwheel init --renew --days 800 --out shop");

    type(steps, "scp ");
    type(steps, "cartwheel install");

    String isRenewed =
        """
        expiry=$(redis-cli %s INFO ring | tr -d '\\r' | sed -n 's/^tls_certificate_expiry://p')
        [ $((expiry / 1000)) -gt $(date -d '799 days' +%%s) ]""";
    for (int host : Hosts.ALL) {
      String member = "--tls --cacert shop/ca.crt -p 6380 -h 10.0.0." + host;
      hosts.await(1, WITH_PASSWORD + isRenewed.formatted(member));
    }
    hosts.await(1, WITH_PASSWORD + isRenewed.formatted(""));
    hosts.await(3, passwordFromSettings() + isRenewed.formatted(""));
    assertEquals(before, List.of(hosts.on(1, processes), hosts.on(3, processes)));
    hosts.on(3, "sudo grep -q '# edited' /etc/cartwheel/cartwheel.conf");
    String report = type(steps, "cartwheel doctor");
    assertTrue(report.contains("3 of 3 nodes answered"), report);

    hosts.on(1, "echo 'cartwheel.timeoutt = 1' | sudo tee -a /etc/cartwheel/gateway.conf");
    hosts.await(1, WITH_PASSWORD + "redis-cli INFO ring | grep -q settings_unusable:1");
    assertTrue(hosts.failureOn(2, "sudo cartwheel doctor").contains("would not start it again"));
    hosts.on(1, "sudo sed -i /timeoutt/d /etc/cartwheel/gateway.conf");
  }

  private void backUpAndRestore() throws Exception {
    hosts.on(
        2,
        "sudo sed -i 's,^BACKUP_PLACE=.*,BACKUP_PLACE=/var/backups/cartwheel,' /etc/default/cartwheel-backup");
    // The directory does not exist yet, so this backup is root's.
    hosts.on(2, "sudo cartwheel backup create /var/backups/cartwheel");
    hosts.on(2, manual("backup", "systemctl start cartwheel-backup"));
    assertEquals("OK", atFirstGateway("SET order:3 new"));
    hosts.on(2, "sudo cartwheel backup create /var/backups/cartwheel");
    hosts.on(2, "sudo systemctl start cartwheel-backup");
    assertEquals("1", atFirstGateway("DEL order:1"));

    hosts.on(2, "sudo cartwheel restore /var/backups/cartwheel --merge");

    assertEquals("paid", atThirdGateway("GET order:1"));
  }

  private void purgeThirdHost() throws Exception {
    hosts.on(3, "sudo apt-get purge -qy cartwheel");

    String left = hosts.on(3, "sudo find /etc /var/lib/cartwheel -maxdepth 4 -path '*cartwheel*'");
    assertFalse(left.contains("/etc/"), left);
    assertTrue(left.contains("/var/lib/cartwheel/FORMAT"), left);
  }

  private void awaitWholeCluster() {
    hosts.await(
        1,
        WITH_PASSWORD
            + """
            for n in 3 2 1; do
              redis-cli --tls --cacert shop/ca.crt -p 6380 -h 10.0.0.$n INFO ring | grep ^state:ok
              redis-cli --tls --cacert shop/ca.crt -p 6380 -h 10.0.0.$n RING OKTOSTOP | grep -x OK
            done""");
  }

  private String atFirstGateway(String words) throws Exception {
    return atGateway(1, WITH_PASSWORD, words);
  }

  private String atThirdGateway(String words) throws Exception {
    return atGateway(3, passwordFromSettings(), words);
  }

  private String atGateway(int host, String login, String words) throws Exception {
    hosts.await(host, login + "redis-cli INFO ring | grep -q ^state:ok");
    return hosts.on(host, login + "redis-cli " + words);
  }

  private static String passwordFromSettings() {
    return """
        export REDISCLI_AUTH=$(sudo sed -n 's/^ *requirepass = "\\(.*\\)"/\\1/p' /etc/cartwheel/gateway.conf)
        """;
  }

  /** Types, on the first host, the commands of init's steps that contain a text. */
  private String type(String steps, String part) throws Exception {
    List<String> commands =
        steps.lines().filter(line -> line.startsWith("     ") && line.contains(part)).toList();
    assertFalse(commands.isEmpty(), steps);
    return hosts.on(1, String.join("\n", commands).replace("EACH-APPLICATION-HOST", "10.0.0.1"));
  }

  private static String manual(String page, String part) throws IOException {
    return ManualPage.read("docs/operating/" + page + ".md").codeBlockWith(part);
  }
}
