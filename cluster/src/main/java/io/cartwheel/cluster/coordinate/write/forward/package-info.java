/**
 * Gets a write to its coordinator. At the client's node, {@link
 * io.cartwheel.cluster.coordinate.write.forward.ForwardOperation} makes attempts as {@code
 * Attempts} allows. At the coordinator, {@code ForwardedWrites} takes each attempt once, by way of
 * {@code RecentAttempts}, or has a {@code Relay} pass it on to an earlier owner.
 *
 * <p>May import {@code execute}, {@code write} and {@code operation}. Start with {@code
 * ForwardOperation}.
 */
package io.cartwheel.cluster.coordinate.write.forward;
