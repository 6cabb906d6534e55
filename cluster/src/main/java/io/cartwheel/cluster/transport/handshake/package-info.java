/**
 * How two nodes make sure that they belong together before anything else passes between them: each
 * proves that it knows the cluster's secret, and both compare {@link
 * io.cartwheel.cluster.transport.handshake.ClusterFacts}. The dialer's side and the acceptor's side
 * are a class each; {@code Handshake} has what they say.
 *
 * <p>May import {@code frame}, {@code loop}, {@code tls}, {@code message} and the floor below.
 * Start with {@link io.cartwheel.cluster.transport.handshake.Handshake}.
 */
package io.cartwheel.cluster.transport.handshake;
