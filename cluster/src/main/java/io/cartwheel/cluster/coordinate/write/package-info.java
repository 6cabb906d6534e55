/**
 * The write pipeline. Every write takes the same five stages, and a plain SET skips the second:
 *
 * <ol>
 *   <li><b>Admit.</b> {@code forward} finds the key's coordinator, and the next one when that
 *       fails. There {@code WritePipeline} admits the write and queues it by key.
 *   <li><b>Read-check.</b> {@code ReadCheck}, in {@code read}, brings the coordinator up to date.
 *   <li><b>Execute.</b> {@code execute} runs the update, versions its values and stages the rows.
 *   <li><b>Replicate.</b> {@code replicate} sends the rows to the other owners, or to fallbacks.
 *   <li><b>Acknowledge.</b> {@code ReplicatedWrites} answers once the write quorum has stored them.
 * </ol>
 *
 * <p>No stage batches messages by itself: {@link io.cartwheel.cluster.shard.Batcher} does so for
 * all. Counts are limited for each shard, and bytes for the node, by {@code CoordinatorSettings}:
 *
 * <table>
 * <caption>Where bytes wait</caption>
 * <tr><th>what</th><th>limit</th><th>past it</th></tr>
 * <tr><td>writes from their admission to their answer</td>
 *     <td>{@code requestsInFlight}, {@code writesPerKey}; budget {@code writes}</td><td>BUSY</td></tr>
 * <tr><td>acknowledged writes until their last owners have them</td>
 *     <td>{@code lingeringWrites}; budget {@code lingering}</td><td>those owners get hints</td></tr>
 * <tr><td>replies kept for duplicated messages</td><td>a count; budget {@code answers}</td>
 *     <td>BUSY; a duplicate is told that its write may have taken effect</td></tr>
 * <tr><td>replies to peers until they are sent</td><td>budget {@code replies}</td>
 *     <td>BUSY, and the write is not executed</td></tr>
 * </table>
 *
 * <p>This package has what the stages share, and may import {@code operation}. Start with {@code
 * WriteOperation} in {@code execute}.
 */
package io.cartwheel.cluster.coordinate.write;
