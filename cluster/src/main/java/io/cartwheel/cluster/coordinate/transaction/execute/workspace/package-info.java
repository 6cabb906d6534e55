/**
 * The keys that an attempt has read, with its changes to them. {@code KeySources} says where each
 * is read, and {@code AttemptClock} at which instant. Nothing here sends a message.
 *
 * <p>May import {@code context}. Start with {@code Workspace}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction.execute.workspace;

import org.jspecify.annotations.NullMarked;
