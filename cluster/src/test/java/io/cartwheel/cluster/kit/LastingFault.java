package io.cartwheel.cluster.kit;

import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * A fault of one node that stays while its process keeps running. The simulations demand that the
 * other nodes make progress meanwhile.
 */
@NullMarked
public enum LastingFault {
  /** The disk has less free space than its reserve. */
  FULL_DISK,
  /** The storage engine accepts no writes. */
  STALLED_DISK,
  /** The node's links to one peer, or to all, silently drop the traffic of one direction. */
  ONE_WAY_LINK,
  /** The node reaches its own site, but no node of another one. */
  NO_ROUTE_TO_SITE,
  /** The process is suspended again and again, as by a garbage collector or a CPU quota. */
  SHORT_PAUSES;

  /** Around the timeouts of a replica, an attempt and a heartbeat. */
  private static final List<Integer> PAUSE_MILLIS = List.of(100, 250, 500, 800, 1_500);

  private static final int MIN_AWAKE_MILLIS = 50;
  private static final int MAX_AWAKE_MILLIS = 1_000;

  /** Longer pauses would make a starved node count as failed. */
  private static final int MAX_STARVED_MILLIS = 250;

  /**
   * Where a fault strikes.
   *
   * @param peers the other nodes of the victim's site
   * @param remote the nodes of the other sites
   */
  public record Target(
      SimulatedMachine<?> victim,
      List<? extends SimulatedMachine<?>> peers,
      List<? extends SimulatedMachine<?>> remote) {}

  /**
   * The last phase has its own random numbers, so it changes nothing that a seed does before it.
   */
  public static SplittableRandom randomFor(long seed) {
    return new SplittableRandom(seed ^ 0x923f_82a4_af19_4f9bL);
  }

  /**
   * A warning takes half a minute, as long as the rest of a run, so one run in four awaits them.
   */
  public static boolean awaitsWarnings(SplittableRandom random) {
    return random.nextInt(4) == 0;
  }

  /** The faults that a cluster can have, with or without a linked site. */
  public static List<LastingFault> possible(boolean hasSites) {
    return hasSites
        ? List.of(values())
        : List.of(FULL_DISK, STALLED_DISK, ONE_WAY_LINK, SHORT_PAUSES);
  }

  /**
   * Injects the fault.
   *
   * @return ends it; for a fault of links, that restores all links of the network
   */
  public Runnable begin(Target target, VirtualNetwork network, SplittableRandom random) {
    SimulatedMachine<?> victim = target.victim;
    return switch (this) {
      case FULL_DISK -> switchOn(victim::setDiskFull);
      case STALLED_DISK -> switchOn(victim::setDiskStalled);
      case ONE_WAY_LINK -> muteOneWay(target, network, random);
      case NO_ROUTE_TO_SITE -> {
        target.remote.forEach(node -> network.cut(victim.siteAddress(), node.siteAddress()));
        yield network::restoreLinks;
      }
      case SHORT_PAUSES -> pauseRepeatedly(victim, network.time, random.split());
    };
  }

  /** Lets a node run for only a fifth of the time; returns what ends that. */
  public static Runnable starve(SimulatedMachine<?> victim, SimulatedTime time, int pauseMillis) {
    return new Pauses(victim, time, pauseMillis, () -> pauseMillis / 4).begin();
  }

  private static Runnable pauseRepeatedly(
      SimulatedMachine<?> victim, SimulatedTime time, SplittableRandom random) {
    int millis = PAUSE_MILLIS.get(random.nextInt(PAUSE_MILLIS.size()));
    return millis <= MAX_STARVED_MILLIS && random.nextBoolean()
        ? starve(victim, time, millis)
        : new Pauses(victim, time, millis, () -> random.nextInt(MIN_AWAKE_MILLIS, MAX_AWAKE_MILLIS))
            .begin();
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Runnable switchOn(Consumer<Boolean> fault) {
    fault.accept(true);
    return () -> fault.accept(false);
  }

  private static Runnable muteOneWay(
      Target target, VirtualNetwork network, SplittableRandom random) {
    boolean isOutbound = random.nextBoolean();
    SimulatedMachine<?> one = target.peers.get(random.nextInt(target.peers.size()));
    for (SimulatedMachine<?> peer : random.nextBoolean() ? List.of(one) : target.peers) {
      if (isOutbound) {
        network.mute(target.victim.address(), peer.address());
      } else {
        network.mute(peer.address(), target.victim.address());
      }
    }
    return network::restoreLinks;
  }

  private static final class Pauses {
    private final SimulatedMachine<?> victim;
    private final SimulatedTime time;
    private final LongSupplier awakeMillis;
    private final int pauseMillis;
    private boolean hasEnded;

    Pauses(
        SimulatedMachine<?> victim, SimulatedTime time, int pauseMillis, LongSupplier awakeMillis) {
      this.victim = victim;
      this.time = time;
      this.pauseMillis = pauseMillis;
      this.awakeMillis = awakeMillis;
    }

    Runnable begin() {
      pause();
      return this::end;
    }

    void pause() {
      if (!hasEnded) {
        victim.setPaused(true);
        time.afterMillis(pauseMillis, this::resume);
      }
    }

    private void resume() {
      if (!hasEnded) {
        victim.setPaused(false);
        time.afterMillis(awakeMillis.getAsLong(), this::pause);
      }
    }

    void end() {
      hasEnded = true;
      victim.setPaused(false);
    }
  }
}
