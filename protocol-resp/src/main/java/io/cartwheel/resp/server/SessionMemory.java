package io.cartwheel.resp.server;

import io.cartwheel.resp.server.dispatch.ClientState;
import io.cartwheel.resp.server.dispatch.PausedCall;
import io.cartwheel.resp.server.dispatch.SessionReplies;
import io.cartwheel.resp.server.flow.ClientMemory;
import io.cartwheel.resp.server.flow.Eviction.Holder;
import io.cartwheel.resp.server.flow.SessionBudget;
import io.cartwheel.resp.server.flow.Wakeup;
import io.cartwheel.resp.server.io.SessionInput;
import io.cartwheel.resp.server.io.SessionOutput;

/**
 * Adds up what the parts of one session hold, and decides whether its requests may grow. On the
 * session's loop, unless said otherwise.
 */
final class SessionMemory {
  /** A client that has sent and taken nothing for this long is silent, and loses the overdraft. */
  static final int SILENT_MILLIS = 2_000;

  /** The parts of a session that hold memory. */
  record Parts(
      ClientState client,
      SessionInput input,
      PausedCall paused,
      SessionReplies replies,
      SessionPushes pushes,
      SessionOutput output) {}

  private final SessionBudget budget;
  final Parts parts;
  private volatile long executingBytes;
  private volatile long pinnedBytes;
  private volatile boolean isMidRequest;

  SessionMemory(SessionBudget budget, Parts parts) {
    this.budget = budget;
    this.parts = parts;
  }

  /** From any thread, each number as of some moment. */
  ClientMemory figures() {
    return new ClientMemory(
        parts.input.queryBytes(),
        parts.input.freeBytes(),
        wordBytes(),
        parts.output.waitingBytes(),
        parts.replies.replyBytes());
  }

  private long wordBytes() {
    return parts.input.wordBytes() + parts.replies.wordBytes() + parts.paused.bytes();
  }

  /** Of the command or MULTI that the client is still sending. */
  long incompleteBytes() {
    return parts.input.wordBytes() + parts.client.transaction().sizeBytes();
  }

  /** What comes free without its client's help, as of the last second. From any thread. */
  long executingBytes() {
    return executingBytes;
  }

  /**
   * The small things that it keeps until it gets memory or is unblocked, as of the last second.
   * From any thread.
   */
  long pinnedBytes() {
    return pinnedBytes;
  }

  /** As {@link Holder#isMidRequest}, as of the last second. From any thread. */
  boolean isMidRequest() {
    return isMidRequest;
  }

  private long smallBytes() {
    long callBytes =
        parts.replies.wordBytes()
            - blockedBytes()
            + parts.replies.replyBytes()
            + parts.client.transaction().sizeBytes();
    return parts.input.smallBytes()
        + parts.input.freeBytes()
        + Math.min(callBytes, SessionBudget.HOLDING_BYTES);
  }

  /** Reports what it holds now. */
  void count() {
    long blockedBytes = blockedBytes();
    budget.countState(parts.client.stateBytes() + blockedBytes);
    budget.count(
        parts.input.queryBytes()
            + parts.input.freeBytes()
            + parts.input.undecryptedBytes()
            + wordBytes()
            - blockedBytes
            + parts.pushes.waitingBytes()
            + parts.replies.replyBytes()
            + parts.output.ownBytes()
            + parts.client.transaction().sizeBytes());
    parts.pushes.count();
    if (hasUsedOverdraft() && parts.replies.first() == null) {
      budget.repay();
    }
  }

  /** As {@link io.cartwheel.resp.command.session.Client#reserveState}. */
  boolean reserveState(long bytes) {
    budget.countState(parts.client.stateBytes() + blockedBytes());
    return budget.takeState(bytes);
  }

  /**
   * The words of a blocked command count as state, because they may stay for ever. They count from
   * its first attempt, or a sudden crowd would be admitted without them.
   */
  private long blockedBytes() {
    return parts.client.blocking().isOn() || parts.replies.isAboutToBlock()
        ? parts.replies.firstWordBytes()
        : 0;
  }

  /** Whether the request is complete for which it has got the overdraft. */
  private boolean hasUsedOverdraft() {
    return budget.isDebtor() && incompleteBytes() == 0;
  }

  /** Whether the session may add to so many bytes of replies. */
  boolean mayHold(long replyBytes) {
    return budget.mayGrow(replyBytes);
  }

  /**
   * Whether the unanswered commands leave room for the next. The budget alone would grant a lone
   * connection each long word, however much it holds. With no input left, parsing only frees
   * memory.
   */
  private boolean mayQueueCommand() {
    return parts.input.queryBytes() == 0 || budget.mayGrow(parts.replies.wordBytes());
  }

  /** A debtor begins no further request before it has repaid. */
  boolean mayParse() {
    if (!mayHold(parts.output.waitingBytes() + parts.replies.replyBytes()) || !mayQueueCommand()) {
      return false;
    } else if (hasUsedOverdraft()) {
      count();
      return !budget.isDebtor();
    }
    return !parts.client.transaction().isOpen() || mayExtendTransaction();
  }

  /** A short MULTI needs the overdraft only once the memory is full. */
  private boolean mayExtendTransaction() {
    return parts.input.queryBytes() == 0
        || (!budget.holdsLongRequest() && budget.mayGrow(parts.client.transaction().sizeBytes()))
        || budget.mayExtend();
  }

  boolean mayRead() {
    return budget.mayGrow(parts.input.smallBytes())
        || (parts.input.isParsed() && needsOverdraft() && budget.mayExtend());
  }

  /** A short request, too, can be all that the session holds, and many of them fill the memory. */
  private boolean needsOverdraft() {
    return budget.holdsLongRequest() || (incompleteBytes() > 0 && parts.replies.first() == null);
  }

  void onSecond(long silentMillis, Wakeup awaited) {
    boolean awaitsMemory =
        awaited == Wakeup.MEMORY
            || parts.replies.awaitsMemory()
            || (budget.awaitsTurn() && !budget.holdsLongRequest());
    pinnedBytes = awaitsMemory || parts.client.blocking().isOn() ? smallBytes() : 0;
    // Only the debtor's reply is sure to be completed without waiting for other clients.
    long collectedBytes = budget.isDebtor() ? budget.promisedBytes() : 0;
    executingBytes = parts.replies.isExecuting() ? parts.replies.wordBytes() + collectedBytes : 0;
    if (budget.isDebtor() && executingBytes == 0 && silentMillis >= SILENT_MILLIS) {
      budget.forfeit();
    }
    boolean isOwedNothing = parts.replies.first() == null;
    isMidRequest = isOwedNothing && incompleteBytes() + parts.input.queryBytes() > 0;
    if (parts.client.ledger().extraBytes() > 0 && budget.isStateCrowded()) {
      parts.client.ledger().onMemoryShort(isOwedNothing);
      count();
    } else if (parts.input.undecryptedBytes() > 0) {
      // Part of a TLS record arrives without any other event.
      count();
    }
  }

  /** The connection is closed, and no further command will begin. Idempotent. */
  void onEnded() {
    parts.client.transaction().end();
    parts.replies.send();
    if (parts.replies.first() == null) {
      budget.close();
    }
  }
}
