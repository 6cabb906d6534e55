package io.cartwheel.conformance.packaging;

import static io.cartwheel.conformance.packaging.Operator.WITH_PASSWORD;
import static io.cartwheel.conformance.packaging.Operator.manual;
import static io.cartwheel.conformance.packaging.Operator.passwordFromSettings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * From the first install to the renewal of the certificates, with a member on each of the first
 * three hosts. The first also runs Redis and an application, and later the folder any-gateway. The
 * third has a gateway too, and begins with the previous release and files that were copied by hand.
 */
@NullMarked
final class FirstYear {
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

  private final Hosts hosts;
  private final Operator operator;

  FirstYear(Hosts hosts, Operator operator) {
    this.hosts = hosts;
    this.operator = operator;
  }

  void installPackages() throws Exception {
    for (int host : operator.members) {
      operator.installPackage(host, host == 3 ? "/previous/*.deb" : Hosts.PACKAGE);
    }
    hosts.on(
        1,
        "sudo apt-get install -qy redis-server >/dev/null; redis-cli SET order:1 paid\n"
            + APPLICATION);
  }

  void installMembers() throws Exception {
    String steps = hosts.on(1, "cartwheel init --members 10.0.0.1,10.0.0.2,10.0.0.3 --out shop");
    hosts.on(1, "cartwheel init --add --gateways 10.0.0.3 --out shop >/dev/null");
    operator.type(steps, "scp ");
    // The first member has nobody to wait for.
    operator.type(steps, "--delete-folder 10.0.0.1");
    operator.type(steps, "--delete-folder 10.0.0.2");
    assertEquals("enabled", hosts.on(2, "test ! -e 10.0.0.2; systemctl is-enabled cartwheel"));

    hosts.on(
        3,
        """
        cd 10.0.0.3
        sudo install -o cartwheel -g cartwheel -m 600 cartwheel.conf gateway.conf node.pem ca.crt /etc/cartwheel
        sudo systemctl enable --now cartwheel
        """);
    operator.awaitWholeCluster();
    hosts.on(3, "sudo systemctl enable --now cartwheel-backup.timer " + GATEWAY_UNITS);
    assertEquals("OK", operator.atThirdGateway("SET before-upgrade kept"));
  }

  void changeSettingsBesidePreviousRelease() throws Exception {
    hosts.on(2, "sudo cartwheel config set hash-max-listpack-entries 100");
    assertEquals(
        "hash-max-listpack-entries\n100",
        operator.atThirdGateway("CONFIG GET hash-max-listpack-entries"));
    hosts.on(3, "sudo grep -q hash-max-listpack-entries /etc/cartwheel/cartwheel.conf");
  }

  void upgradeThirdHost() throws Exception {
    hosts.on(
        3,
        "echo '# edited' | sudo tee -a /etc/cartwheel/cartwheel.conf /etc/default/cartwheel-backup");
    String settings = "sudo sh -c 'sha256sum /etc/cartwheel/* /etc/default/cartwheel*'";
    String before = hosts.on(3, settings);

    // Without a terminal, a question of dpkg would fail the command.
    hosts.on(
        3,
        "cp "
            + Hosts.PACKAGE
            + " .\n"
            + manual("upgrading", "apt-get install")
                .replace("apt-get install", "apt-get install --reinstall"));
    assertEquals(before, hosts.on(3, settings));
    hosts.on(3, manual("upgrading", "systemctl restart cartwheel"));
    hosts.on(3, manual("gateways", "systemctl restart cartwheel-gateway"));

    assertEquals("kept", operator.atThirdGateway("GETDEL before-upgrade"));
    String options =
        "tr '\\0' ' ' </proc/$(systemctl show --value -p MainPID cartwheel-gateway)/cmdline";
    assertTrue(hosts.on(3, options).contains("-XX:SharedArchiveFile="));
    operator.awaitWholeCluster();
    hosts.await(3, "sudo cartwheel ring upgrade finalize");
  }

  void rebootUpgradedHost() throws Exception {
    operator.awaitWholeCluster();

    hosts.reboot(3);

    String units = "cartwheel cartwheel-backup.timer " + GATEWAY_UNITS;
    hosts.await(
        3,
        "for unit in "
            + units
            + "; do systemctl is-enabled $unit; systemctl is-active $unit; done");
    operator.awaitWholeCluster();
  }

