package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.ring.Consistency;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.ObjLongConsumer;

/**
 * Pauses several nodes at about the same time, as garbage collections or an overloaded host do.
 * None of them has failed.
 */
public final class Stalls<H extends SimulatedMachine<?>> {
  /**
   * The sizes of the clusters that stall: without fallbacks, with a quorum of them, and with two.
   */
  public static final List<Integer> CLUSTER_SIZES = List.of(3, 5, 7);

  /** Around the timeouts of a replica and an attempt, and too short to make a node unreachable. */
  public static final List<Long> BRIEF_MILLIS = List.of(100L, 200L, 350L, 600L, 600L);

  /** Up to the longest stall that transactional keys are promised to outlast. */
  public static final List<Long> LONG_MILLIS =
      List.of(350L, 900L, 1_300L, 1_700L, 1_700L, Consistency.MAX_STALL_MILLIS);

  private static final long MAX_OFFSET_MILLIS = 200;

  /** Two stalls without a heartbeat between them would be one long stall. */
  private static final long AWAKE_MILLIS = 250;

  private final SimulatedTime time;
  private final SplittableRandom random;
  private final ObjLongConsumer<H> onStall;
  private final Set<H> struck = new HashSet<>();

  /**
   * @param onStall told which node stalls, and in how many milliseconds that is over
   */
  public Stalls(SimulatedTime time, SplittableRandom random, ObjLongConsumer<H> onStall) {
    this.time = time;
    this.random = random;
    this.onStall = onStall;
  }

  /** Stalls some nodes at once, and none, a quarter or half of the others at about that time. */
  public void strike(List<H> first, List<H> all, List<Long> lengthsMillis) {
    int quarters = random.nextInt(3);
    for (H host : all) {
      if ((first.contains(host) || random.nextInt(4) < quarters) && struck.add(host)) {
        long offsetMillis =
            first.contains(host) || random.nextBoolean() ? 0 : random.nextLong(MAX_OFFSET_MILLIS);
        long endMillis = offsetMillis + lengthsMillis.get(random.nextInt(lengthsMillis.size()));
        onStall.accept(host, endMillis);
        time.afterMillis(offsetMillis, () -> host.setPaused(true));
        time.afterMillis(endMillis, () -> host.setPaused(false));
        time.afterMillis(endMillis + AWAKE_MILLIS, () -> struck.remove(host));
      }
    }
  }
}
