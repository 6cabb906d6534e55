package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.message.FetchMessages;
import io.cartwheel.cluster.message.FetchMessages.Content;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** The bytes that are left for keys in one reply, which all shards fill. Safe for all threads. */
@NullMarked
public final class ReplySpace {
  private final AtomicLong leftBytes = new AtomicLong(FetchMessages.MAX_CONTENT_BYTES);

  boolean tryTake(long bytes) {
    return leftBytes.getAndUpdate(left -> left >= bytes ? left - bytes : left) >= bytes;
  }

  /** The content if it fits, else none. */
  Content admit(Content content) {
    return tryTake(content.sizeBytes()) ? content : Content.NONE;
  }
}
