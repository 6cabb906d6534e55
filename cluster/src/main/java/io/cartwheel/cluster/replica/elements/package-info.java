/**
 * The collections that a node stores: their indexes, which follow every staged element and are
 * committed with it; the comparison with a peer's, range by range; the choice between the packed
 * and the unpacked form ({@code KeyLayout}); and the clearing away of what lies below a floor.
 * Small collections change as whole records ({@code WholePacks}). Begin with {@link
 * io.cartwheel.cluster.replica.elements.ElementShard}, which joins the cache ({@code
 * ResidentKeys}), the write path ({@code ElementCommits}) and the background work ({@code
 * ElementUpkeep}).
 *
 * <p>May import {@code replica.rows}, {@code shard}, {@code collection}, and all below them.
 */
package io.cartwheel.cluster.replica.elements;
