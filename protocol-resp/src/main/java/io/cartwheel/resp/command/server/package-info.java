/**
 * Commands on the server as a whole, and on what it tells of itself: INFO, CONFIG, SLOWLOG, SAVE.
 *
 * <p>May import {@code command}, {@code command.argument}, {@code command.plan}, {@code
 * command.type}, {@code command.walk}, {@code metrics}, {@code protocol}, and the cluster's {@code
 * request}, {@code node} {@code ring} and {@code version}. Start with {@link
 * io.cartwheel.resp.command.server.ServerCommands}.
 */
package io.cartwheel.resp.command.server;
