package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.ring.NodeName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Tells a stop of all nodes from a mistaken rolling upgrade, by the handshakes of a node that waits
 * for a {@link VersionRaise}. The node may raise its directory once one of these holds:
 *
 * <ul>
 *   <li>A peer of its cluster is raised already, so there is no way back to keep open.
 *   <li>All members run this release.
 *   <li>For ten seconds most members have run this release, and none an older one. The wait lets a
 *       member that still runs the older release show itself.
 * </ul>
 *
 * <p>Time is counted in ticks, so a pause of this process does not pass for the others' silence.
 * Not safe for use by several threads at once.
 */
@NullMarked
final class RaiseRule {
  static final int TICK_MILLIS = 250;

  /** A refused peer is dialled again every second, so one that is silent for five has stopped. */
  private static final int SIGHTING_TICKS = 5_000 / TICK_MILLIS;

  /** Longer than a sighting lasts, so that a member that has stopped makes no majority. */
  private static final int MAJORITY_TICKS = 10_000 / TICK_MILLIS;

  private record Sighting(NodeName name, NodeVersions versions, boolean isThisRelease, long tick) {}

  private final List<NodeName> others;
  private final int members;
  private final boolean isCopy;
  private final SortedMap<NodeName, Sighting> running = new TreeMap<>();
  private volatile List<NodeName> awaited;
  private boolean isClusterRaised;
  private long ticks;
  private int majorityTicks;

  /**
   * @param members of the stored ring
   * @param isCopy whether the node is to form a new cluster from a checkpoint. That takes no
   *     majority, because a restore may leave members out
   */
  RaiseRule(NodeName self, Set<NodeName> members, boolean isCopy) {
    this.others = members.stream().filter(member -> !member.equals(self)).sorted().toList();
    this.members = members.size();
    this.isCopy = isCopy;
    this.awaited = others;
  }

  /**
   * @param hasRing false for a peer with an empty directory, which may come from anywhere
   */
  void onHandshake(NodeName peer, boolean hasRing, NodeVersions theirs) {
    isClusterRaised |= hasRing && theirs.stored().active() >= DataFormat.OLDEST_SERVED;
    if (others.contains(peer)) {
      // On an empty directory, only this release begins by requiring the version.
      boolean isThisRelease =
          hasRing ? theirs.awaitsRaise() : theirs.stored().required() >= DataFormat.OLDEST_SERVED;
      running.put(peer, new Sighting(peer, theirs, isThisRelease, ticks));
      review();
    }
  }

  void onTick() {
    ticks++;
    running.values().removeIf(sighting -> ticks - sighting.tick > SIGHTING_TICKS);
    majorityTicks++;
    review();
  }

  boolean allowsRaise() {
    return isClusterRaised || awaited.isEmpty() || majorityTicks >= MAJORITY_TICKS;
  }

  /** The members that are not known to run this release; from any thread. */
  List<NodeName> awaited() {
    return awaited;
  }

  /** Why the raise is not allowed yet, and what to do. */
  String obstacle() {
    Optional<Sighting> oldest =
        older().min(Comparator.comparingInt(member -> member.versions.supported().newest()));
    if (oldest.isPresent()) {
      return oldest.get().versions.nextStep(oldest.get().name.value());
    }
    return hasMajority()
        ? "it is raised within seconds, unless an older release answers at " + names(awaited)
        : "it is raised once most members run this release; waiting for " + names(awaited);
  }

  private void review() {
    awaited = others.stream().filter(member -> !runsThisRelease(member)).toList();
    if (!hasMajority() || older().findAny().isPresent()) {
      majorityTicks = 0;
    }
  }

  private boolean runsThisRelease(NodeName member) {
    Sighting sighting = running.get(member);
    return sighting != null && sighting.isThisRelease;
  }

  private Stream<Sighting> older() {
    return running.values().stream().filter(member -> !member.isThisRelease);
  }

  private boolean hasMajority() {
    return isCopy || 2 * awaited.size() < members;
  }

  private static String names(List<NodeName> names) {
    return names.stream().map(NodeName::value).collect(Collectors.joining(", "));
  }
}
