package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.command.walk.KeyCollector;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.flow.ClientBudget;
import io.cartwheel.resp.server.flow.SessionBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The memory for one session's replies that grow page by page, like that of KEYS. Such a reply
 * releases nothing before it is complete, so it follows the rule for a long MULTI: when memory is
 * short, one at a time gets the {@link ClientBudget}'s overdraft. On the session's loop.
 */
@NullMarked
final class CollectedReplies {
  /** A shorter reply never waits, so that an ordinary SCAN passes the long replies. */
  private static final int SHORT_BYTES = 64 * 1024;

  private static final long RETRY_MILLIS = 10;

  private static final Reply CLIENT_GONE = Reply.err("the connection is closed");

  private record Collector(PendingCall call, Runnable proceed, Consumer<Reply> refuse) {}

  private final Connection connection;
  private final SessionBudget budget;
  private final SessionReplies replies;
  private final ClientBudget.Taker onTurn;
  private final List<Collector> waiting = new ArrayList<>(0);

  private boolean awaitsTurn;
  private boolean isRetryScheduled;
  private boolean isDropped;

  CollectedReplies(Connection connection, SessionBudget budget, SessionReplies replies) {
    this.connection = connection;
    this.budget = budget;
    this.replies = replies;
    this.onTurn = none -> connection.loop().execute(this::onTurn);
  }

  /** As {@link PendingCall#onCollected}. {@link ReplyBudget#release} ends the reservation. */
  void onGrown(PendingCall command, long bytes, Runnable proceed, Consumer<Reply> refuse) {
    // An EXEC with a command on all keys runs alone, and its commands share its one reply.
    PendingCall call = command.state().isRunning() ? command : replies.runningExec();
    if (call == null || isDropped) {
      refuse.accept(CLIENT_GONE);
      return;
    }
    Reply refusal =
        KeyCollector.refusalOf(
            call.budgetBytes + bytes, connection.services().config().clientsMaxMemoryBytes());
    if (refusal != null) {
      refuse.accept(refusal);
    } else {
      call.budgetBytes += bytes;
      budget.onCollected(bytes);
      admit(new Collector(call, proceed, refuse));
    }
  }

  private void admit(Collector collector) {
    if (isDropped) {
      collector.refuse.accept(CLIENT_GONE);
    } else if (mayGrow(collector.call)) {
      collector.proceed.run();
    } else {
      waiting.add(collector);
      // The commands that will release memory may need this one's share of the concurrency limit.
      collector.call.detach();
      if (!awaitsTurn && !isRetryScheduled) {
        isRetryScheduled = true;
        connection.loop().schedule(RETRY_MILLIS, this::onRetry);
      }
    }
  }

  /** Only a reply that the client is ready to read queues for the overdraft. */
  private boolean mayGrow(PendingCall call) {
    if (call.budgetBytes <= SHORT_BYTES) {
      return true;
    } else if (!replies.isAwaited(call)) {
      return budget.takeAhead(0);
    }
    awaitsTurn = awaitsTurn || !budget.take(0, call.budgetBytes, onTurn);
    return !awaitsTurn;
  }

  private void onTurn() {
    awaitsTurn = false;
    admitWaiting();
  }

  private void onRetry() {
    isRetryScheduled = false;
    admitWaiting();
  }

  private void admitWaiting() {
    List<Collector> collectors = List.copyOf(waiting);
    waiting.clear();
    collectors.forEach(this::admit);
  }

  /** The client is gone, so its replies end with their present pages. */
  void drop() {
    isDropped = true;
    if (!waiting.isEmpty()) {
      budget.forget(onTurn);
      connection.loop().execute(this::admitWaiting);
    }
  }
}
