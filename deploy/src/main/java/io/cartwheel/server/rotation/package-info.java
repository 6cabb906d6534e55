/**
 * {@code cartwheel rotate} and {@code init --recover}: the routines in which a directory of {@code
 * init} meets the running cluster. They use only commands that an operator could type.
 *
 * <p>May import {@code client}, {@code settings}, {@code setup}, {@code support} and {@code tls}.
 * Start with {@link io.cartwheel.server.rotation.Rotation}; the README of {@code setup} has the
 * stages.
 */
@NullMarked
package io.cartwheel.server.rotation;

import org.jspecify.annotations.NullMarked;
