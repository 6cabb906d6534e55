package io.cartwheel.resp.command.stream;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.collection.Together;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/** The shapes and errors that several commands on streams answer with. */
final class Replies {
  static final Reply NO_SUCH_KEY = Reply.err("no such key");

  private Replies() {}

  static Reply array(Reply... items) {
    return new Reply.Array(List.of(items));
  }

  static <T> Reply each(Collection<T> items, Function<T, Reply> show) {
    return new Reply.Array(Together.map(items, show));
  }

  static Reply noGroup(byte[] key, byte[] group) {
    return new Reply.Error(
        "NOGROUP No such consumer group " + quoted(group) + " for key name " + quoted(key));
  }

  static Reply.Error noKeyOrGroup(byte[] key, byte[] group) {
    return new Reply.Error(
        "NOGROUP No such key " + quoted(key) + " or consumer group " + quoted(group));
  }

  static String quoted(byte[] word) {
    return "'" + Args.quoted(word, word.length) + "'";
  }

  /** Refuses the command with this error, unless all is well. */
  static void require(boolean isWell, String error) throws ReplyException {
    if (!isWell) {
      throw new ReplyException(Reply.err(error));
    }
  }
}
