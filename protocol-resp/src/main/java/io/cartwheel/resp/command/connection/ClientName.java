package io.cartwheel.resp.command.connection;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.StateBudget;

/** The name that a client gives to its connection. */
final class ClientName {
  static final Reply NO_MEMORY = StateBudget.refusal("no memory for this name");

  private ClientName() {}

  /** Names the connection, or says why not. */
  static Reply set(Client client, byte[] name) {
    if (!isPrintable(name)) {
      return Reply.err("Client names cannot contain spaces, newlines or special characters.");
    } else if (!client.reserveState(name.length - client.name().length())) {
      return NO_MEMORY;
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
