package io.cartwheel.server.client;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.TooLargeException;
import java.util.List;

/** Builds a reply of a limited size. Beyond the limit it only counts, and the reply is useless. */
final class WholeReply implements ValueBuilder<Reply> {
  private static final int ITEM_OVERHEAD_BYTES = 48;

  private final int maxBytes;
  private long sizeBytes;

  WholeReply(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Override
  public Reply scalar(Reply reply) {
    boolean isItem = sizeBytes > 0;
    if (isItem && reply instanceof Reply.Simple status) {
      sizeBytes += status.text().length();
    } else if (isItem && reply instanceof Reply.Error error) {
      sizeBytes += error.text().length();
    }
    return reply;
  }

  @Override
  public int bytesToKeep(long length) {
    return length <= maxBytes - sizeBytes ? (int) length : 0;
  }

  @Override
  public Reply string(byte[] kept, long length) {
    sizeBytes += length;
    return new Reply.Bulk(kept);
  }

  @Override
  public boolean keepsItem() {
    sizeBytes += ITEM_OVERHEAD_BYTES;
    return sizeBytes <= maxBytes;
  }

  @Override
  public Reply array(List<Reply> kept) {
    return new Reply.Array(kept);
  }

  void requireWhole() throws TooLargeException {
    if (sizeBytes > maxBytes) {
      throw new TooLargeException(sizeBytes, maxBytes);
    }
  }
}
