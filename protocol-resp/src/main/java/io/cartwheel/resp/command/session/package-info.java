/**
 * The state of a connection that commands read and change: its identity and options, the open
 * transaction, watched keys, and the command in which it blocks.
 *
 * <p>Start with {@code Client}.
 */
package io.cartwheel.resp.command.session;
