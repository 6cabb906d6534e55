/**
 * Certificates and keys as files: reads and checks them for a node and for the command-line tools,
 * and makes them for a new cluster. Every problem is one line that names the file.
 *
 * <p>May import {@code support}, and the cluster's {@code transport.tls}. Start with {@link
 * io.cartwheel.server.tls.TlsFiles}.
 */
package io.cartwheel.server.tls;
