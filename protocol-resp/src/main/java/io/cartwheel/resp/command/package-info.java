/**
 * What a command is: its entry in the table as data ({@code CommandSpec}), the words that a client
 * has sent ({@code Call}), and the {@code Handler} that turns these into a {@code Plan}; and what
 * commands may use of the node that they run on ({@code Services}).
 *
 * <p>The commands themselves are in the packages below, a group in each. These import this one and
 * what reads arguments, carries out plans and walks the ring, and never each other; only bitmaps
 * and HyperLogLogs are kept in strings.
 *
 * <p>May import {@code command.flush}, {@code command.plan}, {@code metrics}, {@code protocol}, and
 * the cluster's {@code request}, {@code node} and {@code ring}. Start with {@link
 * io.cartwheel.resp.command.CommandSpec}.
 */
package io.cartwheel.resp.command;
