/**
 * Reads the keys of a running server with SCAN, follows their changes, and compares two servers.
 * The server may be a Redis, for an import, or Cartwheel, for an export. Start with {@link
 * io.cartwheel.server.migration.live.LiveCopy} and {@link
 * io.cartwheel.server.migration.live.Verification}.
 *
 * <p>May import {@code client}, {@code report}, {@code sink}, the types' descriptors, {@code
 * resp.transfer}, {@code resp.protocol} and {@code resp.rdb}.
 */
@NullMarked
package io.cartwheel.server.migration.live;

import org.jspecify.annotations.NullMarked;
