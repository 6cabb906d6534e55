package io.cartwheel.resp.command.importer;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;

/** The names of jobs and streams. */
final class Names {
  private static final int MAX_BYTES = 256;

  private Names() {}

  static String of(byte[] word) throws ReplyException {
    if (word.length == 0 || word.length > MAX_BYTES) {
      throw new ReplyException(Reply.err("a name has 1 to " + MAX_BYTES + " bytes"));
    }
    return Args.text(word);
  }
}
