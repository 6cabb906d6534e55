/**
 * The web console: its static files, and the JSON interface that they call. The browser code is in
 * the resources of this package.
 *
 * <p>The console reads and writes keys as an ordinary client of this node, with the credentials of
 * its user. What no command tells, it gets from all nodes through the cluster's {@code Inspector}.
 * It works only while a page is open, on threads of its own.
 *
 * <p>May import {@code doctor}, {@code http}, {@code monitoring} and {@code migration.report}.
 * Start with {@link io.cartwheel.server.console.Console}.
 */
package io.cartwheel.server.console;
