/**
 * The command line, on picocli. A subcommand is one annotated class, listed in {@code Cli}; its
 * help, its shell completion, and its parts of the man page and of docs/reference/tools.md come
 * from the annotations and from {@code help.conf}. Run deploy/bin/reference after you change them.
 *
 * <p>May import everything but {@code io.cartwheel.server} itself, whose {@code Main} supplies what
 * starts a node. Start with {@code Cli}.
 */
package io.cartwheel.server.cli;
