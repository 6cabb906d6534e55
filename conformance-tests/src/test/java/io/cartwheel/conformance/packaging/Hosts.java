package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;

/**
 * Six Debian machines with systemd, at 10.0.0.1 to 10.0.0.6, which reach only each other. Their
 * disks are in memory. {@code /packages} has this build's packages, and {@code /previous} the
 * Debian package of the previous release.
 */
final class Hosts {
  static final String PACKAGE = "/packages/cartwheel_*_all.deb";

  private static final List<Integer> ALL = List.of(1, 2, 3, 4, 5, 6);
  private static final String SCRIPT =
      Path.of("src/test/systemd/hosts.sh").toAbsolutePath().toString();
  private static final Path ROOT = Distribution.CHECKOUT.resolve(".cartwheel/host-root");
  private static final Path PREVIOUS = Distribution.CHECKOUT.resolve(".cartwheel/previous-package");
  private static final String BOOTED = "systemctl is-system-running | grep -Eq 'running|degraded'";

  private record Ended(int code, String output) {}

  private final Job holder;

  /** Aborts the test where this machine cannot boot them. */
  Hosts() throws Exception {
    assumeTrue(
        Job.run("id", "-u").equals("0")
            && Files.exists(ROOT.resolve(".complete"))
            && Files.exists(PREVIOUS.resolve("commit")),
        "needs root, and the system and package that deploy/bin/test --only packaging makes");
    String packages = Distribution.directory().toString();
    holder =
        new Job(List.of("bash", SCRIPT, "boot", ROOT.toString(), packages, PREVIOUS.toString()));
  }

  /** Aborts the test if the kernel or a container around this test refuses the hosts. */
  void awaitBoot() throws Exception {
    for (int host : ALL) {
      Await.quietly(
          "host " + host + " boots",
          Job.TIMEOUT_MILLIS,
          () -> {
            Thread.sleep(500);
            return hasEnded() || (holder.output().contains("powered on") && succeeds(host, BOOTED));
          });
      if (hasEnded()) {
        abort("systemd-nspawn is refused here: " + holder.output().replace('\n', ' '));
      }
    }
  }

  private boolean hasEnded() throws IOException {
    return ProcessHandle.of(holder.pid()).isEmpty() || holder.output().contains("has ended");
  }

  /** Runs a script as the host's sudo user; every command of it must succeed. */
  String on(int host, String script) throws Exception {
    Ended ended = typed(host, script);
    assertEquals(0, ended.code, script + "\n" + ended.output);
    return ended.output;
  }

  /** Runs a script that must fail, and returns its output. */
  String failureOn(int host, String script) throws Exception {
    Ended ended = typed(host, script);
    assertNotEquals(0, ended.code, script + "\n" + ended.output);
    return ended.output;
  }

  /** Writes a file as root. */
  void write(int host, String path, String lines) throws Exception {
    on(host, "sudo tee " + path + " >/dev/null <<'END'\n" + lines + "END");
  }

  /** Repeats a script until it succeeds. */
  void await(int host, String script) {
    Await.until(
        "host " + host + ": " + script,
        Job.TIMEOUT_MILLIS,
        () -> {
          // Each try starts processes, which would starve the nodes that it waits for.
          Thread.sleep(1_000);
          Ended ended = run(host, script);
          if (ended.code != 0) {
            throw new IOException(ended.output);
          }
          return true;
        });
  }

  void reboot(int host) throws Exception {
    // A boot empties /run. The command's own exit code races with the shutdown.
    run(host, "sudo touch /run/former-boot; sudo systemctl reboot");
    await(host, "test ! -e /run/former-boot; " + BOOTED);
  }

  private boolean succeeds(int host, String script) throws Exception {
    return run(host, script).code == 0;
  }

  private Ended typed(int host, String script) throws Exception {
    Ended ended = run(host, script);
    System.out.printf(
        "%tT h%d$ %s%n%s%n", LocalTime.now(ZoneOffset.UTC), host, script.strip(), ended.output);
    return ended;
  }

  /** Loads rules for nftables into the network between the hosts. */
  void filter(String ruleset) throws Exception {
    Job.run(
        "nsenter",
        "--target=" + namespaces(),
        "--net",
        "bash",
        "-c",
        "nft -f - <<<\"$1\"",
        "bash",
        ruleset);
  }

  private long namespaces() {
    return ProcessHandle.of(holder.pid()).orElseThrow().children().findFirst().orElseThrow().pid();
  }

  private Ended run(int host, String script) throws Exception {
    long unshare = namespaces();
    List<String> command =
        List.of(
            "nsenter",
            "--target=" + unshare,
            "--mount",
            "--net",
            "--pid=/proc/" + unshare + "/ns/pid_for_children",
            "bash",
            SCRIPT,
            "run",
            Integer.toString(host),
            script);
    try (Job job = new Job(command)) {
      return new Ended(job.exitCode(), job.output());
    }
  }

  /** Keeps the hosts' journals in a directory, and ends the hosts. */
  void powerOff(Path logs) throws Exception {
    try (holder) {
      try {
        Files.createDirectories(logs);
        for (int host : hasEnded() ? List.<Integer>of() : ALL) {
          String journal = run(host, "sudo journalctl | grep -v ' sudo\\['").output;
          Files.writeString(logs.resolve("h" + host + ".log"), journal);
        }
      } finally {
        holder.endInput();
      }
    }
  }
}
