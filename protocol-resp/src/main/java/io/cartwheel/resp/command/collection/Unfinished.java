package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a coordinator answers if a command needs more steps. It travels as an array that begins with
 * a simple string, as no reply to a client does.
 */
sealed interface Unfinished {
  Reply toReply();

  /** Null for a reply that is the client's. */
  static @Nullable Unfinished of(Reply reply) {
    if (!(reply instanceof Reply.Array array) || array.items().isEmpty()) {
      return null;
    }
    List<Reply> parts = array.items();
    if (Partial.TAG.equals(parts.get(0))) {
      return new Partial(
          parts.get(1), parts.stream().skip(2).map(Unfinished::bytesOf).toArray(byte[][]::new));
    }
    if (Blocked.TAG.equals(parts.get(0))) {
      return new Blocked(
          ((Reply.Int) parts.get(1)).value() != 0,
          parts.stream().skip(2).map(Unfinished::bytesOf).toArray(byte[][]::new));
    }
    return Listed.TAG.equals(parts.get(0))
        ? new Listed(
            parts.get(1),
            ((Reply.Int) parts.get(2)).value(),
            Snapshot.decode(bytesOf(parts.get(3))))
        : null;
  }

  private static byte[] bytesOf(Reply bulk) {
    return ((Reply.Bulk) bulk).bytes();
  }

  /** A slice has been done, and these words do the rest. */
  record Partial(Reply soFar, byte[][] argv) implements Unfinished {
    private static final Reply TAG = new Reply.Simple("partial");

    @Override
    public Reply toReply() {
      return new Reply.Array(
          Stream.concat(Stream.of(TAG, soFar), Stream.of(argv).map(Reply::bulk)).toList());
    }
  }

  /** The reply is like this empty one, with so many items, which are to be read from a snapshot. */
  record Listed(Reply empty, long count, Snapshot snapshot) implements Unfinished {
    private static final Reply TAG = new Reply.Simple("listed");

    static Listed of(Listing listing, List<Draft> keys) {
      return new Listed(
          listing.shape().of(List.of()),
          (listing.to() - listing.from()) * listing.repliesEach(),
          Snapshot.take(keys));
    }

    @Override
    public Reply toReply() {
      return new Reply.Array(
          List.of(TAG, empty, Reply.integer(count), Reply.bulk(snapshot.encode())));
    }
  }

  /** There is nothing yet, or others come first; these words are for the next try. */
  record Blocked(boolean wasPassed, byte[][] argv) implements Unfinished {
    private static final Reply TAG = new Reply.Simple("blocked");

    @Override
    public Reply toReply() {
      return new Reply.Array(
          Stream.concat(
                  Stream.of(TAG, Reply.integer(wasPassed ? 1 : 0)),
                  Stream.of(argv).map(Reply::bulk))
              .toList());
    }
  }
}
