package io.cartwheel.resp.command.argument;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.BadTokenException;
import io.cartwheel.cluster.version.Token;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;

/** The tokens of CONTEXT. */
public final class Tokens {
  private Tokens() {}

  /** What a token of this key is bound to. The same name in another database has other tokens. */
  public static byte[] subject(Key key) {
    return key.database() == 0 ? key.bytes() : StorageKey.bytesOf(key);
  }

  /**
   * What the reader that was given the token saw.
   *
   * @throws ReplyException if it is not a token of this key
   */
  public static VersionVector read(Key key, byte[] token) throws ReplyException {
    try {
      return Token.decode(subject(key), token);
    } catch (BadTokenException e) {
      throw new ReplyException(
          new Reply.Error("BADCONTEXT " + e.getMessage() + "; GET the key with CONTEXT for one"));
    }
  }
}
