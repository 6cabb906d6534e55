/**
 * What applications see when their own node fails, with real libraries in processes of their own.
 *
 * <p>Start with {@code ClientFailoverTest}. A {@code Rig} is the cluster with its faults. A {@code
 * Trial} takes {@code Client}s through one {@code Event}, and yields an {@code Outcome} for each.
 */
@NullMarked
package io.cartwheel.conformance.failover;

import org.jspecify.annotations.NullMarked;
