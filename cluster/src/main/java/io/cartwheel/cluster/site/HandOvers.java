package io.cartwheel.cluster.site;

import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.request.SystemDatabase.Change;
import java.util.ArrayList;
import java.util.List;

/**
 * The steps that wait until other sites have all writes of this one: passing a home on, yielding to
 * a first home, and leaving. Each can be repeated, so any node can take over. On the first shard's
 * loop.
 */
final class HandOvers {
  /** A hand-over starts again after this long, with whatever else has become due. */
  private static final long BARRIER_MILLIS = 60_000;

  private final SiteView view;
  private final SystemDatabase system;
  private final SiteBarriers barriers;
  private boolean isUnderWay;

  HandOvers(SiteView view, SystemDatabase system, SiteBarriers barriers) {
    this.view = view;
    this.system = system;
    this.barriers = barriers;
  }

  void advance() {
    SiteDirectory before = view.directory();
    if (!isUnderWay && !changes(before.others()).isEmpty()) {
      isUnderWay = true;
      // An empty write brings the directory to all reachable members, which then refuse writes.
      system.write(
          contents -> List.of(),
          result -> {
            if (result.failure() == null) {
              awaitBarrier(before);
            } else {
              isUnderWay = false;
            }
          });
    }
  }

  private void awaitBarrier(SiteDirectory before) {
    barriers.await(
        reached -> !isCurrent(before) || !changes(reached).isEmpty(),
        BARRIER_MILLIS,
        reached ->
            system.write(
                contents -> isCurrent(before) ? changes(reached) : List.of(),
                result -> isUnderWay = false));
  }

  private boolean isCurrent(SiteDirectory before) {
    SiteDirectory now = view.directory();
    return before.all().equals(now.all()) && before.homes().equals(now.homes());
  }

  /** What this site can give up once those sites have all its writes. */
  private List<Change> changes(List<Site> reached) {
    SiteDirectory directory = view.directory();
    List<Change> changes = new ArrayList<>();
    List<Long> released = new ArrayList<>();
    for (Home home : directory.homes()) {
      if (reached.stream().noneMatch(site -> site.id() == home.nextSiteId())) {
        continue;
      }
      if (home.siteId() == directory.ownId()) {
        changes.add(home.moved().toChange());
      } else if (home.isFirst() && !directory.hasReleased(directory.ownId(), home)) {
        released.add(home.time());
      }
    }
    SiteProfile profile = directory.ownProfile();
    if (profile != null && !released.isEmpty()) {
      changes.add(profile.releasing(released).toChange(directory.ownId()));
    }
    Site own = directory.own();
    if (own != null && own.state() == Site.State.LEAVING && mayLeave(directory, reached)) {
      changes.add(own.in(Site.State.DRAINED).toChange());
    }
    return changes;
  }

  private static boolean mayLeave(SiteDirectory directory, List<Site> reached) {
    return reached.stream().anyMatch(site -> site.state() == Site.State.ACTIVE)
        && directory.others().stream()
            .allMatch(site -> reached.contains(site) || directory.isUnmet(site));
  }
}
