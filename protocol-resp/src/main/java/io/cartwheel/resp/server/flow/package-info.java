/**
 * Flow control for clients. A loop admits no more commands than the cluster can answer in time
 * ({@code ConcurrencyLimiter}), and shares them fairly among its connections ({@code
 * SessionScheduler}); the rest waits unparsed or unread. {@code ReadGate} limits how far the node
 * works ahead of one client. All memory that clients cause counts against one {@code ClientBudget};
 * if back-pressure does not free it, {@code Eviction} closes the largest connections.
 *
 * <p>Imports no other package of {@code server}. Start with {@code SessionScheduler}.
 */
package io.cartwheel.resp.server.flow;
