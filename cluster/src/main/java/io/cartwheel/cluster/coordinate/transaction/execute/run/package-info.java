/**
 * Executes a transaction's commands on drafts of its workspace. A command that misses something
 * changes nothing, and runs again after a fetch. {@code Lookahead} lets that fetch serve the
 * following commands too.
 *
 * <p>May import {@code load}, {@code workspace} and {@code context}. Start with {@code Run}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction.execute.run;

import org.jspecify.annotations.NullMarked;
