package io.cartwheel.cluster.ring;

/**
 * A node as the others know it.
 *
 * @param name unique in the cluster
 * @param dataId random id of its data directory; a node that comes back with another id has lost
 *     its disk
 * @param peerAddress {@code host:port} at which peers reach it; see {@link #isGateway}
 * @param respAddress {@code host:port} at which clients reach it
 * @param clusterAddress {@code host:port} at which clients of Redis Cluster reach it; {@code
 *     respAddress} if it has no other for them
 * @param rack neighbours on the ring are in different racks where possible; empty for none
 * @param weight its share of the partitions, relative to the others', 1 or more
 * @param tls where clients reach it over TLS
 */
public record Member(
    NodeName name,
    long dataId,
    String peerAddress,
    String respAddress,
    String clusterAddress,
    String rack,
    int weight,
    TlsAddresses tls) {
  /** Redis Cluster's word for an address that is not known. */
  private static final String NO_ADDRESS = ":0";

  /**
   * The counterparts of {@code respAddress} and {@code clusterAddress} for clients that use TLS;
   * both are empty if the node has no TLS port.
   */
  public record TlsAddresses(String resp, String cluster) {
    public static final TlsAddresses NONE = new TlsAddresses("", "");
  }

  /** A node without a TLS port. */
  public Member(
      NodeName name,
      long dataId,
      String peerAddress,
      String respAddress,
      String clusterAddress,
      String rack,
      int weight) {
    this(name, dataId, peerAddress, respAddress, clusterAddress, rack, weight, TlsAddresses.NONE);
  }

  /** A member of a restored ring that has not been met: its stored addresses are the original's. */
  public Member withoutAddresses() {
    return new Member(name, 0, NO_ADDRESS, NO_ADDRESS, NO_ADDRESS, rack, weight);
  }

  /** With the addresses that TLS clients are told; as in Redis, port 0 stands for none. */
  public Member overTls() {
    boolean hasTls = !tls.resp.isEmpty();
    String none = respAddress.substring(0, respAddress.lastIndexOf(':') + 1) + 0;
    return new Member(
        name,
        dataId,
        peerAddress,
        hasTls ? tls.resp : none,
        hasTls ? tls.cluster : none,
        rack,
        weight,
        tls);
  }

  /** False for what {@link #withoutAddresses} returns. */
  public boolean hasAddresses() {
    return !peerAddress.equals(NO_ADDRESS);
  }

  /** A gateway listens for no peer, and says so by announcing port 0. */
  public boolean isGateway() {
    return peerAddress.endsWith(":0") && hasAddresses();
  }

  /** The same node, as reached at another address. */
  public Member withPeerAddress(String other) {
    return new Member(name, dataId, other, respAddress, clusterAddress, rack, weight, tls);
  }

  Member withWeight(int other) {
    return weight == other
        ? this
        : new Member(name, dataId, peerAddress, respAddress, clusterAddress, rack, other, tls);
  }
}
