/**
 * The commands behind {@code cartwheel backup} and {@code cartwheel restore}: SNAPSHOT reads a
 * node's rows as of one moment, and RESTORER writes keys, through the ordinary write path or in
 * pages for their owners. Start with {@link io.cartwheel.resp.command.backup.KeyPart}, the unit in
 * which keys are stored and restored.
 *
 * <p>May import {@code command} and its packages {@code argument}, {@code plan}, {@code ring},
 * {@code type} and {@code update}, and {@code acl}, {@code protocol} and {@code push}.
 */
@NullMarked
package io.cartwheel.resp.command.backup;

import org.jspecify.annotations.NullMarked;
