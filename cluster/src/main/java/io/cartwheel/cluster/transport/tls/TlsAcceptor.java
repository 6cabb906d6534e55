package io.cartwheel.cluster.transport.tls;

import io.netty.channel.Channel;

/** Puts TLS on the connections that a port for clients accepts. */
@FunctionalInterface
public interface TlsAcceptor {
  /**
   * Begins the handshake, and closes the channel if it fails. Call it on the channel's loop.
   *
   * @param plainReply is sent, unencrypted, to a client that does not speak TLS
   * @param onEstablished runs on that loop before the first decrypted byte is passed on
   */
  void accept(Channel channel, String plainReply, Runnable onEstablished);
}
