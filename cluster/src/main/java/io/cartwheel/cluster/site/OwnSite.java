package io.cartwheel.cluster.site;

/** Where this cluster is in its life as a site. Needs no site port. Safe for use by all threads. */
public record OwnSite(SiteView view) {
  /**
   * True from an accepted JOIN until the site is filled. A candidate without seeds is still
   * checking that it is empty, and may turn out to be a cluster in service.
   */
  public boolean awaitsData() {
    SiteDirectory directory = view.directory();
    return directory.isIn(Site.State.JOINING)
        || (directory.isCandidate() && !directory.givenSeeds().isEmpty());
  }

  /** Whether an operator has removed this site, which may still be sending its last writes. */
  public boolean isRemoved() {
    Site own = view.directory().own();
    return own != null && own.state().compareTo(Site.State.LEAVING) >= 0;
  }
}
