/**
 * The {@code preStop} hook of a member's pod. {@code PreStop} decides when the pod may end, by the
 * scale of its StatefulSet ({@code ScaleApi}) and the state of its node ({@code PodNode}).
 *
 * <p>May import {@code client}, {@code tls} and {@code support}. Start with {@link
 * io.cartwheel.server.kubernetes.PreStop}.
 */
@NullMarked
package io.cartwheel.server.kubernetes;

import org.jspecify.annotations.NullMarked;
