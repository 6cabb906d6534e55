package io.cartwheel.cluster.site;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What operators do with sites. A change reports null once this site has stored it, or else why it
 * was refused. Safe for use by all threads.
 */
public interface SiteAdmin extends SiteWait {
  /** A longer lag is worth an operator's attention. */
  long WORRYING_LAG_MILLIS = 30_000;

  /**
   * @param state null if this cluster is no site
   * @param sharedVersion the cluster version that is active at all sites
   * @param refusals why nodes that answer at site ports are not linked
   */
  record Status(
      String name,
      long id,
      Site.@Nullable State state,
      int sharedVersion,
      List<Link> links,
      List<HomeStatus> homes,
      List<Difference> differences,
      List<String> refusals) {}

  /**
   * @param nodes of the other site that this node hears from
   * @param lagMillis that site may lack this site's writes of the last so many milliseconds
   * @param toSend partitions that this site has yet to compare and send
   * @param toReceive the same in the opposite direction
   * @param downReason why this node hears nothing from that site; null if it does
   */
  record Link(
      Site site,
      int nodes,
      long lagMillis,
      int toSend,
      int toReceive,
      boolean agreesOnCaches,
      @Nullable String downReason) {}

  /** A setting of some keys that another site does not share. */
  record Difference(
      String site, int database, String prefix, String setting, String here, String there) {}

  /**
   * @param nextSite null unless the home is moving
   */
  record HomeStatus(int database, String prefix, String site, @Nullable String nextSite) {}

  /**
   * @param mayPass whether it can end without an operator
   */
  record UpgradeObstacle(String reason, boolean mayPass) {}

  Status status();

  ReadOnlyKeys readOnlyKeys();

  /** For how long a site may lack the writes of those that take the keys with a prefix now. */
  long lagOfHomeMillis(int database, String prefix, String name);

  /** Null if all nodes of the other sites are known to support a cluster version. */
  @Nullable UpgradeObstacle obstacleTo(int version);

  /** Records this site's active version, and with it the shared one if no other site is behind. */
  void announceVersion(Consumer<@Nullable String> done);

  /** Lets a cluster join; for one that is a site already, replaces its seeds. */
  void add(
      String name,
      long id,
      List<String> seeds,
      boolean allowsSiblings,
      Consumer<@Nullable String> done);

  /**
   * Looks for the sites at which this cluster has been added. It must have no rows, and takes no
   * writes from then on. Its system database is emptied, so the caller checks for users and
   * functions.
   */
  void join(List<String> seeds, boolean allowsSiblings, Consumer<@Nullable String> done);

  /**
   * @param name this cluster's own undoes its {@link #join}
   * @param isForced whether to go on without the writes that the site has yet to send
   */
  void remove(String name, boolean isForced, Consumer<@Nullable String> done);

  /**
   * @param name null to make the keyspace writable at all sites
   */
  void moveHome(
      int database,
      String prefix,
      @Nullable String name,
      boolean isForced,
      Consumer<@Nullable String> done);
}
