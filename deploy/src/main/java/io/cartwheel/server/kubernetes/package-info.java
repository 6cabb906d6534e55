/**
 * The {@code preStop} hook of a member's pod. {@code PreStop} decides when the pod may end, by the
 * scale of its StatefulSet ({@code ScaleApi}) and the state of its node ({@code PodNode}).
 *
 * <p>The first of these rules that fits applies. With no replicas, no token, a namespace that is
 * being deleted, or 401, 403 or 404 from Kubernetes, the hook drains the node and stops. It stops
 * if the node does not listen, or has been silent for a minute. It waits if the login or the TLS
 * handshake fails. It stops if the node is no member, or the only one. It retires the node if the
 * pod's ordinal is at least the wanted replicas, and at least the greatest N of all keyspaces. It
 * stops if the node does not serve. It waits while Kubernetes does not answer, while other pods
 * have yet to leave the ring, and while RING OKTOSTOP refuses, unless a keyspace can never do
 * without a node. Otherwise it drains the node, lets it serve for 5 s more, and stops.
 *
 * <p>May import {@code client}, {@code tls} and {@code support}. Start with {@link
 * io.cartwheel.server.kubernetes.PreStop}.
 */
@NullMarked
package io.cartwheel.server.kubernetes;

import org.jspecify.annotations.NullMarked;
