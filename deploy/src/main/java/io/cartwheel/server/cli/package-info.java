/**
 * The command line, on picocli. A subcommand is one annotated class, listed in {@code Cli}; its
 * help, its part of the man page and its shell completion come from the annotations.
 *
 * <p>May import everything but {@code io.cartwheel.server} itself, whose {@code Main} supplies what
 * starts a node. Start with {@code Cli}.
 */
package io.cartwheel.server.cli;
