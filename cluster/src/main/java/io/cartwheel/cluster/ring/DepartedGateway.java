package io.cartwheel.cluster.ring;

import org.jspecify.annotations.NullMarked;

/**
 * A gateway that has held a lease from this member in the last day, and holds none now.
 *
 * @param address the IP address of its machine, with its port for clients
 * @param agoMillis since its link has closed
 * @param isLost false if it has stopped cleanly, has a successor, or was dismissed
 */
@NullMarked
public record DepartedGateway(NodeName name, String address, long agoMillis, boolean isLost) {}
