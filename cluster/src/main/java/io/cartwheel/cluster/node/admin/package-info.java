/**
 * What front ends and operators see of a node, and what they can ask it to do.
 *
 * <p>Imports nothing else of {@code node}. Start with {@code RingView} and {@code RingAdmin}.
 */
@NullMarked
package io.cartwheel.cluster.node.admin;

import org.jspecify.annotations.NullMarked;
