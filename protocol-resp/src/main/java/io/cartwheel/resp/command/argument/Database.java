package io.cartwheel.resp.command.argument;

import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;

/**
 * Numbers of databases. There is only 0, and the errors are those of a Redis with {@code databases
 * 1}.
 */
public final class Database {
  public static final Reply.Error OUT_OF_RANGE = Reply.err("DB index is out of range");

  private Database() {}

  /**
   * @throws ReplyException if the word is not 0
   */
  public static void check(byte[] word) throws ReplyException {
    long index = Arguments.integer(word);
    if (index != (int) index) {
      throw new ReplyException(
          Reply.err("value is out of range, value must between -2147483648 and 2147483647"));
    } else if (index != 0) {
      throw new ReplyException(OUT_OF_RANGE);
    }
  }
}
