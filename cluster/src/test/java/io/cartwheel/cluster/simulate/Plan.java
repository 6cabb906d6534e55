package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspace.Conflicts;
import io.cartwheel.cluster.ring.Keyspace.Fsync;
import io.cartwheel.cluster.ring.Keyspaces;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * What a seed stands for: the cluster, its settings, and which faults it knows. Each seed knows
 * only some of them: what all together would hide, few bring out.
 *
 * @param nodes that form the ring
 * @param spares further machines, whose nodes come and go
 * @param gateways so many of the first machines have one
 * @param faults those that occur; none in a calm run
 * @param intensity 1 to 3; how often
 * @param reapFloorMillis so small in some runs that tombstones are reaped in them
 * @param antiEntropyIntervalMillis between two comparisons of two nodes while nothing happens
 * @param bounds so tight in some runs that they are reached
 * @param timeouts at the edges of each other in a few runs
 * @param collections whether clients work on these, and not on strings
 * @param transactions whether they do so in transactions
 * @param victim the only node that fails, or {@link TransactionPlans#ANY_NODE}
 */
record Plan(
    long seed,
    int nodes,
    int spares,
    int gateways,
    int shards,
    int partitions,
    int steps,
    Keyspaces keyspaces,
    NodeSettings.Limits limits,
    Set<Fault> faults,
    int intensity,
    boolean flushes,
    long reapFloorMillis,
    int antiEntropyIntervalMillis,
    Bounds bounds,
    NodeSettings.Timeouts timeouts,
    Layout layout,
    boolean collections,
    boolean transactions,
    int victim) {

  /**
   * What a command says of all plans.
   *
   * @param nodes 0 to draw them
   * @param steps 0 for as many as usual
   * @param moves whether partitions move in every run that is not calm, and dead nodes are removed
   * @param collections whether every run is one of collections
   * @param transactions whether every run is one of transactions
   * @param faults those of every run; empty to draw them
   */
  record Given(
      int nodes,
      int steps,
      boolean moves,
      boolean collections,
      boolean transactions,
      Set<Fault> faults) {
    static final Given NOTHING = new Given(0, 0, false);

    Given(int nodes, int steps, boolean moves) {
      this(nodes, steps, moves, false, false, Set.of());
    }
  }

  /**
   * What a node keeps for others.
   *
   * @param hintsMaxBytes past it no hint is made
   * @param hintsMaxAgeMillis after it a hint is given up
   */
  record Bounds(long hintsMaxBytes, long hintsMaxAgeMillis) {
    static final Bounds USUAL =
        new Bounds(TestSettings.REPAIR.hintsMaxBytes(), TestSettings.REPAIR.hintsMaxAgeMillis());
  }

  /**
   * Where nodes stand and what share they take.
   *
   * @param racks how many there are, 0 where no node tells its own
   * @param weights of the nodes
   */
  record Layout(int racks, List<Integer> weights) {
    int weightOf(int node) {
      return node < weights.size() ? weights.get(node) : 1;
    }

    String rackOf(int node) {
      return racks == 0 ? "" : "rack" + node % racks;
    }
  }

  /** Each in some way as close to another as its check lets it be, or beyond what is sensible. */
  private static final List<NodeSettings.Timeouts> EDGES =
      List.of(
          TestSettings.timeouts(1_000, 150, 499, 200, 400),
          TestSettings.timeouts(1_000, 300, 300, 200, 1_000),
          TestSettings.timeouts(1_000, 299, 300, 150, 300),
          TestSettings.timeouts(600, 299, 299, 100, 200),
          TestSettings.timeouts(1_000, 400, 300, 200, 1_000),
          TestSettings.timeouts(700, 150, 349, 200, 1_000),
          TestSettings.timeouts(1_000, 75, 150, 300, 600),
          TestSettings.timeouts(1_000, 500, 499, 250, 500));

  /** Drawn where neither seed nor command says otherwise. */
  private static final int DEFAULT_STEPS = 220;

  /** Each of these changes several rows. */
  private static final int COLLECTION_STEPS = 140;

  /** Of more nodes fewer requests are made: a run takes about as long. */
  private static final int LARGE = 5;

  private static final long DAY_MILLIS = 86_400_000;

  /** Where clocks are right: what has expired goes while some node still lacks it. */
  private static final long SMALL_TOLERANCE_MILLIS = 300;

  /** More than a row ever gets. */
  private static final int UNCUT_ENTRIES = 1_000;

  private static final int CALM_ONE_IN = 10;
  private static final List<Fsync> FSYNCS = List.of(Fsync.values());

  private static final int SLOW_LINKS_ONE_IN = 4;
  private static final int MILD_ONE_IN = 12;
  private static final int EDGES_ONE_IN = 12;
  private static final int TIGHT_ONE_IN = 6;

  /** A hint is sent a second after it is made: what is given up before is never handed on. */
  private static final long SHORT_AGE_MILLIS = 2_000;

  private static final int RACKS_ONE_IN = 3;
  private static final int WEIGHTS_ONE_IN = 4;
  private static final int MAX_WEIGHT = 3;

  /** Most are small, for what goes wrong goes wrong among few; some are as large as nine. */
  private static final List<Integer> SIZES =
      List.of(
          3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 4, 4, 4, 4,
          5, 5, 5, 5, 5, 5, 6, 7, 8, 9);

  private static final int STALLS_ONE_IN = 5;
  private static final int FILLS_ONE_IN = 6;
  private static final int DAMAGES_ONE_IN = 6;
  private static final int MOVES_ONE_IN = 5;
  private static final int COLLECTIONS_ONE_IN = 5;
  private static final int COUNTERS_ONE_IN = 10;
  private static final int PIPELINES_ONE_IN = 5;
  private static final int MAX_SPARES = 2;
  private static final int REMOVES_ONE_IN = 2;
  private static final int NEVER_SYNCS_ONE_IN = 3;
  private static final int MISSES_DELETES_ONE_IN = 3;

  /** Longer than it takes to reap a tombstone. */
  private static final int LONG_INTERVAL_MILLIS = 15_000;

  /** Those of which a seed draws some; the rest follows from them. */
  private static final List<Fault> DRAWN =
      List.of(
          Fault.LOST,
          Fault.DOUBLED,
          Fault.LATE,
          Fault.OVERTAKEN,
          Fault.SPLIT,
          Fault.CUT,
          Fault.ONE_WAY,
          Fault.SILENCED,
          Fault.SLOW_DISK,
          Fault.STALLED_DISK,
          Fault.COLD_READ,
          Fault.FAILED_DISK,
          Fault.KILL,
          Fault.CRASH,
          Fault.LOST_DISK,
          Fault.OLD_COPY,
          Fault.CLEAN_STOP,
          Fault.PAUSE,
          Fault.HELD_TURN,
          Fault.CLOCK_JUMP,
          Fault.CLOCK_SKEW);

  /** The faults whose traces are gone when they end: what they do not excuse is seen. */
  private static final Set<Fault> MILD = EnumSet.of(Fault.SLOW_LINK, Fault.PAUSE);

  /** The faults that a command can ask for. */
  static Set<Fault> injectable() {
    Set<Fault> all =
        EnumSet.of(
            Fault.SLOW_LINK,
            Fault.UNMERGED,
            Fault.BRIEF_STALLS,
            Fault.LONG_STALLS,
            Fault.STALLED_ENGINE,
            Fault.LOW_DISK,
            Fault.DAMAGED_FILE,
            Fault.CRASH_MANY,
            Fault.CRASH_ALL);
    all.addAll(DRAWN);
    return all;
  }

  static Plan draw(long seed, Given given) {
    SplittableRandom random = new SplittableRandom(seed ^ 0x51ab_0c7e_55aa_1234L);
    int drawnNodes = SIZES.get(random.nextInt(SIZES.size()));
    int size = given.nodes == 0 ? drawnNodes : given.nodes;
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    faults.addAll(given.faults);
    // A calm run draws no faults.
    boolean calm = random.nextInt(CALM_ONE_IN) == 0 || !faults.isEmpty();
    int kinds = 1 + random.nextInt(8);
    for (int i = 0; i < kinds && !calm; i++) {
      faults.add(DRAWN.get(random.nextInt(DRAWN.size())));
    }
    // From a stream of its own: what a seed draws else is as it was.
    SplittableRandom stalling = new SplittableRandom(seed ^ 0x11f0_5e2d_93b8_6a47L);
    if (!calm && stalling.nextInt(STALLS_ONE_IN) == 0) {
      faults.add(Fault.STALLED_ENGINE);
    }
    SplittableRandom drawing = new SplittableRandom(seed ^ 0x6a09_e667_f3bc_c908L);
    if (!calm && drawing.nextInt(SLOW_LINKS_ONE_IN) == 0) {
      faults.add(Fault.SLOW_LINK);
      // A message is late by a clock, and the clock that the others follow may go.
      if (drawing.nextInt(4) > 0) {
        faults.add(drawing.nextBoolean() ? Fault.CLOCK_SKEW : Fault.CLOCK_JUMP);
        faults.add(drawing.nextBoolean() ? Fault.KILL : Fault.CUT);
      }
    }
    SplittableRandom slowing = new SplittableRandom(seed ^ 0x1f83_d9ab_fb41_bd6bL);
    boolean mild = !calm && slowing.nextInt(MILD_ONE_IN) == 0;
    if (mild) {
      faults.clear();
      faults.add(slowing.nextInt(3) == 0 ? Fault.PAUSE : Fault.SLOW_LINK);
      if (slowing.nextInt(3) == 0) {
        faults.add(Fault.PAUSE);
      }
    }
    SplittableRandom filling = new SplittableRandom(seed ^ 0x4cf5_ad43_2745_937fL);
    if (!calm && !mild && filling.nextInt(FILLS_ONE_IN) == 0) {
      faults.add(Fault.LOW_DISK);
    }
    SplittableRandom damaging = new SplittableRandom(seed ^ 0x7137_4491_23ef_65cdL);
    if (!calm && !mild && damaging.nextInt(DAMAGES_ONE_IN) == 0) {
      faults.add(Fault.DAMAGED_FILE);
    }
    SplittableRandom moving = new SplittableRandom(seed ^ 0x2545_f491_4f6c_dd1dL);
    boolean moves = (moving.nextInt(MOVES_ONE_IN) == 0 || given.moves) && !calm && !mild;
    int vector = random.nextInt(3) == 0 ? 2 : 10;
    boolean noGrace = random.nextInt(2) == 0;
    SplittableRandom reaping = new SplittableRandom(seed ^ 0x3d1e_77a0_0e4f_9b15L);
    boolean reaps = reaping.nextInt(3) == 0;
    long graceMillis = reaps ? reaping.nextLong(100, 3_000) : DAY_MILLIS;
    // Where nothing is ever synced a crash brings back what a tombstone hid, if it was not
    // confirmed.
    boolean neverSyncs = reaps && !calm && !mild && reaping.nextInt(NEVER_SYNCS_ONE_IN) == 0;
    if (neverSyncs) {
      faults.add(Fault.CRASH);
    }
    // An owner that misses a delete, and is told by nothing but the reaper before its tombstone
    // goes.
    SplittableRandom missing = new SplittableRandom(seed ^ 0x5be0_cd19_137e_2179L);
    boolean missesDeletes =
        reaps && !calm && !mild && !neverSyncs && missing.nextInt(MISSES_DELETES_ONE_IN) == 0;
    if (missesDeletes) {
      faults.clear();
      faults.add(Fault.UNMERGED);
    }
    boolean collections =
        given.collections || isOfCounters(seed) || Math.floorMod(seed, COLLECTIONS_ONE_IN) == 1;
    // A command that meets a cold page or element is broken off, and run again.
    if (collections && !mild && filling.nextInt(3) == 0) {
      faults.add(Fault.COLD_READ);
    }
    if (isOfCounters(seed) && !calm && !mild && !missesDeletes) {
      faults.add(Fault.SPLIT);
    }
    int spares = 0;
    if (moves && !neverSyncs && !missesDeletes) {
      if (moving.nextBoolean()) {
        faults.clear();
      }
      faults.add(Fault.MOVED);
      spares = moving.nextInt(MAX_SPARES + 1);
      boolean removes = moving.nextInt(REMOVES_ONE_IN) == 0 || given.moves;
      if (spares > 0 && faults.size() > 1 && removes) {
        faults.add(Fault.REMOVED);
      }
    }
    // A replica then has a head without all its elements, and must go on with that.
    if (collections && !calm && !mild && !faults.contains(Fault.MOVED) && filling.nextInt(3) > 0) {
      faults.addAll(List.of(Fault.SPLIT, filling.nextBoolean() ? Fault.UNMERGED : Fault.LOST));
    }
    int siblings = random.nextInt(4) == 0 ? 6 : 100;
    long cacheBytes = random.nextBoolean() ? 0 : random.nextLong(20_000);
    if (collections && SwapOracle.cachesPacks(seed)) {
      cacheBytes = SwapOracle.CACHE_BYTES;
    }
    NodeSettings.Limits limits =
        TestSettings.limits(
            1 << 20, // What is no longer young may be cut, and then something comes back: not in
            // most runs.
            reaps && vector > 2 ? UNCUT_ENTRIES : vector,
            siblings,
            vector == 2 && noGrace ? 0 : graceMillis,
            reaps && clocksAreRight(faults) ? SMALL_TOLERANCE_MILLIS : 5_000,
            cacheBytes);
    int steps = collections ? COLLECTION_STEPS : DEFAULT_STEPS;
    return new Plan(
        seed,
        size,
        spares,
        0,
        1 + random.nextInt(2),
        8,
        given.steps == 0 ? Math.min(steps, steps * LARGE / size) : given.steps,
        keyspaces(random, Math.min(3, size), neverSyncs, isOfCounters(seed)),
        limits,
        faults,
        1 + random.nextInt(3),
        random.nextInt(6) == 0,
        reaps ? reaping.nextLong(4_000, 6_000) : TestSettings.REPAIR.reapFloorMillis(),
        random.nextInt(missesDeletes ? LONG_INTERVAL_MILLIS : 500, 20_000),
        missesDeletes
            ? new Bounds(0, Bounds.USUAL.hintsMaxAgeMillis)
            : drawing.nextInt(TIGHT_ONE_IN) == 0 ? tight(drawing) : Bounds.USUAL,
        drawing.nextInt(EDGES_ONE_IN) == 0
            ? EDGES.get(drawing.nextInt(EDGES.size()))
            : TestSettings.TIMEOUTS,
        layout(drawing, size),
        collections,
        false,
        TransactionPlans.ANY_NODE);
  }

  private static Bounds tight(SplittableRandom random) {
    return new Bounds(
        random.nextBoolean() ? random.nextLong(4_000) : Bounds.USUAL.hintsMaxBytes,
        random.nextBoolean()
            ? random.nextLong(SHORT_AGE_MILLIS, 5_000)
            : Bounds.USUAL.hintsMaxAgeMillis);
  }

  private static Layout layout(SplittableRandom random, int nodes) {
    int racks = random.nextInt(RACKS_ONE_IN) == 0 ? 2 + random.nextInt(2) : 0;
    boolean weighted = random.nextInt(WEIGHTS_ONE_IN) == 0;
    List<Integer> weights = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      weights.add(weighted ? 1 + random.nextInt(MAX_WEIGHT) : 1);
    }
    return new Layout(racks, List.copyOf(weights));
  }

  /** Whether tombstones are reaped while it lasts. */
  boolean reaps() {
    return limits.tombstoneGraceMillis() < DAY_MILLIS
        && reapFloorMillis < TestSettings.REPAIR.reapFloorMillis();
  }

  /**
   * Whether a value may come once more, by a doubled message, when its tombstone has been reaped.
   */
  boolean mayReviveTheReaped() {
    return reaps() && has(Fault.DOUBLED);
  }

  /** Whether a crash may undo a deletion, for nothing is synced, and its tombstone be reaped. */
  boolean mayForgetTombstones() {
    return reaps()
        && has(Fault.CRASH)
        && keyspaces.all().stream().allMatch(keyspace -> keyspace.fsync() == Fsync.NO);
  }

  /** Whether a context may lose an entry, and an old value come back for it. */
  boolean cutsContexts() {
    return limits.vectorEntries() == 2 && limits.tombstoneGraceMillis() < DAY_MILLIS;
  }

  private static Keyspaces keyspaces(
      SplittableRandom random, int copies, boolean neverSyncs, boolean counts) {
    List<Keyspace> all = new ArrayList<>();
    int w = Math.min(2, copies);
    boolean writesToAll = random.nextInt(4) == 0;
    all.add(
        new Keyspace(
            "",
            copies,
            writesToAll ? 1 : w,
            writesToAll ? copies : w,
            Conflicts.SIBLINGS,
            0,
            fsync(random, neverSyncs)));
    // Reads and writes of every strength, also too weak to meet.
    int n = 1 + random.nextInt(copies);
    all.add(
        new Keyspace(
            "q:",
            n,
            1 + random.nextInt(n),
            1 + random.nextInt(n),
            Conflicts.SIBLINGS,
            0,
            fsync(random, neverSyncs)));
    all.add(new Keyspace("w:", copies, w, w, Conflicts.NEWEST, 0, fsync(random, neverSyncs)));
    if (counts) {
      // Both sides of every cut go on.
      all.add(new Keyspace("c:", copies, 1, 1, Conflicts.SIBLINGS, 0, fsync(random, neverSyncs)));
    }
    return new Keyspaces(all);
  }

  private static Fsync fsync(SplittableRandom random, boolean never) {
    Fsync drawn = FSYNCS.get(random.nextInt(FSYNCS.size()));
    return never ? Fsync.NO : drawn;
  }

  /** The same with one more kind of fault. */
  Plan with(Fault fault) {
    Set<Fault> more = EnumSet.of(fault);
    more.addAll(faults);
    return new Plan(
        seed,
        nodes,
        spares,
        gateways,
        shards,
        partitions,
        steps,
        keyspaces,
        limits,
        more,
        intensity,
        flushes,
        reapFloorMillis,
        antiEntropyIntervalMillis,
        bounds,
        timeouts,
        layout,
        collections,
        transactions,
        victim);
  }

  boolean stalls() {
    return has(Fault.BRIEF_STALLS) || has(Fault.LONG_STALLS);
  }

  boolean has(Fault fault) {
    return faults.contains(fault);
  }

  /** Whether nothing is lost, and nothing is wrong but for links that are slow and pauses. */
  boolean isMild() {
    return !faults.isEmpty() && MILD.containsAll(faults);
  }

  /** Whether nothing happens that clients may notice. */
  boolean isUntroubled() {
    return EnumSet.of(Fault.MOVED, Fault.COLD_READ).containsAll(faults);
  }

  /** Whether clients only count; some counters are elements, so it is a run of collections. */
  boolean counters() {
    return isOfCounters(seed) && !transactions;
  }

  /** Whether clients send several writes at once now and then. */
  boolean pipelines() {
    return Math.floorMod(seed, PIPELINES_ONE_IN) == 2;
  }

  private static boolean isOfCounters(long seed) {
    return Math.floorMod(seed, COUNTERS_ONE_IN) == 3;
  }

  /** Whether cluster time is the true time, whatever {@code ClockFaults} does to the clocks. */
  boolean clocksAreRight() {
    return clocksAreRight(faults);
  }

  private static boolean clocksAreRight(Set<Fault> faults) {
    return !faults.contains(Fault.CLOCK_JUMP) && !faults.contains(Fault.CLOCK_SKEW);
  }
}
