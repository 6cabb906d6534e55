/**
 * A member's part in a restore that sends keys straight to their owners; the README of {@code
 * io.cartwheel.server.backup} has the protocol. The tool carries each key to its first owner and
 * then to the others, so no member sends it to another.
 *
 * <p>May import {@code replica}, {@code request}, {@code shard} and the floors below. Start with
 * {@link io.cartwheel.cluster.restore.RestoreService}.
 */
@NullMarked
package io.cartwheel.cluster.restore;

import org.jspecify.annotations.NullMarked;
