/**
 * Tells clients that what they have read is out of date.
 *
 * <p>A reader's node asks the owners of the key ({@code TrackOperation}). Every owner tells of the
 * changes that it stores ({@code TrackedKeys}), and the reader's node makes one notice of them
 * ({@code Changes}), or of a whole burst ({@code ChangeBursts}). {@code TrackingSweep} frees the
 * keys whose readers have left.
 *
 * <p>May import {@code delivery} and {@code route}. Start with {@link
 * io.cartwheel.cluster.bus.tracking.TrackedKeys}.
 */
package io.cartwheel.cluster.bus.tracking;
