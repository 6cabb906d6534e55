package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.request.ChannelMessage;
import io.cartwheel.cluster.request.Publication;
import io.cartwheel.cluster.request.Publishing;
import io.cartwheel.cluster.request.Receipt;
import io.cartwheel.cluster.request.RequestEvents;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Who waits for one attempt at an update: a client of this node, which takes the result as it is,
 * or a {@linkplain PeerRequester peer}, which gets it encoded. On the shard's loop only.
 *
 * @param <R> the update's result
 */
public abstract class Requester<R> {
  private final Update<R> update;
  private @Nullable R result;

  protected Requester(Update<R> update) {
    this.update = update;
  }

  /**
   * A requester on this node.
   *
   * @param onEnded gets the update's result only if the attempt is done
   */
  public static <R> Requester<R> local(Update<R> update, Listener<R> onEnded) {
    return new Requester<>(update) {
      @Override
      public void onEnded(AttemptResult how) {
        onEnded.onEnded(how, how.isDone() ? result() : null);
      }
    };
  }

  /** Is told how an attempt ended. */
  public interface Listener<R> {
    void onEnded(AttemptResult how, @Nullable R result);
  }

  public final Update<R> update() {
    return update;
  }

  /** Executes the update, and keeps its result in place of any earlier one. */
  public final void execute(WorkingSet keys) {
    result = update.execute(keys);
  }

  /** Turns to {@link Update#earlierResult}; returns false if that is not known. */
  public final boolean recallEarlierResult() {
    result = update.earlierResult(result());
    return result != null;
  }

  public final boolean hasMessages() {
    return !Publishing.messagesOf(result).isEmpty();
  }

  /** Puts a receipt into a result that has messages; returns null if it stays as it is. */
  public final Publication.@Nullable Messages takeMessages(RequestEvents events) {
    List<ChannelMessage> messages = Publishing.messagesOf(result);
    if (messages.isEmpty()) {
      return null;
    }
    Receipt receipt = events.newReceipt();
    result = Publishing.withReceipt(result(), receipt);
    return new Publication.Messages(receipt, messages);
  }

  public final long resultBytes() {
    return update.results().sizeOf(result());
  }

  protected final R result() {
    return Objects.requireNonNull(result, "the update has not been executed");
  }

  /** Reserves memory for the reply. If there is none, the update must not take effect. */
  public boolean reserveReply() {
    return true;
  }

  /** Called once. */
  public abstract void onEnded(AttemptResult how);
}
