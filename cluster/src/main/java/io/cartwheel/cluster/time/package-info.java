/**
 * Agreement on the time. A node runs on <em>cluster time</em>, its monotonic clock plus an offset,
 * and each member's wall clock is only a vote on that offset.
 *
 * <p>{@code MemberClocks} turns heartbeats into a {@code PeerClock} for each peer. {@code
 * ClockVotes} counts the fresh ones, and {@code TimeKeeper} decides when the offset follows them.
 * {@code ClockLeads} reconciles hybrid clocks that are far apart, and {@code ClockVerdict} names
 * the wrong wall clocks.
 *
 * <p>May import {@code message} and the floors below. Start with {@link
 * io.cartwheel.cluster.time.MemberClocks}.
 */
package io.cartwheel.cluster.time;
