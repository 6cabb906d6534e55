/**
 * WAIT and WAITAOF: a client waits until more owners hold its writes, or have them on their disks.
 * {@link io.cartwheel.resp.command.durability.WaitCommands} reads the words, and {@code OwnerCount}
 * asks the cluster about what the connection's {@link io.cartwheel.resp.command.plan.WriteLedger}
 * lists.
 *
 * <p>May import {@code command}, {@code argument}, {@code plan} and {@code protocol}.
 */
package io.cartwheel.resp.command.durability;
