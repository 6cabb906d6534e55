package io.cartwheel.cluster.site;

import static io.cartwheel.cluster.site.RefusedException.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceCheck;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.PrefixMap;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns RING SITE HOME into changes of the directory. Pure.
 *
 * @param time hybrid time of the command
 */
record HomeEdit(
    SiteDirectory directory, Keyspaces keyspaces, int database, String prefix, long time) {
  List<Change> moveTo(String name, boolean isForced) {
    Home home = present();
    Site next = directory.named(name);
    require(next.state() == Site.State.ACTIVE, "that site is not active");
    if (isForced) {
      return put(next.id(), next.id());
    }
    require(directory.isIn(Site.State.ACTIVE), "this site is not active");
    if (home == null) {
      requireLevel(next, directory.ownId());
      directory.others().forEach(site -> requireLevel(next, site.id()));
      return fromAllSites(next);
    }
    if (home.nextSiteId() == next.id() && home.isOf(database, prefix)) {
      return List.of();
    }
    requireHere(home);
    requireLevel(next, directory.ownId());
    return takesKeysOfOtherHomes(home) ? fromAllSites(next) : put(home.siteId(), next.id());
  }

  List<Change> remove(boolean isForced) {
    Home home = present();
    require(
        !isKeyspace() || keyspaces.at(database, prefix).consistency() == Consistency.EVENTUAL,
        "a keyspace that is not eventual must have a home");
    if (home == null) {
      return List.of();
    }
    require(home.isOf(database, prefix), "it has the home of an enclosing keyspace");
    if (!isForced) {
      List<Home> enclosing = enclosing();
      for (Home outer : enclosing) {
        require(
            !home.isMoving() && !outer.isMoving() && outer.siteId() == home.siteId(),
            "its keys would fall to the home of an enclosing keyspace; move it to site "
                + directory.nameOf(outer.nextSiteId())
                + " first");
      }
      if (enclosing.isEmpty()) {
        directory.others().forEach(this::requireEventual);
      }
    }
    return List.of(new Change.Evict(home.entryName()));
  }

  /** The keyspace's own home, or else that of an enclosing one. */
  private @Nullable Home present() {
    Home home = directory.homeOf(database, prefix.getBytes(UTF_8));
    require(
        isKeyspace() || (home != null && home.isOf(database, prefix)),
        "no keyspace has that prefix");
    return home;
  }

  private boolean isKeyspace() {
    return keyspaces.all().stream()
        .anyMatch(one -> one.database() == database && one.prefix().equals(prefix));
  }

  /** The homes that the keys have without one of their own; it can differ by database. */
  private List<Home> enclosing() {
    List<Home> found = new ArrayList<>();
    for (Home home : directory.homes()) {
      if (home.covers(database, prefix.getBytes(UTF_8)) && !home.isOf(database, prefix)) {
        found.add(home);
        break;
      } else if (database == Database.ALL
          && prefix.startsWith(home.prefix())
          && !prefix.equals(home.prefix())) {
        found.add(home);
      }
    }
    return found;
  }

  private boolean takesKeysOfOtherHomes(Home present) {
    return !present.isOf(database, prefix) && enclosing().size() > 1;
  }

  /** Another site's view can be stale, and two sites would then hand over to different ones. */
  private void requireHere(Home home) {
    if (home.isMoving()) {
      throw new RefusedException("the home is moving already; wait for that, or add FORCE", true);
    }
    require(
        home.siteId() == directory.ownId(),
        "move a home at its present site, "
            + directory.nameOf(home.siteId())
            + ", or add FORCE if that is gone");
  }

  private void requireLevel(Site next, long writerId) {
    PrefixMap<Consistency> offered = levelsAt(next.id());
    PrefixMap<Consistency> promised = levelsAt(writerId);
    if (offered == null && directory.isAnnouncing()) {
      throw new RefusedException("that site has yet to announce its keyspaces", true);
    }
    String refusal =
        offered == null || promised == null
            ? null
            : KeyspaceCheck.ofHome(governed(promised), offered, next.name());
    if (refusal != null) {
      throw new RefusedException(refusal, true);
    }
  }

  private void requireEventual(Site site) {
    PrefixMap<Consistency> levels = levelsAt(site.id());
    if (levels != null
        && governed(levels).rules().stream()
            .anyMatch(rule -> rule.value() != Consistency.EVENTUAL)) {
      throw new RefusedException(
          "the keyspace is not eventual at site " + site.name() + ", so it must have a home", true);
    }
  }

  private @Nullable PrefixMap<Consistency> levelsAt(long siteId) {
    if (siteId == directory.ownId()) {
      return PrefixMap.from(keyspaces, Keyspace::consistency);
    }
    SiteProfile profile = directory.profiles().get(siteId);
    return profile == null ? null : profile.levels();
  }

  /** The levels of the keys that this home governs, and the lowest level for all others. */
  private PrefixMap<Consistency> governed(PrefixMap<Consistency> levels) {
    List<PrefixMap.Rule<Boolean>> homes =
        new ArrayList<>(List.of(new PrefixMap.Rule<>(database, prefix, true)));
    directory.homes().stream()
        .filter(home -> !home.isOf(database, prefix))
        .forEach(home -> homes.add(new PrefixMap.Rule<>(home.database(), home.prefix(), false)));
    return levels.combine(
        PrefixMap.of(false, homes),
        (level, isGoverned) -> isGoverned ? level : Consistency.EVENTUAL);
  }

  /** Until all sites announce their profiles, only this site can be made to hand over. */
  private List<Change> fromAllSites(Site next) {
    return put(directory.isAnnouncing() ? Home.ALL_SITES : directory.ownId(), next.id());
  }

  private List<Change> put(long fromId, long toId) {
    return List.of(new Home(database, prefix, time, fromId, toId).toChange());
  }
}
