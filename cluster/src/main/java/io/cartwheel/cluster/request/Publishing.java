package io.cartwheel.cluster.request;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A result of a write or a transaction that can have messages to publish. The cluster publishes
 * them in the order of the changes to each key, and answers with a {@link Receipt}.
 *
 * @param <R> the type of the request's results
 */
@NullMarked
public interface Publishing<R> {
  List<ChannelMessage> messages();

  /** The result that the client's node gets in place of this one. */
  R withReceipt(Receipt receipt);

  static List<ChannelMessage> messagesOf(@Nullable Object result) {
    return result instanceof Publishing<?> publishing ? publishing.messages() : List.of();
  }

  /** Only for a result that has messages. */
  @SuppressWarnings("unchecked") // A result implements this interface with its own type.
  static <R> R withReceipt(R result, Receipt receipt) {
    return ((Publishing<R>) result).withReceipt(receipt);
  }
}
