/**
 * The Helm chart and the manifests on a real Kubernetes, which the scripts in {@code
 * src/test/kubernetes} run in namespaces of this machine. {@code Kubernetes} is that cluster,
 * {@code Installation} is Cartwheel in it, and an {@code Application} is a pod that writes to
 * Cartwheel and checks its keys.
 *
 * <p>Run it as root with {@code deploy/bin/test --only kubernetes}. Start with {@code
 * KubernetesTest}.
 */
@NullMarked
package io.cartwheel.conformance.kubernetes;

import org.jspecify.annotations.NullMarked;
