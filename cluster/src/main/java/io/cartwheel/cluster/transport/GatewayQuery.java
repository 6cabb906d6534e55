package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.handshake.CredentialCheck;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Carries the question of a {@link CredentialCheck} to gateways. */
@NullMarked
@FunctionalInterface
public interface GatewayQuery {
  /** Suits a network without gateways, such as the one between sites. */
  GatewayQuery NONE = (gateways, question, done) -> done.accept(new TreeMap<>());

  /**
   * @param done gets the answers that have come in time, once and on any thread
   */
  void ask(List<NodeName> gateways, byte[] question, Consumer<SortedMap<NodeName, byte[]>> done);
}
