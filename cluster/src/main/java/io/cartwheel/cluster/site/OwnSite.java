package io.cartwheel.cluster.site;

import org.jspecify.annotations.Nullable;

/** Where this cluster is in its life as a site. Needs no site port. Safe for use by all threads. */
public record OwnSite(SiteView view) {
  /**
   * True from an accepted JOIN until the site is filled. A candidate without seeds is still
   * checking that it is empty, and may turn out to be a cluster in service.
   */
  public boolean lacksData() {
    return view.isFilling() || view.directory().isWaitingToJoin();
  }

  /**
   * Says that this node lacks routes to other sites that another member has; null if it does not.
   */
  public @Nullable String missingRoutes() {
    return view.isLinked() ? view.fitness().routeWarning() : null;
  }

  /** For a member without a site port: says that it needs one; null if it does not. */
  public @Nullable String missingPort() {
    return view.isLinked()
        ? "has no site port, although sites are linked; give it the other members' site settings"
        : null;
  }

  /** Says that another site refuses this one for its old disks; null if none does. */
  public @Nullable String rollback() {
    return view.directory().others().stream()
        .filter(view::findsThisSiteOutdated)
        .findFirst()
        .map(OwnSite::refusalBy)
        .orElse(null);
  }

  static String refusalBy(Site other) {
    return "site " + other.name() + " refuses this site, which runs on old copies of its disks";
  }

  /**
   * Says that an operator has removed this site, which may still be sending its last writes; null
   * if none has.
   */
  public @Nullable String removal() {
    SiteDirectory directory = view.directory();
    Site own = directory.own();
    if (own != null && own.state().compareTo(Site.State.LEAVING) >= 0) {
      return "this site has been removed, and takes no writes";
    }
    return directory.others().stream()
        .filter(view::hasRemovedThisSite)
        .findFirst()
        .map(site -> "site " + site.name() + " has removed this site, and takes none of its writes")
        .orElse(null);
  }
}
