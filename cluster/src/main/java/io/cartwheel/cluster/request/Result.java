package io.cartwheel.cluster.request;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a request.
 *
 * @param value null if the request failed
 * @param failure why it failed, else null
 * @param owners how many owners, not counting stand-ins, had stored a write when it was
 *     acknowledged; {@link #NOT_WRITTEN} for everything else
 */
public record Result<T extends @Nullable Object>(
    @Nullable T value, @Nullable Failure failure, int owners) implements Publishing<Result<T>> {
  /** The request has failed, or has changed nothing. */
  public static final int NOT_WRITTEN = -1;

  public Result(@Nullable T value, @Nullable Failure failure) {
    this(value, failure, NOT_WRITTEN);
  }

  /** What was asked for; only if the request has not failed. */
  @Override
  @SuppressWarnings("NullAway")
  public T value() {
    return value;
  }

  /** A write that runs as a transaction has its own outcome as that transaction's result. */
  @Override
  public List<ChannelMessage> messages() {
    return Publishing.messagesOf(value);
  }

  @Override
  public Result<T> withReceipt(Receipt receipt) {
    return new Result<>(
        Publishing.withReceipt(Objects.requireNonNull(value), receipt), failure, owners);
  }
}
