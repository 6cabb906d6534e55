package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.LastingFault;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The ways in which one member can be impaired for as long as an {@link ImpairedPhase} lasts. */
@NullMarked
enum Impairment {
  DEAD(null, Fault.KILL),
  FROZEN(null, Fault.PAUSE),
  FULL_DISK(LastingFault.FULL_DISK, null),
  STALLED_DISK(LastingFault.STALLED_DISK, null),
  ONE_WAY_LINK(LastingFault.ONE_WAY_LINK, Fault.ONE_WAY),
  SHORT_PAUSES(LastingFault.SHORT_PAUSES, Fault.PAUSE);

  /** Null if the process stops altogether. */
  final @Nullable LastingFault lasting;

  /** As which fault it counts for an {@link Excuse}; null if it excuses nothing. */
  private final @Nullable Fault fault;

  Impairment(@Nullable LastingFault lasting, @Nullable Fault fault) {
    this.lasting = lasting;
    this.fault = fault;
  }

  /** The seeds take them in turn. */
  static Impairment of(long seed) {
    return values()[Math.floorMod(seed, values().length)];
  }

  /** Returns what ends it. */
  Runnable begin(Simulation site, SimulatedNode victim) {
    List<SimulatedNode> peers = site.nodes.stream().filter(node -> node != victim).toList();
    Runnable end = strike(site, victim, peers);
    if (fault == null) {
      return end;
    }
    FaultTimeline.Window window =
        site.timeline.open(fault).hit(List.of(victim), this == ONE_WAY_LINK ? peers : List.of());
    return () -> {
      end.run();
      window.closeOnRecovery();
    };
  }

  private Runnable strike(Simulation site, SimulatedNode victim, List<SimulatedNode> peers) {
    if (lasting != null) {
      return lasting.begin(
          new LastingFault.Target(victim, peers, List.of()), site.network, site.random);
    } else if (this == FROZEN) {
      return victim.pause();
    }
    victim.kill();
    return victim::start;
  }
}
