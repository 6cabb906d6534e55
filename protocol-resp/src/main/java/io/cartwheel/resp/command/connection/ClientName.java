package io.cartwheel.resp.command.connection;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.protocol.Reply;

/** The name that a client gives to its connection. */
final class ClientName {
  private ClientName() {}

  /** Names the connection, or says why not. */
  static Reply set(Client client, byte[] name) {
    if (!isPrintable(name)) {
      return Reply.err("Client names cannot contain spaces, newlines or special characters.");
    }
    client.name(Args.text(name));
    return Reply.OK;
  }

  /** Whether a line of CLIENT LIST can show the word: Redis's condition. */
  static boolean isPrintable(byte[] word) {
    for (byte b : word) {
      if (b < '!' || b > '~') {
        return false;
      }
    }
    return true;
  }
}
