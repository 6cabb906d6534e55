/**
 * Commands that concern the connection they came by, ACL, and COMMAND, which tells of the commands
 * themselves.
 *
 * <p>May import {@code acl}, {@code command}, {@code command.argument} and {@code protocol}. Start
 * with {@link io.cartwheel.resp.command.connection.ConnectionCommands}.
 */
package io.cartwheel.resp.command.connection;