  /** With host names, nothing but the name tells whose folder it is. */
  void refuseFolderOfAnotherHost() throws Exception {
    hosts.on(1, "cartwheel init --members h1,h22,h23 --out named >/dev/null");

    String refusal = hosts.failureOn(1, "sudo cartwheel install named/h22");

    assertTrue(refusal.contains("--alias"), refusal);
  }

  void refuseGatewayBesideRedis() throws Exception {
    String files = "sudo sh -c 'sha256sum /etc/cartwheel/*'";
    String before = hosts.on(1, files);

    String refusal = hosts.failureOn(1, "sudo cartwheel install any-gateway");

    assertTrue(refusal.contains("port 6379") && refusal.contains("migration.md"), refusal);
    assertEquals(before, hosts.on(1, files));
    hosts.reboot(1);
    assertEquals("paid\n1", hosts.on(1, "redis-cli MGET order:1 stops"));
    operator.awaitWholeCluster();
  }

  void migrate() throws Exception {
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
    assertEquals("2", operator.atFirstGateway("GET stops"));
  }

  void switchBack() throws Exception {
    assertEquals("OK", operator.atFirstGateway("SET order:2 shipped"));
    hosts.on(1, manual("migration", "cartwheel export").replace(" --follow", ""));

    hosts.on(1, manual("migration", "CONFIG SET port 6379"));

    assertEquals("shipped", hosts.on(1, "redis-cli GET order:2"));
  }

  void undoGatewayThatFailsToStart() throws Exception {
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

  void rebootWithoutRedis() throws Exception {
    hosts.on(1, manual("migration", "disable --now redis-server"));

    hosts.reboot(1);

    operator.awaitWholeCluster();
    assertEquals("3", operator.atFirstGateway("GET stops"), "the application's last write");
  }

  void hardenFirstHost() throws Exception {
    hosts.on(1, "sudo mount -o remount,noexec /tmp; sudo sysctl net.ipv6.conf.all.disable_ipv6=1");
    hosts.on(1, "sudo systemctl stop " + GATEWAY_UNITS + "; sudo systemctl start " + GATEWAY_UNITS);
    assertEquals("paid", operator.atFirstGateway("GET order:1"));
  }

  void renew() throws Exception {
    String processes = "systemctl show --value -p MainPID cartwheel cartwheel-gateway";
    List<String> before = List.of(hosts.on(1, processes), hosts.on(3, processes));
    String steps = hosts.on(1, "cartwheel init --renew --days 800 --out shop");

    operator.type(steps, "scp ");
    operator.type(steps, "cartwheel install");

    String isRenewed =
        """
        expiry=$(redis-cli %s INFO ring | tr -d '\\r' | sed -n 's/^tls_certificate_expiry://p')
        [ $((expiry / 1000)) -gt $(date -d '799 days' +%%s) ]\
        """;
    for (int host : operator.members) {
      String member = "--tls --cacert shop/ca.crt -p 6380 -h 10.0.0." + host;
      hosts.await(1, WITH_PASSWORD + isRenewed.formatted(member));
    }
    hosts.await(1, WITH_PASSWORD + isRenewed.formatted(""));
    hosts.await(3, passwordFromSettings() + isRenewed.formatted(""));
    assertEquals(before, List.of(hosts.on(1, processes), hosts.on(3, processes)));
    hosts.on(3, "sudo grep -q '# edited' /etc/cartwheel/cartwheel.conf");
    String report = operator.type(steps, "cartwheel doctor");
    assertTrue(report.contains("3 of 3 nodes answered"), report);

    hosts.on(1, "echo 'cartwheel.timeoutt = 1' | sudo tee -a /etc/cartwheel/gateway.conf");
    hosts.await(1, WITH_PASSWORD + "redis-cli INFO ring | grep -q settings_unusable:1");
    assertTrue(hosts.failureOn(2, "sudo cartwheel doctor").contains("would not start it again"));
    hosts.on(1, "sudo sed -i /timeoutt/d /etc/cartwheel/gateway.conf");
  }
}
