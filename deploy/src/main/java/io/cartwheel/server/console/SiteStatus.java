package io.cartwheel.server.console;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.site.SiteAdmin;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The site that this cluster is, and the homes of keyspaces. */
record SiteStatus(String name, String state, List<Home> homes) {
  /**
   * @param database null for all
   * @param nextSite null unless the home is moving
   */
  record Home(@Nullable Integer database, String prefix, String site, @Nullable String nextSite) {}

  static SiteStatus of(SiteAdmin.Status status) {
    return new SiteStatus(
        status.name(),
        status.state() == null ? "unlinked" : status.state().name().toLowerCase(Locale.ROOT),
        status.homes().stream()
            .map(SiteStatus::shown)
            .sorted(Comparator.comparing(Home::prefix))
            .toList());
  }

  private static Home shown(SiteAdmin.HomeStatus home) {
    return new Home(
        home.database() == Database.ALL ? null : home.database(),
        home.prefix(),
        home.site(),
        home.nextSite());
  }
}
