package io.cartwheel.cluster.site;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What operators do with sites. A change reports null once this site has stored it, or else why it
 * was refused. Safe for use by all threads.
 */
public interface SiteAdmin {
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
      List<String> refusals) {}

  /**
   * @param nodes of the other site that this node hears from
   * @param lagMillis that site may lack this site's writes of the last so many milliseconds
   * @param toSend partitions that this site has yet to compare and send
   * @param toReceive the same in the opposite direction
   */
  record Link(
      Site site, int nodes, long lagMillis, int toSend, int toReceive, boolean agreesOnCaches) {}

  /**
   * @param nextSite null unless the home is moving
   */
  record HomeStatus(int database, String prefix, String site, @Nullable String nextSite) {}

  /**
   * @param mayPass whether it can end without an operator
   */
  record UpgradeObstacle(String reason, boolean mayPass) {}

  Status status();

  /** Null if all nodes of the other sites are known to support a cluster version. */
  @Nullable UpgradeObstacle obstacleTo(int version);

  /** Lets a cluster join; for one that is a site already, replaces its seeds. */
  void add(
      String name,
      long id,
      List<String> seeds,
      boolean allowsSiblings,
      Consumer<@Nullable String> done);

  /**
   * Looks for the sites at which this cluster has been added. The caller checks that it is empty.
   */
  void join(List<String> seeds, boolean allowsSiblings, Consumer<@Nullable String> done);

  /**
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

  /** Reports how many sites have all writes acknowledged here so far, once they are enough. */
  void await(int sites, long timeoutMillis, IntConsumer done);
}
