package io.cartwheel.server.doctor;

import io.cartwheel.resp.command.PeerProbe;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Finds the nodes whose seeds have all left the ring. */
@NullMarked
final class SeedCheck {
  private static final String SEEDS = "cluster.seeds";
  private static final String ADVICE =
      "Put the peer addresses of present members into its cluster.seeds, and restart it.";

  private SeedCheck() {}

  /** Members usually share their seeds, and then a finding. */
  static List<Finding> ofMembers(Survey survey) {
    List<String> lasting = lasting(survey);
    Map<String, List<String>> namesBySeeds = new TreeMap<>();
    for (NodeReport node : survey.nodes()) {
      String seeds = node.settings().text(SEEDS);
      // The founder of a cluster needs no seeds.
      if (lasting.contains(node.name()) && !seeds.isEmpty() && lacksSeed(node, lasting)) {
        namesBySeeds.computeIfAbsent(seeds, any -> new ArrayList<>()).add(node.name());
      }
    }
    List<Finding> findings = new ArrayList<>();
    namesBySeeds.forEach(
        (seeds, names) ->
            findings.add(
                Finding.warning(
                    "no member stays at the seeds of %s: %s"
                        .formatted(String.join(", ", names), seeds),
                    "With an empty disk, such a member can only wait until another calls it. "
                        + ADVICE)));
    return findings;
  }

  static List<Finding> ofGateway(NodeReport gateway, Survey survey) {
    if (!lacksSeed(gateway, lasting(survey))) {
      return List.of();
    }
    return List.of(
        Finding.warning(
            "gateway %s would not find the cluster after a restart: no member stays at its seeds %s"
                .formatted(gateway.name(), gateway.settings().text(SEEDS)),
            ADVICE));
  }

  private static List<String> lasting(Survey survey) {
    return survey.members().stream()
        .filter(line -> line.text("status").equals("member"))
        .map(line -> line.text("name"))
        .toList();
  }

  /** False for a member up to release 1.6.0, which does not tell where its seeds lead. */
  private static boolean lacksSeed(NodeReport node, List<String> lasting) {
    return new PeerProbe.GatewayReport(node.name(), node.info().values(), node.settings().values())
        .lacksSeedAmong(lasting);
  }
}
