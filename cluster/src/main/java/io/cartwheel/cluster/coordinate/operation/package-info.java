/**
 * What the operations of a coordinator have in common: calls to peers, a timer, the time by which
 * they wait, and what is known of other nodes' replicas. Writes and queries also share their
 * admission ({@code PendingRequest}), their queues ({@code KeyQueues}) and the way back to whoever
 * asked ({@code Requester}).
 *
 * <p>A shard has at most {@code requestsInFlight} of its own requests under way. What they hold is
 * bounded by that, by the request timeout, and by the front end's bound on its clients; past it,
 * requests are answered BUSY.
 *
 * <p>Imports nothing else of {@code coordinate}. Start with {@link
 * io.cartwheel.cluster.coordinate.operation.Operation}.
 */
package io.cartwheel.cluster.coordinate.operation;
