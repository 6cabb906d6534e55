/**
 * {@code cartwheel install}: installs one folder of {@code cartwheel init} on a machine with the
 * Debian package, and starts its nodes. It never stops or restarts a service that runs, and never
 * writes to a data directory.
 *
 * <p>May import {@code client}, {@code settings}, {@code setup}, {@code support} and {@code tls}.
 * Start with {@link io.cartwheel.server.install.Installer}; {@code FilePlan} decides which files
 * change.
 */
@NullMarked
package io.cartwheel.server.install;

import org.jspecify.annotations.NullMarked;
