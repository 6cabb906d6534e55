package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The advised firewall by itself. {@link SystemdClusterTest} runs a cluster behind it. */
@Tag("slow")
class FirewallTest {
  /** Four hosts without servers: an admitted connection is refused at once, and another hangs. */
  private static final String PROBES =
      """
      mount -t tmpfs tmpfs /run
      ip link add hub up type bridge
      for n in 1 2 3 4; do
        ip netns add h$n
        ip link add v$n up master hub type veth peer name host0 netns h$n
        ip -n h$n address add 10.0.0.$n/24 dev host0
        ip -n h$n link set host0 up
      done
      nft -f - <<<"$1"
      for probe in 2:6380 3:6380 4:6380 3:16380 4:16380 2:8380; do
        answer=$(LC_ALL=C ip netns exec h${probe%:*} timeout 3 bash -c ": </dev/tcp/10.0.0.1/${probe#*:}" 2>&1) || true
        [[ $answer != *refused* ]] || echo $probe
      done
      """;

  @TempDir Path directory;

  private Firewall printed() throws Exception {
    return Firewall.in(
        Job.run(
            LocalCluster.CHECKOUT.resolve("deploy/bin/cartwheel").toString(),
            "init",
            "--members=10.0.0.1,10.0.0.2,10.0.0.5",
            "--gateways=10.0.0.3",
            "--out=" + directory.resolve("shop")));
  }

  @Test
  void init_printsTheManualsRules() throws Exception {
    Firewall firewall = printed();

    assertEquals(4, firewall.rules().size());
    firewall.assertIsTheManuals();
  }

  @Test
  void theToolsOfEveryMachine_reachTheMembers_butOperatorsNoPeerPort() throws Exception {
    assumeTrue(
        Job.run("id", "-u").equals("0") && Files.isExecutable(Path.of("/usr/sbin/nft")),
        "needs root and nftables");
    String ruleset =
        printed()
            .ruleset(
                Map.of(
                    "members", List.of("10.0.0.1", "10.0.0.2"),
                    "gateways", List.of("10.0.0.3"),
                    "operators", List.of("10.0.0.4"),
                    "Prometheus", List.of()));

    assertEquals(
        List.of("2:6380", "3:6380", "4:6380", "3:16380"),
        Job.run("unshare", "--net", "--mount", "bash", "-ec", PROBES, "bash", ruleset)
            .lines()
            .toList());
  }
}
