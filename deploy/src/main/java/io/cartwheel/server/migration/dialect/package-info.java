/**
 * Translates the commands that Redis and Valkey write to replicas and to append-only files into
 * commands that Cartwheel accepts from a client. Start with {@link
 * io.cartwheel.server.migration.dialect.Dialect}.
 *
 * <p>May import {@code client}, {@code report} and {@code cluster.ring}.
 */
@NullMarked
package io.cartwheel.server.migration.dialect;

import org.jspecify.annotations.NullMarked;
