package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.message.BulkMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Leaves a few committed transactions in doubt: their rows arrive, but their executor never hears
 * so, from the owners or from the witnesses. A link that fails for a moment cannot do that, because
 * the executor asks again. Everything else arrives, so other clients see the rows, and a batch's
 * retry succeeds.
 */
final class LostConfirmations {
  private static final int ATTEMPTS = 3;

  /**
   * The executor has given up by then. As an owner, it may have a copy of the record to deliver.
   */
  private static final long DOUBT_MILLIS = 45_000;

  private record Request(String sender, long id) {}

  private final Simulation simulation;

  /** The executor of each struck attempt. A witness that delivers its record gets its answers. */
  private final Map<Object, String> executors = new HashMap<>();

  private final Set<Request> unanswered = new HashSet<>();
  private @Nullable String executor;
  private int attemptsLeft;
  private FaultTimeline.Window window;

  LostConfirmations(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Strikes the next attempts of the next node that commits. Returns what spares later ones. */
  Runnable begin(FaultTimeline.Window opened) {
    window = opened;
    executor = null;
    attemptsLeft = ATTEMPTS;
    return () -> attemptsLeft = 0;
  }

  /** Sees every message between nodes, and tells whether it is lost. */
  boolean loses(String from, String to, Message message) {
    if (message instanceof TransactionMessages.StoreRecord record) {
      if (attemptsLeft > 0
          && (executor == null || executor.equals(from))
          && executors.putIfAbsent(record.attemptId(), from) == null) {
        executor = from;
        attemptsLeft--;
        simulation.time.afterMillis(DOUBT_MILLIS, () -> executors.put(record.attemptId(), ""));
        window.hit(
            simulation.nodes,
            simulation.allNodes().stream().filter(node -> node.address.equals(from)).toList());
      }
      if (record.merge() != null) {
        onRequest(from, record.merge().id(), record.attemptId());
      }
    } else if (message instanceof TransactionMessages.Apply apply) {
      onRequest(from, apply.id(), apply.attemptId());
    } else if (message instanceof BulkMessages.ApplyAll apply) {
      onRequest(from, apply.id(), apply.attemptId());
    } else if (message instanceof TransactionMessages.AskOutcome ask) {
      onRequest(from, ask.id(), ask.attemptId());
    }
    return message instanceof Message.Reply reply && unanswered.remove(new Request(to, reply.id()));
  }

  private void onRequest(String sender, long id, Object attemptId) {
    if (sender.equals(executors.get(attemptId))) {
      unanswered.add(new Request(sender, id));
    }
  }
}
