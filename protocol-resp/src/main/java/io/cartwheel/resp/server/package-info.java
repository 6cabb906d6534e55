/**
 * Sockets and sessions: reads commands, keeps their order, writes replies.
 *
 * <p>A loop begins no more commands than the cluster can answer in time ({@code
 * ConcurrencyLimiter}), and the connections take turns ({@code SessionScheduler}); the rest waits,
 * unparsed or unread. For each connection a few replies are gathered ahead of what it takes ({@code
 * ReadGate}). There is one limit to what all connections make the node keep ({@code ClientBudget});
 * if nothing else helps, some are closed ({@code Eviction}). A read whose long reply does not fit
 * is repeated when it does ({@code ReplyBudget}).
 *
 * <p>A long word is copied once on its way in, from the socket's buffer to the array that the
 * command gets, and a long value once on its way out, from the array that was read to the socket's
 * buffer.
 *
 * <p>May import {@code command}, {@code metrics}, {@code protocol}, Netty, the cluster's {@code
 * ring} and its event loops. Start with {@code FrontEnd}, then {@code Session}.
 */
package io.cartwheel.resp.server;
