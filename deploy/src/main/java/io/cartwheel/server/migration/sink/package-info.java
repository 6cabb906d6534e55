/**
 * Where copied keys go: a server, an RDB file, or nowhere for a dry run. Every source hands its
 * keys to a {@link io.cartwheel.server.migration.sink.Transfer}, which does the accounting and
 * passes them on to a {@link io.cartwheel.server.migration.sink.KeySink}.
 *
 * <p>May import {@code client}, {@code report}, the types' descriptors, {@code resp.transfer},
 * {@code resp.protocol}, {@code resp.rdb}, and {@code cluster.collection} for the order of
 * elements.
 */
package io.cartwheel.server.migration.sink;
