/**
 * Publishes the events and messages of writes in the order of each key's changes.
 *
 * <p>{@code Publications} wait in {@code KeyLines} at the coordinators of their keys, and a {@code
 * Publisher} sends them. A transaction reserves its places there ({@code AttemptPublications},
 * {@code Reservations}). The client's node learns of the arrival through {@code Receipts}. See the
 * README of {@code bus}.
 *
 * <p>{@code Expiries} tells that a key has expired, if this node is among its {@code Announcers}
 * and the owners confirm it ({@code ExpiryChecks}). See README.md.
 *
 * <p>May import {@code delivery} and {@code route}. Start with {@link
 * io.cartwheel.cluster.bus.order.Publications}.
 */
package io.cartwheel.cluster.bus.order;
