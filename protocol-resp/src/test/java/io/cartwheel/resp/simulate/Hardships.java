package io.cartwheel.resp.simulate;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The features of a {@link Combination} that make a cluster distant or impaired, and the phases
 * that they add to its run.
 */
@NullMarked
record Hardships(Combination combination, Simulation first) {
  /** A few of the workloads' writes fill that. */
  private static final long HINT_BYTES = 2 << 10;

  private static final Map<Feature, String> EVIDENCE =
      Map.of(
          Feature.DISTANCE,
          HotKeyPhase.PROMPT,
          Feature.FULL_HINTS,
          ImpairedPhase.WITH_FULL_HINTS,
          Feature.LARGE_KEYS,
          LargeKeyClient.ACCEPTED,
          Feature.POWER_LOSS,
          PowerLossPhase.DIFFERENT_PREFIXES);

  /** Before its first start. */
  void prepare(SimulatedNode member) {
    if (combination.has(Feature.FULL_HINTS)) {
      member.limitHints(HINT_BYTES);
    }
  }

  /** Once all nodes run, and before the faults begin. */
  void begin() {
    Distances distances =
        combination.has(Feature.DISTANCE)
            ? Distances.draw(first.sites, first.random)
            : Distances.NONE;
    for (Simulation site : first.sites) {
      site.distances = distances;
      site.oracles.add(new RefusalOracle(site));
    }
  }

  /**
   * Once the workloads have judged. The cluster is healthy again afterwards.
   *
   * @return the features that have really happened
   */
  List<Feature> runPhases() {
    if (Collections.disjoint(combination.features(), EVIDENCE.keySet())) {
      return List.of();
    }
    first.sites.forEach(Simulation::expectLastingFault);
    first.sites.forEach(site -> site.clients.setAway(true));
    if (!combination.sizes().tiny().isEmpty()) {
      // With a round trip for every few bytes, a large key would take minutes.
      Restarts.withTransactionBytes(first, Restarts.AMPLE_BYTES);
    }
    if (combination.has(Feature.DISTANCE)) {
      HotKeyPhase.run(first);
    }
    if (combination.has(Feature.POWER_LOSS)) {
      PowerLossPhase.run(first);
    }
    boolean hasLargeKeys = combination.has(Feature.LARGE_KEYS);
    boolean fillsHints = combination.has(Feature.FULL_HINTS);
    if (hasLargeKeys || fillsHints) {
      ImpairedPhase.run(first, hasLargeKeys, fillsHints);
    }
    if (hasLargeKeys || fillsHints || combination.has(Feature.POWER_LOSS)) {
      // These phases leave too little memory to copy the workloads' keys.
      Restarts.withTransactionBytes(first, Restarts.AMPLE_BYTES);
    }
    first.sites.forEach(site -> site.clients.setAway(false));
    Set<String> events = first.report().counts().keySet();
    return EVIDENCE.keySet().stream().filter(it -> events.contains(EVIDENCE.get(it))).toList();
  }
}
