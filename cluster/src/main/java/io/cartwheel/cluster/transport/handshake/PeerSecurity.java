package io.cartwheel.cluster.transport.handshake;

import io.cartwheel.cluster.transport.tls.TlsContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a node authenticates itself and its peers. It can be replaced while the node runs.
 *
 * @param secrets the cluster's secret, and during a rotation the former one; two nodes must have
 *     one in common. The empty text stands for a cluster without a secret
 * @param tls with which the node speaks TLS if either side asks for it; null if it cannot
 * @param requiresTls whether it asks for TLS on every connection
 */
public record PeerSecurity(List<String> secrets, @Nullable TlsContext tls, boolean requiresTls) {
  static final int MAX_SECRETS = 2;

  public PeerSecurity {
    secrets = List.copyOf(secrets);
    if (secrets.isEmpty() || secrets.size() > MAX_SECRETS || (requiresTls && tls == null)) {
      throw new IllegalArgumentException(secrets.size() + " secrets, or TLS without a certificate");
    }
  }

  /** Why a node without a certificate cannot talk to one that requires TLS. */
  static String lacksCertificate(Object node) {
    return "tls-cluster is yes on the other side, but "
        + node
        + " lacks tls-cert-file, tls-key-file or tls-ca-cert-file";
  }

  @Override
  public String toString() {
    return "PeerSecurity[" + secrets.size() + " secrets, requiresTls=" + requiresTls + "]";
  }
}
