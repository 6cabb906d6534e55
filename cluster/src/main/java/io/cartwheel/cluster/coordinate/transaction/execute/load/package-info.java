/**
 * The round trips that fill and validate a workspace. A {@code LockRound} sends each node one list
 * of keys. {@code KeyRequests} asks for each key by itself, which costs more but copes with faults.
 *
 * <p>May import {@code workspace} and {@code context}. Start with {@code WorkspaceLoader}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction.execute.load;

import org.jspecify.annotations.NullMarked;
