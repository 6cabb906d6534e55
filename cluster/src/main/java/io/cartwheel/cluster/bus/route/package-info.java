/**
 * The way from this node to each other one. If a link is broken, another member forwards. Members
 * report their links ({@code LinkReports}), {@code RouteMonitor} keeps the {@code Routes} up to
 * date, and each shard's {@code Router} sends along them. See the README of {@code bus}.
 *
 * <p>Imports nothing else of {@code bus}. Start with {@link io.cartwheel.cluster.bus.route.Routes}.
 */
package io.cartwheel.cluster.bus.route;
