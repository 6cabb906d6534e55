package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.server.flow.SessionThreshold;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the commands of a {@link ConnectionBatch}. A transaction locks even the keys that it only
 * reads, and other clients then wait for them. So commands are batched only where that adds few
 * locks, or replaces a long chain of waits.
 */
final class BatchRules {
  /** Of the values that a batch is expected to answer with, and those that have yet to leave. */
  private static final int MAX_REPLY_BYTES = 256 << 10;

  /** The scripts of one step share the short path's bound on work. */
  private static final int MAX_SCRIPTS_OF_ONE_SLOT = 32;

  /** A chain of so many waits is batched whatever its keys. */
  private static final int LONG_CHAIN = 8;

  /** The same within one slot, where the batch meets only that slot's other clients. */
  private static final int CHAIN_OF_ONE_SLOT = 4;

  /** More consecutive reads cost a single round trip without a batch, and many locks with it. */
  private static final int FEW_READS = 4;

  private BatchRules() {}

  /** Whether a batch may begin with the command. A read or a message gains nothing from that. */
  static boolean mayLead(PendingCall call) {
    return !call.isRead() && call.order() != Order.MESSAGE && fits(call);
  }

  /** Whether the command may be in a batch, as far as that is known without its plan. */
  static boolean fits(PendingCall call) {
    if (call.solo != null
        || (call.state() == PendingCall.State.UNTRACKED && !isTrackedByBatch(call))
        || call.watched != null
        || call.longBytes() > 0) {
      return false;
    } else if (call.isExec()) {
      return !call.keys().isEmpty()
          && call.block().isOpen()
          && !call.block().isRefused()
          && call.block().watched().keys().isEmpty()
          && call.hasUnchangedRights()
          && call.queued().stream().allMatch(BatchRules::isStep);
    } else if (call.mayBlock()) {
      // Pushes are held for the whole batch, and would go on waiting if the command then blocked.
      return isStep(call)
          && !call.client().isSubscribed()
          && call.client().tracker().mode() == null;
    }
    return isStep(call);
  }

  /**
   * A batch tracks the keys of its scripts. It is one request, though, so with NOLOOP the client
   * would not hear that a write in it has ended the tracking for a later read.
   */
  private static boolean isTrackedByBatch(PendingCall call) {
    return call.tentativeReads() != null && !call.client().tracker().isNoLoop();
  }

  private static boolean isStep(ParsedCommand call) {
    if (call.spec().hasUnboundedReply()) {
      // A batch budgets its replies by the sizes of the stored values.
      return false;
    }
    // A refusal is logged when the plan is made, which a batch may have to do again.
    return call.hasUnchangedRights()
        && switch (call.spec().order()) {
          case KEYS, WAITING -> call.order() != Order.ALONE && !call.keys().isEmpty();
          case SCRIPT -> call.spec().hasKeys();
          case MESSAGE -> call.spec().has("pubsub");
          default -> false;
        };
  }

  /** The oldest command, and those after it that could run with it. */
  static List<PendingCall> candidates(
      PendingCall oldest,
      SessionReplies replies,
      ValueEstimate estimate,
      Thresholds<SessionThreshold> thresholds) {
    List<PendingCall> calls = new ArrayList<>(List.of(oldest));
    long valueBytes = estimate.recentBytesOr(0);
    long replyBytes = replies.backlogBytes();
    long bytes = oldest.bytes;
    for (Ticket next = oldest.next; next != null && !next.hasBegun; next = next.next) {
      PendingCall call = (PendingCall) next;
      bytes += call.bytes;
      replyBytes += call.answersValues ? valueBytes : 0;
      boolean lacksRoom =
          call.answersValues
              && (replyBytes > MAX_REPLY_BYTES
                  || thresholds.get(SessionThreshold.LONG_REPLY_BYTES).isExceededBy(valueBytes));
      if (isTooLarge(calls.size() + 1, bytes, thresholds) || lacksRoom || !fits(call)) {
        break;
      }
      // The question for its supply may wait at a lock, which must not hold up earlier commands.
      if (call.mayBlock() && !(oldest.mayBlock() && call.key().equals(oldest.key()))) {
        break;
      }
      calls.add(call);
    }
    return calls;
  }

  static boolean isTooLarge(int commands, long bytes, Thresholds<SessionThreshold> thresholds) {
    return thresholds.get(SessionThreshold.BATCH_COMMANDS).isExceededBy(commands)
        || thresholds.get(SessionThreshold.BATCH_BYTES).isExceededBy(bytes);
  }

  /** How many of the first candidates are best run together; 1 if no batch pays. */
  static int bestSize(List<PendingCall> calls) {
    Ticket.measureDepths(calls);
    Prefix prefix = new Prefix();
    int best = 1;
    for (int size = 1; size <= calls.size() && prefix.tryAdd(calls.get(size - 1)); size++) {
      best = prefix.pays() ? size : best;
    }
    return best;
  }

  /**
   * Whether too few nodes are reachable for a command that is no script. A batch would fail later
   * than that command does alone, and then run it alone all the same.
   */
  static boolean lacksQuorum(List<PendingCall> calls) {
    List<RingView.Peer> members = calls.get(0).services().ring().members();
    int reachable = 0;
    for (RingView.Peer member : members) {
      reachable += member.reachable() ? 1 : 0;
    }
    for (int i = 0; i < calls.size() && reachable < members.size(); i++) {
      PendingCall call = calls.get(i);
      for (Key key : call.keys()) {
        if (call.spec().order() != Order.SCRIPT && reachable < call.keyspaceOf(key).w()) {
          return true;
        }
      }
    }
    return false;
  }

  /** What is known of the first candidates. */
  private static final class Prefix {
    private int size;
    private int chain;
    private int scripts;
    private int blocking;

    /** How many of them would be transactions anyway. */
    private int transactions;

    private int trailingReads;
    private boolean hasManyReads;
    private boolean isOrdered;
    private @Nullable Key firstKey;
    private boolean isAcrossSlots;

    boolean tryAdd(PendingCall call) {
      for (Key key : call.keys()) {
        firstKey = firstKey == null ? key : firstKey;
        isAcrossSlots |= !SingleStep.shareCoordinator(firstKey, key);
      }
      size++;
      chain = Math.max(chain, call.depth);
      scripts += call.spec().order() == Order.SCRIPT ? 1 : 0;
      blocking += call.mayBlock() ? 1 : 0;
      transactions += isTransaction(call) ? 1 : 0;
      trailingReads = call.isRead() ? trailingReads + 1 : 0;
      hasManyReads |= trailingReads > FEW_READS;
      isOrdered |= call.precedence.isOrdered();
      return (isOrdered || !hasManyReads) && (isAcrossSlots || scripts <= MAX_SCRIPTS_OF_ONE_SLOT);
    }

    boolean pays() {
      if (blocking == 1) {
        // Asking who else waits would cost as much as the batch saves.
        return false;
      } else if (chain >= LONG_CHAIN) {
        return true;
      } else if (chain < 2 || trailingReads > 0 || hasManyReads) {
        return false;
      }
      boolean hasOneSlot = firstKey != null && !isAcrossSlots;
      return transactions >= 2 || (hasOneSlot && (scripts == size || chain >= CHAIN_OF_ONE_SLOT));
    }

    private static boolean isTransaction(PendingCall call) {
      if (call.order() == Order.KEYS && !call.isExec()) {
        return call.precedence == Precedence.ORDERED_WRITE;
      }
      return !SingleStep.shareCoordinator(call.keys())
          || call.services().coordinator().consistencyOf(call.keys()).isTransactional();
    }
  }
}
