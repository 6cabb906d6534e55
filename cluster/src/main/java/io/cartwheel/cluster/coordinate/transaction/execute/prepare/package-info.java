/**
 * The decisions before a commit record is sent: who witnesses it, which strings enter it as
 * patches, whether it is synced, and whether its quorums can be reached.
 *
 * <p>May import {@code workspace} and {@code context}. Start with {@code CommitCheck}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction.execute.prepare;

import org.jspecify.annotations.NullMarked;
