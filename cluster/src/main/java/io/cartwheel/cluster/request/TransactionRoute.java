package io.cartwheel.cluster.request;

import java.util.function.Consumer;

/** Runs single updates as transactions. Methods may be called from any thread. */
public interface TransactionRoute {
  /** As {@link Coordinator#write}. */
  <R> void write(Coordinator.WriteRequest<R> request, Consumer<Result<R>> done);
}
