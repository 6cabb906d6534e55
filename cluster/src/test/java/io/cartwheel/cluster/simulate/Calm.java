package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.SimulatedTime;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Records where and until when something was wrong. A fault is felt until it ends, and what it has
 * delayed a while longer. Nodes that do not see each other are troubled, whatever the reason.
 */
final class Calm {
  private final SimulatedTime time;
  private final ObservedRing ring;
  private final List<Machine> machines;

  /** The faults that have not ended. */
  private final Map<Fault, Set<Way>> lasting = new EnumMap<>(Fault.class);

  private final Map<Way, Long> troubledUntilNanos = new HashMap<>();
  private final Map<Way, Long> slowUntilNanos = new HashMap<>();

  /** When the oracles last found a node down, or not seeing another. */
  private final Map<Way, Long> apartNanos = new HashMap<>();

  Calm(SimulatedTime time, ObservedRing ring, List<Machine> machines) {
    this.time = time;
    this.ring = ring;
    this.machines = machines;
  }

  /** Something is wrong there, from now on for this long. */
  void disturb(Way where, long nanos) {
    troubledUntilNanos.merge(where, time.monotonicNanos() + nanos, Math::max);
  }

  void disturb(Machine where, long nanos) {
    disturb(Way.at(where), nanos);
  }

  /** Something goes wrong that lasts; ends with {@link #end}. */
  void begin(Fault fault, Way where) {
    lasting.computeIfAbsent(fault, any -> new HashSet<>()).add(where);
  }

  /** What lasted has ended, wherever it was, and is felt for this long yet. */
  void end(Fault fault, long nanos) {
    lasting.getOrDefault(fault, Set.of()).forEach(where -> disturb(where, nanos));
    lasting.remove(fault);
  }

  /** What goes this way is late from now on. */
  void slowDown(Way way) {
    slowUntilNanos.put(way, Long.MAX_VALUE);
  }

  /** What goes this way waits for so long. */
  void holdBack(Way way, long nanos) {
    slowUntilNanos.merge(way, time.monotonicNanos() + nanos, Math::max);
  }

  /** No link is slow any more; what is on its way has come, and its effects are over, then. */
  void endSlowness(long nanos) {
    long untilNanos = time.monotonicNanos() + nanos;
    slowUntilNanos.replaceAll((way, until) -> Math.min(until, untilNanos));
  }

  private void look() {
    if (ring.allSeeEachOther()) {
      return;
    }
    List<Machine> members = ring.members();
    for (Machine one : machines) {
      for (Machine other : members) {
        if (!one.takesRequests() || one.node.ring().ownership() == null || !one.sees(other)) {
          apartNanos.put(Way.between(one, other), time.monotonicNanos());
        }
      }
    }
  }

  /** Whether nothing is wrong anywhere now. */
  boolean isNow() {
    return isSince(time.monotonicNanos());
  }

  /** Whether nothing has been wrong anywhere from then until now. */
  boolean isSince(long nanos) {
    return new View(any -> true).isSince(nanos) && ring.allSeeEachOther();
  }

  /** The faults of one machine. */
  View at(Machine machine) {
    return new View(Way.at(machine)::equals);
  }

  /**
   * The faults that can touch a key: those of its owners, and of the nodes that its clients ask.
   */
  View around(String key, int... askedNodes) {
    Set<String> addresses = new HashSet<>();
    IntStream.concat(ring.everOwnersOf(key), IntStream.of(askedNodes))
        .forEach(node -> addresses.add(Machine.memberAddress(0, node)));
    return new View(way -> addresses.contains(way.from()) && addresses.contains(way.to()));
  }

  /** The faults of some nodes, and of the links among them. */
  final class View {
    private final Predicate<Way> includes;

    private View(Predicate<Way> includes) {
      this.includes = includes;
      look();
    }

    /** Whether nothing has been wrong from then until now. */
    boolean isSince(long nanos) {
      return isButForSlowLinksSince(nanos) && slowLinksSince(nanos) == 0;
    }

    /** Whether nothing has been wrong from then until now but that links were slow. */
    boolean isButForSlowLinksSince(long nanos) {
      return lasting.values().stream().flatMap(Set::stream).noneMatch(includes)
          && countSince(troubledUntilNanos, nanos) == 0
          && wereTogetherSince(nanos);
    }

    /** How many links were slow, each of them one way, at some time from then until now. */
    long slowLinksSince(long nanos) {
      return countSince(slowUntilNanos, nanos);
    }

    /** Whether, whenever an oracle looked, all have seen each other from then until now. */
    boolean wereTogetherSince(long nanos) {
      return countSince(apartNanos, nanos) == 0;
    }

    private long countSince(Map<Way, Long> untilNanos, long nanos) {
      return untilNanos.entrySet().stream()
          .filter(one -> one.getValue() >= nanos && includes.test(one.getKey()))
          .count();
    }
  }
}
