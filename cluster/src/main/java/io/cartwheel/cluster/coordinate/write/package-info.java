/**
 * Writes, from the node that a client speaks to until the last owner has the row. {@link
 * io.cartwheel.cluster.coordinate.write.WriteTurns} takes a client's write if this node is the
 * first owner; else {@code ForwardOperation} finds the node that coordinates it, and there it waits
 * for its turn in {@code WriteTurns}. {@code UsualPut} stamps it and counts who has the row, if
 * nothing is out of the ordinary; {@code UsualPuts} sends the rows of a turn together. Else {@code
 * PutOperation} stamps it, and {@code StampedWrites} and {@code Replication} bring the row to its
 * owners. {@code Attempts}, {@code KeyQueues}, {@code Stamping} and {@code WriteQuorum} decide, and
 * send nothing; so does {@code Handback}, when an owner returns.
 *
 * <p>Where the bytes of clients and peers wait, and what limits them. Counts apply to each shard,
 * in {@code CoordinatorSettings.Limits}; rooms are shared by all shards, in {@code
 * CoordinatorSettings.Rooms}:
 *
 * <table>
 * <caption>Bytes that wait</caption>
 * <tr><th>where</th><th>bound</th><th>past it</th></tr>
 * <tr><td>writes, a {@code Relay}'s too, from their arrival to their answer: {@code PendingWrite},
 *     {@code KeyQueues}</td>
 *     <td>{@code requestsInFlight}, {@code writesPerKey}; room {@code writes}</td>
 *     <td>BUSY</td></tr>
 * <tr><td>answered writes until their last owners have them: {@code Replication}</td>
 *     <td>{@code lingeringWrites}; room {@code lingering}</td>
 *     <td>those owners are left to hints and repair</td></tr>
 * <tr><td>answers kept for duplicated messages: {@code RecentAttempts}</td>
 *     <td>the request timeout, and a count; room {@code answers}</td>
 *     <td>past the count BUSY; without room a duplicate is told that its write may have taken
 *     effect</td></tr>
 * <tr><td>answers to peers' writes until they are sent: {@code Replies}</td>
 *     <td>room {@code replies}, taken before a write is executed</td>
 *     <td>BUSY, and it is not executed</td></tr>
 * </table>
 *
 * <p>While this node's storage engine takes no writes, they are refused at once and go to the next
 * owner.
 *
 * <p>May import {@code operation} and {@code read}. Start with {@code WriteTurns}, then {@code
 * PutOperation}.
 */
package io.cartwheel.cluster.coordinate.write;
