/**
 * The web console: its static files, and the JSON interface that they call. The browser code is in
 * the resources of this package.
 *
 * <p>The console reads and writes keys as an ordinary client of this node, with the credentials of
 * its user. What no command tells, it gets from all nodes through the cluster's {@code Inspector}.
 * It works only while a page is open, on threads of its own.
 *
 * <p>The node repeats the doctor's checks five seconds after they have ended, once for all
 * browsers, over the peer ports. The charts' percentiles come from the sum of the nodes'
 * histograms, can be up to 9 % too high, and leave out commands that can block.
 *
 * <p>The console's commands count in the metrics, show in MONITOR, and need a free connection
 * within maxclients. They are left out of the slow log and the hot keys. A page shows the first 64
 * KB of a string and 2 KB of an element, and cannot open a key whose name has more than 4 KB. The
 * slow log has 50 entries of each node, and 200 in all. The browser keeps a password for its tab
 * only.
 *
 * <p>A merge is refused if the key has been deleted meanwhile, or has got another type or expiry.
 * After any other write, keeping a sibling is refused, and a new value becomes a sibling of that
 * write. A kept sibling stays exactly as it is, whatever its size and encoding.
 *
 * <p>May import {@code doctor}, {@code http}, {@code monitoring} and {@code migration.report}.
 * Start with {@link io.cartwheel.server.console.Console}.
 */
package io.cartwheel.server.console;
