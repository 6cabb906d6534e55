/**
 * TLS on a Netty channel, for the ports of peers and of clients alike. Netty's {@code SslHandler}
 * and the JDK's engine do the work; this package adds the bounds on memory and time that a plain
 * socket has, the check of a node's certificate, and errors that an operator can act on.
 *
 * <p>May import {@code environment} and {@code metric}. Start with {@link
 * io.cartwheel.cluster.transport.tls.TlsHandshakes}.
 */
package io.cartwheel.cluster.transport.tls;
