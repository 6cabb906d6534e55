/**
 * The commands that publish and subscribe.
 *
 * <p>May import {@code command}, its {@code plan}, {@code push} and {@code protocol}. Start with {@link io.cartwheel.resp.command.pubsub.PubSubCommands}.
 */
package io.cartwheel.resp.command.pubsub;
