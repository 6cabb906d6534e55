package io.cartwheel.cluster.site;

import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayList;
import java.util.List;

/**
 * Completes what an operator has begun: a join, a removal, or the move of a home. Each step follows
 * from the directory alone and can be repeated, so any node can take over. On the first shard's
 * loop.
 */
final class SiteTransitions {
  /** A hand-over starts again after this long, with whatever else has become due. */
  private static final long BARRIER_MILLIS = 60_000;

  private final Ring ring;
  private final SiteView view;
  private final SystemDatabase system;
  private final SiteBarriers barriers;
  private final SiteLinks links;
  private boolean isWriting;
  private boolean isHandingOver;

  SiteTransitions(
      Ring ring, SiteView view, SystemDatabase system, SiteBarriers barriers, SiteLinks links) {
    this.ring = ring;
    this.links = links;
    this.view = view;
    this.system = system;
    this.barriers = barriers;
  }

  void advance() {
    if (!isWriting && !dueChanges().isEmpty()) {
      isWriting = true;
      system.write(contents -> dueChanges(), result -> isWriting = false);
    }
    SiteDirectory before = view.directory();
    if (!isHandingOver && !handOvers(before, before.others()).isEmpty()) {
      isHandingOver = true;
      // An empty write brings the directory to all reachable members, which then refuse writes.
      system.write(
          contents -> List.of(),
          result -> {
            if (result.failure() == null) {
              handOver(before);
            } else {
              isHandingOver = false;
            }
          });
    }
  }

  private void handOver(SiteDirectory before) {
    barriers.await(
        reached -> !before.equals(view.directory()) || !handOvers(before, reached).isEmpty(),
        BARRIER_MILLIS,
        reached ->
            system.write(
                contents ->
                    before.equals(view.directory()) ? handOvers(before, reached) : List.of(),
                result -> isHandingOver = false));
  }

  private List<SystemDatabase.Change> dueChanges() {
    SiteDirectory directory = view.directory();
    Site own = directory.own();
    List<SystemDatabase.Change> versions =
        directory.versions().due(directory.ownId(), ring.clusterVersion(), directory.others());
    if (own != null && !versions.isEmpty()) {
      return versions;
    }
    if (own != null
        && own.state() == Site.State.JOINING
        && directory.others().stream()
            .allMatch(
                site ->
                    site.state() == Site.State.JOINING
                        || view.reports().watermark(site.id(), own.id()) > 0)) {
      return List.of(own.in(Site.State.ACTIVE).toChange());
    }
    if (own != null && !own.seeds().containsAll(links.ownAddresses())) {
      // The other sites learn of new nodes this way.
      return List.of(own.at(links.ownAddresses()).toChange());
    }
    // A site cannot announce its own removal, because that closes its links.
    return directory.others().stream()
        .filter(site -> site.state() == Site.State.DRAINED)
        .map(site -> site.in(Site.State.REMOVED).toChange())
        .toList();
  }

  /** What this site can give up once those sites have all its writes. */
  private static List<SystemDatabase.Change> handOvers(
      SiteDirectory directory, List<Site> reached) {
    List<SystemDatabase.Change> changes = new ArrayList<>();
    for (Home home : directory.homes()) {
      if (home.isMoving()
          && home.siteId() == directory.ownId()
          && reached.stream().anyMatch(site -> site.id() == home.nextSiteId())) {
        changes.add(home.moved().toChange());
      }
    }
    Site own = directory.own();
    if (own != null
        && own.state() == Site.State.LEAVING
        && reached.containsAll(directory.others())) {
      changes.add(own.in(Site.State.DRAINED).toChange());
    }
    return changes;
  }
}
