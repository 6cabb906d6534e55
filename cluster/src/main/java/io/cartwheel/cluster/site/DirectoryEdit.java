package io.cartwheel.cluster.site;

import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Turns an operator's command into changes of the directory. Pure.
 *
 * @param time hybrid time of the command
 */
record DirectoryEdit(
    SystemDatabase.Contents contents,
    SiteDirectory directory,
    Keyspaces keyspaces,
    int clusterVersion,
    long time) {
  /** Every node connects to every node of every other site. */
  static final int MAX_SITES = 8;

  private static final String SAME_ID =
      "; a cluster founded by a single node takes its id from node.name";

  /** The command changes nothing; the message is for the operator. */
  static final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    RefusedException(String message) {
      super(message);
    }
  }

  /**
   * @param founder this cluster, in case it is no site yet
   */
  List<Change> add(Site founder, Site added, boolean allowsSiblings) {
    require(
        Site.isValidName(added.name()),
        "a site's name has up to 32 lower-case letters, digits and dashes, and begins with a letter");
    require(
        added.id() != 0 && added.id() != directory.ownId(),
        "give the id that RING SITE STATUS shows at the other cluster" + SAME_ID);
    Site known = directory.find(added.id());
    if (known != null) {
      require(
          known.state() != Site.State.REMOVED,
          "that cluster has been removed, and can return only as a new, empty one" + SAME_ID);
      require(
          known.name().equals(added.name()), "that cluster is the site " + known.name() + SAME_ID);
      return List.of(known.at(added.seeds()).toChange());
    }
    require(
        directory.own() == null || directory.isIn(Site.State.ACTIVE), "this site is not active");
    require(
        directory.find(added.name()) == null && !added.name().equals(founder.name()),
        "there is a site of that name already");
    require(
        directory.others().size() + 1 < MAX_SITES, "there can be at most " + MAX_SITES + " sites");
    requireNewest(allowsSiblings);
    List<Change> changes = new ArrayList<>(List.of(added.toChange()));
    if (directory.own() == null) {
      changes.add(founder.toChange());
    }
    // A cluster that has stood alone may have rows of its active version.
    changes.addAll(directory.versions().due(founder.id(), clusterVersion, directory.others()));
    for (Keyspace keyspace : keyspaces.all()) {
      if (directory.others().isEmpty() && keyspace.consistency() != Consistency.EVENTUAL) {
        changes.add(
            new Home(keyspace.database(), keyspace.prefix(), time, founder.id(), founder.id())
                .toChange());
      }
    }
    if (directory.own() == null) {
      // A restored copy has the entries of its original, which must not come into effect.
      SortedSet<String> stale = new TreeSet<>(contents.under(SiteDirectory.PREFIX).keySet());
      changes.forEach(change -> stale.remove(change.name()));
      stale.forEach(name -> changes.add(new Change.Evict(name)));
    }
    return changes;
  }

  List<Change> join(List<String> seeds, boolean allowsSiblings) {
    require(directory.own() == null, "this cluster is a site already");
    require(
        contents.under(Site.PREFIX).isEmpty(),
        "this cluster is a restored copy of a site; join with a new one");
    requireNewest(allowsSiblings);
    return List.of(directory.join(seeds));
  }

  private void requireNewest(boolean allowsSiblings) {
    for (Keyspace keyspace : keyspaces.all()) {
      require(
          allowsSiblings
              || keyspace.conflicts() == Keyspace.Conflicts.NEWEST
              || keyspace.consistency() != Consistency.EVENTUAL,
          "keyspace '"
              + keyspace.prefix()
              + "' shows siblings, which are routine between sites; set its conflicts to newest, or add SIBLINGS");
    }
  }

  List<Change> remove(String name, boolean isForced) {
    Site site = named(name);
    require(site.id() != directory.ownId(), "remove a site at one of those that stay");
    require(
        directory.isIn(Site.State.ACTIVE) || (isForced && directory.isIn(Site.State.JOINING)),
        "this site is not active");
    for (Home home : directory.homes()) {
      require(
          home.siteId() != site.id() && home.nextSiteId() != site.id(),
          "that site is the home of '" + home.prefix() + "'; move it first with RING SITE HOME");
    }
    boolean isDone = isForced || site.state() == Site.State.DRAINED;
    return List.of(site.in(isDone ? Site.State.REMOVED : Site.State.LEAVING).toChange());
  }

  List<Change> moveHome(int database, String prefix, @Nullable String name, boolean isForced) {
    Keyspace keyspace =
        keyspaces.all().stream()
            .filter(one -> one.database() == database && one.prefix().equals(prefix))
            .findAny()
            .orElse(null);
    Home home = directory.homeOf(database, prefix.getBytes(StandardCharsets.UTF_8));
    boolean isInherited =
        home != null && !(home.database() == database && home.prefix().equals(prefix));
    require(keyspace != null || (home != null && !isInherited), "no keyspace has that prefix");
    if (name == null) {
      require(
          keyspace == null || keyspace.consistency() == Consistency.EVENTUAL,
          "a keyspace that is not eventual must have a home");
      require(!isInherited, "it has the home of an enclosing keyspace");
      return home == null ? List.of() : List.of(new Change.Evict(home.entryName()));
    }
    Site next = named(name);
    require(next.state() == Site.State.ACTIVE, "that site is not active");
    if (home == null || isForced) {
      return List.of(new Home(database, prefix, time, next.id(), next.id()).toChange());
    }
    if (home.nextSiteId() == next.id() && !isInherited) {
      return List.of();
    }
    require(!home.isMoving(), "the home is moving already; wait for that, or add FORCE");
    // Another site's view can be stale, and two sites would then hand over to different ones.
    require(
        home.siteId() == directory.ownId(),
        "move a home at its present site, "
            + directory.nameOf(home.siteId())
            + ", or add FORCE if that is gone");
    return List.of(new Home(database, prefix, time, home.siteId(), next.id()).toChange());
  }

  private Site named(String name) {
    Site site = directory.find(name);
    if (site == null) {
      throw new RefusedException("no site has that name");
    }
    return site;
  }

  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new RefusedException(otherwise);
    }
  }
}
