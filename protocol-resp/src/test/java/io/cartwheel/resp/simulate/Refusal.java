package io.cartwheel.resp.simulate;

import java.util.List;
import java.util.Set;

/**
 * Where the product keeps two features apart, with the sentence that says so. It permits every pair
 * in one cluster, so a run with both features also demands the refusal.
 */
enum Refusal {
  CACHE_AT_A_LEVEL(
      Set.of(Feature.LEVELS, Feature.CACHES),
      "using/caches.md",
      "`max-size` is refused at the higher levels, whose keys are never evicted.",
      "ERR",
      List.of("RING", "KEYSPACE", "SET", "default", "MAX-SIZE", "1mb")),

  LEVEL_AWAY_FROM_HOME(
      Set.of(Feature.LEVELS, Feature.SITES),
      "operating/sites.md",
      "Among linked sites, a `transactional` or `linearizable` keyspace takes no writes until it"
          + " has a home, and its guarantee holds only at the home.",
      "READONLY",
      List.of("SET", "away", "1"));

  @SuppressWarnings("ImmutableEnumChecker") // From Set.of.
  final Set<Feature> features;

  /** Relative to the directory of the manual. */
  final String page;

  final String sentence;
  private final String error;

  @SuppressWarnings("ImmutableEnumChecker") // From List.of.
  private final List<String> command;

  Refusal(Set<Feature> features, String page, String sentence, String error, List<String> command) {
    this.features = features;
    this.page = page;
    this.sentence = sentence;
    this.error = error;
    this.command = command;
  }

  void demandAt(Simulation site) {
    Call call = site.query(List.of(new Call(command).orError(error)));
    if (!call.isRefused()) {
      throw new AssertionError("not refused: " + call);
    }
    site.count(name());
  }
}
