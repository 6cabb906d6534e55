/**
 * Commands on keys of any type: deletion, expiry, copying and renaming, and walking through all of
 * them.
 *
 * <p>May import {@code command}, {@code command.argument}, {@code command.plan}, {@code
 * command.type}, {@code command.update}, {@code command.walk}, {@code command.collection} and the
 * types of collections, {@code protocol}, and the cluster's {@code collection}, {@code request},
 * {@code ring} and {@code version}. Start with {@link io.cartwheel.resp.command.keys.KeyCommands}.
 */
package io.cartwheel.resp.command.keys;
