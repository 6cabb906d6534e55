/**
 * RING: what operators ask of the ring. The answers have a line for each item, of {@code
 * name=value} pairs.
 *
 * <p>May import {@code command}, {@code command.argument}, {@code command.plan}, {@code
 * command.type}, {@code protocol}, and the cluster's {@code antientropy}, {@code handoff}, {@code
 * node} and {@code ring}. Start with {@link io.cartwheel.resp.command.ring.RingCommands}.
 */
package io.cartwheel.resp.command.ring;
