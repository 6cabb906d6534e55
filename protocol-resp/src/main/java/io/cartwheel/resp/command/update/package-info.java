/**
 * What write commands do to a key, decided at its coordinator: pure records, and the bytes in which
 * they travel from the node that took the command to the node that runs it. Here are the updates
 * that concern keys of any type; those of strings are with the commands on strings.
 *
 * <p>A command is parsed where it arrives, and becomes an update only if every check of its syntax
 * has passed. A time to live stays a {@link io.cartwheel.cluster.version.RelativeExpiry} until the
 * update is executed.
 *
 * <p>May import {@code protocol}, and the cluster's {@code request} and {@code version}. Start with
 * {@link io.cartwheel.resp.command.update.KeyUpdate} and {@link
 * io.cartwheel.resp.command.update.UpdateCode}.
 */
package io.cartwheel.resp.command.update;
