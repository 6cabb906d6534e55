package io.cartwheel.server.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ValueBuilder;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads one reply, and keeps only the beginning of its long strings, so that it takes little memory
 * whatever is stored. An error reply is thrown.
 */
final class Preview implements ValueBuilder<RespValue> {
  /** Once the strings of a reply have so many bytes, each further one is cut very short. */
  private static final int REPLY_BYTES = 512 << 10;

  /** Enough for a cursor, an ID or a score. */
  private static final int MIN_STRING_BYTES = 64;

  /** Items beyond so many in one reply are dropped. Pages are far shorter. */
  private static final int REPLY_ITEMS = 16_384;

  private final int stringBytes;
  private long bytesLeft = REPLY_BYTES;
  private int itemsLeft = REPLY_ITEMS;

  /**
   * @param stringBytes how much is kept of each string
   */
  Preview(int stringBytes) {
    this.stringBytes = stringBytes;
  }

  /** For a command whose reply is short. */
  static RespValue whole(RedisConnection client, Object... words) throws IOException {
    return new Preview(REPLY_BYTES).call(client, words);
  }

  /**
   * @param words byte arrays, or objects whose text has one char for each byte
   */
  RespValue call(RedisConnection client, Object... words) throws IOException {
    client.send(
        Stream.of(words)
            .map(word -> word instanceof byte[] ? word : word.toString().getBytes(ISO_8859_1))
            .toList());
    return client.receive(this);
  }

  /** Whether the reply had more items than were kept. */
  boolean hasDroppedItems() {
    return itemsLeft < 0;
  }

  @Override
  public RespValue scalar(Reply reply) throws ErrorReplyException {
    if (reply instanceof Reply.Error error) {
      throw new ErrorReplyException(error.text());
    }
    String text =
        reply instanceof Reply.Int number
            ? Long.toString(number.value())
            : reply instanceof Reply.Simple status ? status.text() : "";
    byte[] bytes = text.getBytes(UTF_8);
    return new RespValue(bytes, bytes.length, List.of());
  }

  @Override
  public int bytesToKeep(long length) {
    return (int) Math.min(length, bytesLeft > 0 ? stringBytes : MIN_STRING_BYTES);
  }

  @Override
  public RespValue string(byte[] kept, long length) {
    bytesLeft -= kept.length;
    return new RespValue(kept, (int) length, List.of());
  }

  @Override
  public boolean keepsItem() {
    return itemsLeft-- > 0;
  }

  @Override
  public RespValue array(List<RespValue> kept) {
    return new RespValue(new byte[0], 0, kept);
  }
}
