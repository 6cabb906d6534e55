package io.cartwheel.cluster.site;

import io.cartwheel.cluster.transport.Network;

/**
 * How a node meets the nodes of other sites.
 *
 * @param address {@code host:port} at which they reach it
 * @param terms the settings that must be equal at all sites, as text
 */
public record SitePort(Network network, String siteName, String address, String terms) {}
