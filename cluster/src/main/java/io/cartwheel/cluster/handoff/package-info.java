/**
 * Hinted handoff: rows that this node keeps for others go to them as soon as they can be reached.
 *
 * <p>As in Dynamo, section 4.6, a write whose owner cannot be reached goes to the next node of the
 * preference list, with a hint that names the owner; if no node takes it, the hint stays at the
 * coordinator. {@code replica.Hints} indexes the hints; this package delivers them. One rule
 * governs their removal: a hint, and a row held only for others, go once the target has answered
 * that it holds the row as an owner, on its disk, and the row has not changed since it was sent.
 *
 * <p>For each target and shard, the heap holds the rows under way: up to 256 rows of 4 MB in total
 * ({@code HintDispatcher}), and one large row ({@code LargeTransfers}). The large row travels
 * separately, so that nothing waits behind it, however long it takes or however often it is
 * refused.
 *
 * <p>Each shard delivers what it keeps ({@code HandoffShard}). {@link
 * io.cartwheel.cluster.handoff.Handoff} is all of them together: the heartbeats tell of which
 * partitions this node holds hints, and an administrator sees and controls them ({@link
 * io.cartwheel.cluster.handoff.HintsView}).
 *
 * <p>The same way goes what is to have another owner. {@code OwnershipShard} takes one partition
 * after the other to the owners that a plan wants; a {@code Handover} has the steps for one, and a
 * {@code Transfer} brings its rows.
 *
 * <p>May import {@code replica}, {@code membership}, {@code shard} and the floors below. Start with
 * {@code HandoffShard}, then {@code HintDispatcher}.
 */
package io.cartwheel.cluster.handoff;
