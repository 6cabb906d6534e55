/**
 * {@code cartwheel init}: turns a list of hosts into settings files and certificates for each
 * machine. It opens no connection and resolves no name, so it can run on any machine.
 *
 * <p>May import {@code settings}, {@code support}, {@code tls} and the cluster's {@code ring}.
 * Start with {@link io.cartwheel.server.setup.SetupDirectory}.
 */
@NullMarked
package io.cartwheel.server.setup;

import org.jspecify.annotations.NullMarked;
