package io.cartwheel.cluster.site;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.message.SiteMessages.Fitness;
import io.cartwheel.cluster.ring.NodeName;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The other members' latest {@link Fitness}, and how this node's routes compare with theirs. Only
 * that comparison tells a broken route from a remote node that is down. Safe for use by all
 * threads.
 */
@NullMarked
final class MemberFitness {
  /** Members notice at slightly different moments that a remote node has come or gone. */
  private static final long ROUTE_GRACE_NANOS = SiteReports.FRESH_NANOS;

  /** Longer than it takes to dial a remote node again. */
  private static final long ROUTE_WARNING_NANOS = 10_000_000_000L;

  private record Heard(Fitness fitness, long nanos) {}

  private final Clock clock;
  private final SortedMap<NodeName, Heard> latest = new TreeMap<>();
  private Handicap routes = Handicap.NONE;
  private @Nullable NodeName betterMember;
  private long shortSinceNanos;

  MemberFitness(Clock clock) {
    this.clock = clock;
  }

  synchronized void onFitness(NodeName member, Fitness fitness) {
    latest.put(member, new Heard(fitness, clock.monotonicNanos()));
  }

  /** Null if the member has not reported within the last second. */
  synchronized @Nullable Handicap handicapOf(NodeName member, int partition) {
    Heard heard = latest.get(member);
    if (heard == null || isStale(heard)) {
      return null;
    }
    byte[] handicaps = heard.fitness.handicaps();
    return partition < handicaps.length ? Handicap.decode(handicaps[partition]) : Handicap.NONE;
  }

  private boolean isStale(Heard heard) {
    return clock.monotonicNanos() - heard.nanos >= SiteReports.FRESH_NANOS;
  }

  synchronized void compareRoutes(Fitness own) {
    latest.values().removeIf(this::isStale);
    if (routes == Handicap.NONE) {
      shortSinceNanos = clock.monotonicNanos();
    }
    routes = Handicap.NONE;
    latest.forEach((member, heard) -> {
      Handicap found = compare(own, heard.fitness);
      if (found.compareTo(routes) > 0) {
        routes = found;
        betterMember = member;
      }
    });
  }

  private static Handicap compare(Fitness own, Fitness theirs) {
    if (theirs.heardSites() > own.heardSites()) {
      return Handicap.MISSES_SITES;
    } else if (theirs.heardNodes() > own.heardNodes()) {
      return Handicap.MISSES_NODES;
    }
    return theirs.heardMembers() > own.heardMembers() ? Handicap.MISSES_MEMBERS : Handicap.NONE;
  }

  /** Whether some member reaches more than so many others. */
  synchronized boolean anyReachesMoreThan(int members) {
    return latest.values().stream().anyMatch(heard -> heard.fitness.heardMembers() > members);
  }

  synchronized Handicap ownRoutes() {
    return isShortFor(ROUTE_GRACE_NANOS) ? routes : Handicap.NONE;
  }

  /** Null unless this node has had worse routes to other sites than another member for a while. */
  synchronized @Nullable String routeWarning() {
    return switch (isShortFor(ROUTE_WARNING_NANOS) ? routes : Handicap.NONE) {
      case MISSES_SITES -> "has no link to a site that " + betterMember + " reaches";
      case MISSES_NODES -> "reaches fewer nodes of other sites than " + betterMember;
      default -> null;
    };
  }

  private boolean isShortFor(long nanos) {
    return routes != Handicap.NONE && clock.monotonicNanos() - shortSinceNanos >= nanos;
  }
}
