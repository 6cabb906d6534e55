/**
 * The settings and credentials of a running node, which CONFIG shows, changes and saves.
 *
 * <p>Must not import {@code process}. Start with {@code NodeConfig}.
 */
@NullMarked
package io.cartwheel.server.config;

import org.jspecify.annotations.NullMarked;
