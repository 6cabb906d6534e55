package io.cartwheel.cluster.transport.handshake;

/**
 * What all nodes of a cluster must agree on before they talk.
 *
 * @param clusterName the cluster that the nodes belong to
 * @param partitions into which the ring is cut
 */
public record ClusterFacts(String clusterName, int partitions) {
  private static final String SITES = "(site port)";

  /** For the port on which the nodes of different clusters meet. */
  public static ClusterFacts ofSites(int partitions) {
    return new ClusterFacts(SITES, partitions);
  }

  String secretSetting() {
    return clusterName.equals(SITES) ? "site.secret" : "cluster.secret";
  }
}
