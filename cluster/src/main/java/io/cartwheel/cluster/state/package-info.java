/**
 * The state of a node as data: which conditions hold, why, and what each means for clients. The
 * probes, INFO, Sentinel, the doctor, the console, backups and exports all read it.
 *
 * <p>To add a reason, add a {@link io.cartwheel.cluster.state.Condition} and its case in {@code
 * node.StateCheck}, and run deploy/bin/reference. No reader needs a change.
 *
 * <p>May import nothing of Cartwheel. Start with {@link io.cartwheel.cluster.state.NodeState}.
 */
package io.cartwheel.cluster.state;
