/**
 * The sizes at which other code paths begin: pages, steps, slices, chunks and batches. They enter
 * by constructor, so that a simulation can make them tiny, and see which of them were crossed.
 *
 * <p>May import nothing of Cartwheel, and any package may import it. Start with {@link
 * io.cartwheel.cluster.threshold.Thresholds}.
 */
package io.cartwheel.cluster.threshold;
