package io.cartwheel.cluster.ring;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A node that has called at the peer port and failed the handshake. Its name and role are what it
 * claims: it has proved neither.
 *
 * @param host the IP address from which it has called
 * @param name null if the handshake has ended before the peer told it, as when TLS fails
 */
@NullMarked
public record RefusedPeer(String host, @Nullable NodeName name, boolean isGateway) {}
