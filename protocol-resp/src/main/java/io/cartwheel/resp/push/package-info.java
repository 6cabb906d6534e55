/**
 * What clients are told without having asked just then: published messages, keyspace notifications,
 * and that what they have read is out of date.
 *
 * <p>A connection has its {@code Subscriptions} and its {@code Tracker}; the node finds them
 * through {@code Channels} and {@code Trackers}. {@code PushRouter} joins these to the other nodes,
 * and hands the calls for blocked clients to {@code WaitQueues}. The {@code TrackingTable} has the
 * readers of each key, among them the {@code TentativeReads} of running scripts.
 *
 * <p>May import {@code protocol}, and the cluster's {@code collection}, {@code memory}, {@code
 * request}, {@code ring} and {@code version}. Start with {@link io.cartwheel.resp.push.PushRouter}.
 */
package io.cartwheel.resp.push;
