package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.packaging.Chroot.Context;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The .deb, installed by apt in a Debian system that has no Java. Each test leaves it installed.
 */
@Tag("long")
@Tag("packaging")
class DebianPackageTest {
  private static final String UNIT = "/usr/lib/systemd/system/cartwheel.service";
  private static final String SETTINGS = "/etc/cartwheel/cartwheel.conf";
  private static final String APT =
      "DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends ";
  private static final String INSTALL = APT + "install --reinstall /cartwheel.deb";

  @TempDir static Path directory;

  private static Chroot debian;

  @BeforeAll
  static void install() throws Exception {
    debian = Chroot.fresh(directory);
    Files.copy(Distribution.deb(), debian.file("/cartwheel.deb"));
    debian.shell("apt-get update; " + INSTALL);
  }

  @AfterAll
  static void deleteChroot() throws Exception {
    if (debian != null) {
      debian.delete();
    }
  }

  @Test
  void nativeLibraries_areOnlyThoseOfLinux() throws Exception {
    Distribution.assertOnlyLinuxLibraries(debian.file("/usr/share/cartwheel/lib"));
  }

  @Test
  void files_areBelowUsrAndEtc() throws Exception {
    assertEquals(
        "etc\nusr", debian.shell("dpkg -L cartwheel | cut -d / -f 2 | grep -vxF . | sort -u"));
  }

  @Test
  void lintian_findsNoError() throws Exception {
    System.out.println(
        Job.run("lintian", "--allow-root", "--fail-on", "error", Distribution.deb().toString()));
  }

  @Test
  void local_runsTheSiblingsExample_asAnOrdinaryUser() throws Exception {
    debian.shell("useradd --create-home alice; ! command -v mvn javac");
    Context alice = Context.of("alice", Map.of("HOME", "/home/alice"));
    try (Network network = new Network();
        Job local = new Job(network.enter(debian.command(alice, List.of("cartwheel", "local"))))) {
      local.awaitOutput("Ctrl-C stops all nodes.");
      SiblingsExample.run(network, "-p 7001", "-p 7002", "-p 7003");
    }
  }

  @Test
  void dataOfTheService_outlivesUpgradeRemovalAndPurge() throws Exception {
    assertEquals(
        "cartwheel 640\ncartwheel 700",
        debian.shell("stat -c '%U %a' " + SETTINGS + " /var/lib/cartwheel"));
    serve(
        "redis-cli SET key value; redis-cli CONFIG SET timeout 77; redis-cli CONFIG REWRITE",
        "OK\nOK\nOK");

    debian.shell(INSTALL + "; " + APT + "remove cartwheel");
    assertFalse(Files.exists(debian.file("/usr/share/cartwheel")));
    assertTrue(Files.readString(debian.file(SETTINGS)).contains("timeout = \"77\""));
    debian.shell(APT + "purge cartwheel");
    assertFalse(Files.exists(debian.file("/etc/cartwheel")));

    debian.shell(INSTALL);
    serve("redis-cli GET key", "value");
  }

  @Test
  void unit_isValidAndHardened() throws Exception {
    String root = "--root=" + debian.root();
    // A unit runs systemctl, which every machine with systemd has, and this root does not.
    Path systemctl = Files.copy(Path.of("/usr/bin/systemctl"), debian.file("/usr/bin/systemctl"));
    try {
      assertUnitsAreValid(root);
    } finally {
      Files.delete(systemctl);
    }
    // Exposure from 0 to 100; a unit without any hardening has 96.
    Job.run(
        "systemd-analyze",
        "security",
        "--offline=yes",
        "--threshold=20",
        root,
        "cartwheel.service");
    assertTrue(Integer.parseInt(unit().getProperty("LimitNOFILE")) >= 16_384);
  }

  private static void assertUnitsAreValid(String root) throws Exception {
    assertEquals(
        "",
        Job.run(
            "systemd-analyze",
            "verify",
            root,
            "--man=no",
            "--recursive-errors=no",
            "cartwheel.service",
            "cartwheel-gateway.service",
            "cartwheel-gateway.socket",
            "cartwheel-backup.service",
            "cartwheel-backup-daily.service",
            "cartwheel-backup.timer"));
  }

  @Test
  void unit_restartsANodeWhoseHeapWasFull() throws Exception {
    assertEquals("on-failure", unit().getProperty("Restart"));
    assertEquals("2", unit().getProperty("RestartPreventExitStatus"));
    assertEquals("143", unit().getProperty("SuccessExitStatus"));
  }

  @Test
  void manPageAndCompletion_areInstalled() throws Exception {
    assertTrue(
        debian.shell("zcat /usr/share/man/man1/cartwheel.1.gz").contains("cartwheel doctor"));
    String script =
        """
        . /usr/share/bash-completion/completions/cartwheel
        COMP_LINE='cartwheel local --no' COMP_WORDS=(cartwheel local --no) COMP_CWORD=2
        _complete_cartwheel 2>/dev/null
        echo "${COMPREPLY[@]}"
        """;
    assertEquals("--nodes", Job.run(debian.command(Context.ROOT, List.of("bash", "-c", script))));
  }

  /**
   * Starts the unit's command as systemd would: as its user, and with all but its own directories
   * read-only. Then runs a script, and stops the service.
   */
  private static void serve(String script, String expected) throws Exception {
    Properties unit = unit();
    String cache = "/var/cache/" + unit.getProperty("CacheDirectory");
    String user = unit.getProperty("User");
    debian.shell("install -d -o " + user + " " + cache);
    String setup =
        """
        for path in /var/lib/%s %s %s; do mount --bind "$root$path" "$root$path"; done
        mount -t tmpfs tmpfs "$root/tmp"
        mount -o remount,bind,ro "$root"
        """
            .formatted(
                unit.getProperty("StateDirectory"), cache, unit.getProperty("ReadWritePaths"));
    Context context =
        new Context(
            user, unit.getProperty("WorkingDirectory"), Map.of("CACHE_DIRECTORY", cache), setup);
    List<String> command = List.of(unit.getProperty("ExecStart").split(" ", -1));
    try (Network network = new Network();
        Job service = new Job(network.enter(debian.command(context, command)))) {
      service.awaitOutput("serving");
      assertEquals(expected, network.shell(script));
      assertEquals(unit.getProperty("SuccessExitStatus"), "" + service.terminate());
      assertTrue(service.output().endsWith("stopped"), service.output());
    }
  }

  private static Properties unit() throws IOException {
    Properties unit = new Properties();
    unit.load(new StringReader(Files.readString(debian.file(UNIT))));
    return unit;
  }
}
