/**
 * DUMP and RESTORE, by which keys move to a Redis and back. The format is in {@code rdb}.
 *
 * <p>May import {@code command}, {@code command.argument}, {@code command.plan}, {@code
 * command.type}, {@code command.update}, {@code command.collection}, {@code protocol}, {@code rdb},
 * and the cluster's {@code collection}, {@code request}, {@code ring} and {@code version}. Start
 * with {@link io.cartwheel.resp.command.dump.DumpCommands}.
 */
package io.cartwheel.resp.command.dump;
