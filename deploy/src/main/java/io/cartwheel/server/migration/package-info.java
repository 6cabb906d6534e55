/**
 * Moves keys between Redis and Cartwheel. Everything here is a client of both sides, with blocking
 * I/O on a thread of its own, so it gets back-pressure like any client and cannot stall a node's
 * event loops. The same code runs in the command line and inside a node.
 *
 * <p>A source ({@code file} or {@code live}) hands keys to a sink ({@code sink}) part by part, and
 * {@code report} accounts for each. This package holds the jobs that a node runs: start with {@link
 * io.cartwheel.server.migration.NodeMigrations}.
 */
package io.cartwheel.server.migration;
