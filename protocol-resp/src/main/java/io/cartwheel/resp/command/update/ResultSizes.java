package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.protocol.Reply;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/** Adds up the memory that the results of a transaction's steps hold. For one thread at a time. */
public final class ResultSizes {
  /** Reads of an unchanged key share one value, which counts once if it is longer than this. */
  private static final int SHORT_VALUE_BYTES = 128;

  private final Set<Object> values = Collections.newSetFromMap(new IdentityHashMap<>(2));
  private long bytes;

  public void add(CommandUpdate update, UpdateResult result) {
    bytes += update.results().sizeOf(result);
    if (result instanceof UpdateResult.Read read) {
      for (Sibling sibling : read.reading().live()) {
        boolean isShared =
            isLong(sibling)
                && !values.add(sibling.hasBlocks() ? sibling.blocks() : sibling.value());
        bytes -= isShared ? sibling.valueBytes() : 0;
      }
    }
  }

  /** Whether a sibling has a value that is worth not keeping, or counting, twice. */
  public static boolean isLong(Sibling sibling) {
    return sibling.form() == Sibling.Form.VALUE && sibling.valueBytes() > SHORT_VALUE_BYTES;
  }

  /** About the memory that a reply holds. */
  public static long of(Reply reply) {
    return ReplyCodec.sizeOf(reply);
  }

  public long bytes() {
    return bytes;
  }
}
