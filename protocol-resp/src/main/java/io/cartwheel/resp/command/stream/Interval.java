package io.cartwheel.resp.command.stream;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;

/** The IDs from one to another, both included. Parsing refuses with Redis's errors. */
record Interval(StreamId first, StreamId last) {
  static final Interval ALL = new Interval(StreamId.MIN, StreamId.MAX);

  /** All that are greater. */
  static Interval after(StreamId id) {
    return id.equals(StreamId.MAX)
        ? new Interval(id, StreamId.MIN)
        : new Interval(id.next(), StreamId.MAX);
  }

  static Interval parse(byte[] start, byte[] end) throws ReplyException {
    return new Interval(parseStart(start), parseEnd(end));
  }

  static StreamId parseStart(byte[] word) throws ReplyException {
    return isExclusive(word)
        ? excluded(word, 0, StreamId.MAX, "start").next()
        : parseBound(word, 0);
  }

  private static StreamId parseEnd(byte[] word) throws ReplyException {
    return isExclusive(word)
        ? excluded(word, -1, StreamId.MIN, "end").previous()
        : parseBound(word, -1);
  }

  /** An ID, {@code -} or {@code +}. */
  static StreamId parseBound(byte[] word, long missingSequence) throws ReplyException {
    if (Args.is(word, "-")) {
      return StreamId.MIN;
    }
    return Args.is(word, "+") ? StreamId.MAX : StreamId.parse(word, missingSequence);
  }

  private static boolean isExclusive(byte[] word) {
    return word.length > 1 && word[0] == '(';
  }

  private static StreamId excluded(byte[] word, long missingSequence, StreamId edge, String side)
      throws ReplyException {
    StreamId id = StreamId.parse(Arrays.copyOfRange(word, 1, word.length), missingSequence);
    if (id.equals(edge)) {
      throw new ReplyException(Reply.err("invalid " + side + " ID for the interval"));
    }
    return id;
  }
}
