package io.cartwheel.cluster.request;

import io.cartwheel.cluster.ring.Key;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction on keys of any slots, whose commands are chosen while it runs.
 *
 * @param keys loaded before the body runs; without duplicates, and perhaps none
 * @param w how many acknowledgements to wait for, 0 for the keyspaces' w
 * @param body called on an event loop, where it must not block, or else on {@code thread}. It is
 *     called again with a new run if a run is aborted, so it must have no effect but on the run.
 *     Runs never overlap
 * @param values how the body uses those keys
 * @param permit which the caller holds when it submits the request
 * @param awaitsBlockedKeys false if it is to fail with {@link #BLOCKED} rather than wait for one
 * @param thread starts a thread for a body that blocks, and that ends its run before it returns.
 *     Such bodies that follow each other in a batch share the thread of the first
 * @param caller the client that waits for it
 * @param isLikelyReadOnly whether to try it without locks first; it may write all the same
 * @param <R> the result
 */
public record TransactionRequest<R>(
    List<Key> keys,
    int w,
    Consumer<TransactionRun<R>> body,
    ValueNeed values,
    Permit permit,
    boolean awaitsBlockedKeys,
    @Nullable Executor thread,
    Caller caller,
    boolean isLikelyReadOnly) {
  public static final Failure BLOCKED = new Failure.Busy("a key is blocked");

  /**
   * A transaction with up to so many keys, and no thread, counts as one member of a shared batch.
   */
  public static final int MAX_SHARED_KEYS = 4;

  /**
   * A scarce resource that the body needs, such as a thread. A transaction gives it back while it
   * waits for a blocked key, and may fail without it. Called on any thread.
   */
  public interface Permit {
    /** For a body that needs nothing. */
    Permit NONE =
        new Permit() {
          @Override
          public void acquire(Runnable granted) {
            granted.run();
          }

          @Override
          public void release() {}
        };

    void acquire(Runnable granted);

    /** Does nothing unless it is held. */
    void release();
  }

  /** Null unless its commands are known in advance. */
  public @Nullable FixedBody<R> fixedBody() {
    return body instanceof FixedBody<R> fixed ? fixed : null;
  }

  public TransactionRequest(
      List<Key> keys, int w, Consumer<TransactionRun<R>> body, ValueNeed values) {
    this(keys, w, body, values, Permit.NONE, true, null, Caller.NONE, false);
  }
}
