package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.update.ResultSizes;
import io.cartwheel.resp.protocol.Reply;
import java.util.function.Supplier;

/**
 * Bounds the replies that one transaction makes from JSON documents. Its other limits count only
 * the stored values, and indentation or repeated matches can make a reply far longer than that.
 */
final class ReplyGrowth {
  private static final long MAX_BYTES = 32 << 20;
  private static final Reply TOO_LARGE =
      Reply.err("the JSON replies of one transaction exceed their documents by more than 32 MB");

  private long bytes;

  /** The reply that the view makes of the reading, or an error once the limit has been passed. */
  Reply show(Reading reading, Supplier<Reply> view) {
    if (!reading.exists() || reading.live().get(0).type() != Sibling.JSON) {
      return view.get();
    } else if (bytes > MAX_BYTES) {
      return TOO_LARGE;
    }
    Reply reply = view.get();
    bytes += Math.max(0, ResultSizes.of(reply) - reading.live().get(0).valueBytes());
    return reply;
  }
}
