/**
 * The short run from which the JVM's archive of classes is made.
 *
 * <p>May import everything. Start with {@code TrialRun}.
 */
@NullMarked
package io.cartwheel.server.trial;

import org.jspecify.annotations.NullMarked;
