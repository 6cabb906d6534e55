/**
 * Tests of what {@code deploy/bin/package} builds, in copies of a minimal Debian system. There is
 * no container engine: {@code Image} and {@code Container} carry out the Dockerfile and start its
 * entry point with chroot and Linux's namespaces. {@code Hosts} boots machines with systemd-nspawn.
 * Mounts and networks are private, and end with their processes.
 *
 * <p>Run them as root with {@code deploy/bin/test --only packaging}. Start with {@code Chroot}.
 */
package io.cartwheel.conformance.packaging;
