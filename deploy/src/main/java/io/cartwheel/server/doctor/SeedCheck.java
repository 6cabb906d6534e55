package io.cartwheel.server.doctor;

import io.cartwheel.resp.command.PeerProbe;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Finds the nodes that have no seeds, or whose seeds have all left the ring. */
@NullMarked
final class SeedCheck {
  private static final String SEEDS = "cluster.seeds";
  private static final String ADVICE =
      "Run cartwheel init --remove HOST --out DIR for the former members, and install the new folders."
          + " Without such a directory, put the peer addresses of present members into cluster.seeds."
          + " A node reads its seeds when it starts.";

  private SeedCheck() {}

  /** Members usually share their seeds, and then a finding. */
  static List<Finding> ofMembers(Survey survey) {
    List<String> lasting = lasting(survey);
    Map<String, List<String>> namesBySeeds = new TreeMap<>();
    List<Finding> findings = new ArrayList<>();
    for (NodeReport node : survey.nodes()) {
      String seeds = seedsAtNextStart(node);
      if (!lasting.contains(node.name())) {
        continue;
      }
      if (seeds.isEmpty() || seeds.equals(node.settings().text("peer.announce"))) {
        if (lasting.size() > 1) {
          findings.add(
              Finding.warning(
                  node.name()
                      + " has no other member among its seeds, so with an empty disk it would serve as a new, empty cluster until another calls it",
                  "Put the peer addresses of all members into its cluster.seeds. A node reads its seeds when it starts."));
        }
      } else if (lacksSeed(node, survey)) {
        namesBySeeds.computeIfAbsent(seeds, any -> new ArrayList<>()).add(node.name());
      }
    }
    namesBySeeds.forEach((seeds, names) ->
        findings.add(
            Finding.warning(
                "no member stays at the seeds of %s: %s".formatted(String.join(", ", names), seeds),
                "With an empty disk, such a member can only wait until another calls it. "
                    + ADVICE)));
    return findings;
  }

  static List<Finding> ofGateway(NodeReport gateway, Survey survey) {
    if (!lacksSeed(gateway, survey)) {
      return List.of();
    }
    return List.of(
        Finding.warning(
            "gateway %s would not find the cluster after a restart: no member stays at its seeds %s"
                .formatted(gateway.name(), seedsAtNextStart(gateway)),
            ADVICE));
  }

  private static List<String> lasting(Survey survey) {
    return survey.members().stream()
        .filter(line -> line.text("status").equals("member"))
        .map(line -> line.text("name"))
        .toList();
  }

  private static String seedsAtNextStart(NodeReport node) {
    return node.info().values().getOrDefault("saved_seeds", node.settings().text(SEEDS));
  }

  private static boolean lacksSeed(NodeReport node, Survey survey) {
    List<String> lasting = lasting(survey);
    List<String> saved = List.of(seedsAtNextStart(node).split("[\\s,]+", -1));
    // The node has not dialled seeds that were installed since its start, so their text must do.
    boolean hasSavedSeed =
        survey.members().stream()
            .filter(line -> lasting.contains(line.text("name")))
            .map(line -> line.text("peer"))
            .anyMatch(address -> !address.isEmpty() && saved.contains(address));
    return !hasSavedSeed
        && new PeerProbe.GatewayReport(node.name(), node.info().values(), node.settings().values())
            .lacksSeedAmong(lasting);
  }
}
