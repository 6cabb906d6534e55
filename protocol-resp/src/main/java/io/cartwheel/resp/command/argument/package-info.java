/**
 * Reads the words of commands: numbers, times, tokens, and the errors for words that make
 * no sense.
 *
 * <p>May import {@code command}, {@code command.plan}, {@code protocol}, and the cluster's {@code
 * ring} and {@code version}. Start with {@link io.cartwheel.resp.command.argument.Arguments}.
 */
package io.cartwheel.resp.command.argument;
