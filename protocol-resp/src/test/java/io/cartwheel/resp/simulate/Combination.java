package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * What a seed has chosen for a {@link CombinedRun}.
 *
 * @param level of all keys outside the keyspaces of {@link SessionWorkload}
 * @param sites one or two clusters
 * @param sizes the thresholds that are tiny
 */
record Combination(
    long seed, Set<Feature> features, Consistency level, List<Setup> sites, Sizes sizes) {
  private static final Map<Feature, Fault> FAULTS =
      Map.of(
          Feature.MOVES,
          Fault.LEAVE,
          Feature.KEYSPACE_CHANGES,
          Fault.KEYSPACES,
          Feature.RESTARTS,
          Fault.KILL,
          Feature.DAMAGED_DISKS,
          Fault.DAMAGE,
          Feature.STALLS,
          Fault.BRIEF_STALLS);

  /** Each adds much to the cost of a run. */
  private static final Set<Feature> COSTLY =
      EnumSet.range(Feature.MANY_MEMBERS, Feature.POWER_LOSS);

  /**
   * Draws each feature by the toss of a coin, and keeps a third of the costly ones. One seed in 25
   * has all of them, seed 0 included.
   */
  static Combination of(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Set<Feature> features = EnumSet.allOf(Feature.class);
    features.removeIf(feature -> seed % 25 != 0 && random.nextBoolean());
    SplittableRandom thinning = new SplittableRandom(~seed);
    features.removeIf(it -> seed % 25 != 0 && COSTLY.contains(it) && thinning.nextInt(3) > 0);
    Consistency higher =
        random.nextBoolean() ? Consistency.TRANSACTIONAL : Consistency.LINEARIZABLE;
    return of(seed, features, higher, random);
  }

  /** For a test that needs these features at the level {@code transactional}, and no others. */
  static Combination transactional(long seed, Feature... others) {
    Set<Feature> features = EnumSet.of(Feature.LEVELS, others);
    return of(seed, features, Consistency.TRANSACTIONAL, new SplittableRandom(seed));
  }

  /** Transactional keys at gateways before many members, with some of the other features. */
  static Combination sharing(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Set<Feature> features = EnumSet.complementOf(EnumSet.copyOf(COSTLY));
    // Linked sites share no batches.
    features.removeIf(feature -> feature == Feature.SITES || random.nextBoolean());
    features.addAll(List.of(Feature.LEVELS, Feature.GATEWAYS, Feature.MANY_MEMBERS));
    return of(seed, features, Consistency.TRANSACTIONAL, random);
  }

  private static Combination of(
      long seed, Set<Feature> features, Consistency higher, SplittableRandom random) {
    List<Setup> sites = new ArrayList<>(List.of(site(0, seed, features, random)));
    if (features.contains(Feature.SITES)) {
      Set<Feature> there = EnumSet.copyOf(features);
      there.removeIf(feature -> random.nextBoolean());
      there.remove(Feature.SITES);
      there.remove(Feature.MANY_MEMBERS);
      sites.add(site(1, seed, there, random));
    }
    return new Combination(
        seed,
        features,
        features.contains(Feature.LEVELS) ? higher : Consistency.EVENTUAL,
        sites,
        Sizes.draw(random));
  }

  private static Setup site(int number, long seed, Set<Feature> features, SplittableRandom random) {
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    features.stream().filter(FAULTS::containsKey).map(FAULTS::get).forEach(faults::add);
    if (features.contains(Feature.SITES) && random.nextBoolean()) {
      faults.add(Fault.SITE_CUT);
    }
    // One node more for a leave, and one for a higher n.
    int nodes =
        Setup.N
            + (faults.contains(Fault.LEAVE) ? 1 : 0)
            + (faults.contains(Fault.KEYSPACES) ? 1 : 0);
    if (features.contains(Feature.MANY_MEMBERS)) {
      // Gateways own no keys, so their shared batches span the most owner sets.
      nodes = random.nextInt(5, features.contains(Feature.GATEWAYS) ? 10 : 8);
    } else if (nodes == Setup.N && features.contains(Feature.RACKS)) {
      nodes += random.nextInt(1, 3);
    }
    return new Setup(seed, nodes, random.nextInt(1, 3), faults, random.nextBoolean(), number);
  }

  /** Whether the gateways run beside members, and are killed with them; half of the seeds. */
  boolean sharesMachines() {
    return Long.bitCount(seed) % 2 == 0;
  }

  /** Whether the members take recovery points; a third of the seeds. */
  boolean takesPoints() {
    return seed % 3 == 2;
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }
}
