package io.cartwheel.cluster.transport.handshake;

/**
 * What all nodes of a cluster must agree on before they talk.
 *
 * @param clusterName the cluster that the nodes belong to
 * @param partitions into which the ring is cut
 */
public record ClusterFacts(String clusterName, int partitions) {}
