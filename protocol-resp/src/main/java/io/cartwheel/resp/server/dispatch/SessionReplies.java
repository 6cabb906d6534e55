package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.command.session.Client.ReplyMode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.io.SessionOutput;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one session that have been parsed, and whose replies are not on their way yet.
 * Replies leave in the order of the commands, whenever they become known. On the session's loop,
 * except for the numbers.
 */
public final class SessionReplies {
  /** A client that has left no more than this untaken is keeping up. */
  private static final int NEARLY_NOTHING_BYTES = 64 * 1024;

  private final SessionOutput output;
  private final ArrayDeque<PendingCall> pending = new ArrayDeque<>();

  /** The items of the oldest command's reply that have begun: they leave before anything else. */
  private final ArrayDeque<PendingCall> items = new ArrayDeque<>();

  /** What is to be sent once the reply of this number has been. */
  private record Between(long after, Runnable send) {}

  private final ArrayDeque<Between> between = new ArrayDeque<>(1);
  private long entered;
  private long sent;
  private long bursts;

  /** The burst of the oldest reply that has not left. */
  private long unsentBurst;

  /** Nothing is sent between replies before that of this number. */
  private long holding;

  private long wordBytes;
  private long replyBytes;
  private long creditBytes;
  private boolean off;
  private boolean skipNext;

  public SessionReplies(SessionOutput output) {
    this.output = output;
  }

  /** Bytes have arrived after all earlier ones were parsed. */
  public void onBurst() {
    bursts++;
  }

  /** Gives the next command its place. */
  void enter(PendingCall call) {
    call.number = ++entered;
    call.burst = bursts;
    call.silent = off || skipNext;
    skipNext = false;
    pending.add(call);
    wordBytes += call.bytes;
  }

  /**
   * Gives the next item of the oldest command's reply its place; the first comes after the head.
   */
  PendingCall enterItem() {
    PendingCall owner = pending.peek();
    if (!owner.items().hasBegun() && !owner.silent) {
      owner.items().begin(output, owner.protocolVersion);
    }
    PendingCall item = owner.nextItem();
    item.burst = owner.burst;
    items.add(item);
    wordBytes += item.bytes;
    return item;
  }

  /** CLIENT REPLY, which is itself answered only if replies are sent from then on. */
  void onMode(ReplyMode mode, @Nullable PendingCall executing) {
    off = mode == ReplyMode.OFF || (off && mode == ReplyMode.SKIP);
    skipNext = mode == ReplyMode.SKIP && !off;
    if (executing != null) {
      executing.silent = mode != ReplyMode.ON;
    }
  }

  /** The reply to a command is known. */
  void answer(PendingCall call, Reply reply, long bytes) {
    call.reply = reply;
    call.replyBytes = bytes;
    replyBytes += bytes;
  }

  /** Drops a reply that is held. */
  void retract(PendingCall call) {
    replyBytes -= call.replyBytes;
    call.reply = null;
    call.replyBytes = 0;
  }

  /** Hands over all replies that wait for no earlier one; returns whether there were any. */
  public boolean send() {
    long sentBefore = sent;
    PendingCall first = first();
    for (;
        first != null && first.reply != null && first.state() != PendingCall.State.HELD;
        first = first()) {
      (first.isItem() ? items : pending).poll();
      unsentBurst = output.waitingBytes() == 0 ? first.burst : unsentBurst;
      wordBytes -= first.bytes;
      replyBytes -= first.replyBytes;
      if (first.item != null && !first.silent) {
        first.item.whole().write(first.reply, output, first.protocolVersion);
      } else if (!first.silent || first.reply instanceof Reply.Pushes) {
        output.write(first.reply, first.protocolVersion);
      }
      // A command that has waited is in the old generation, and would get its reply promoted too.
      first.reply = null;
      sent++;
      sendBetween();
    }
    // A later burst may come from another user of a shared connection, so no reply waits for it.
    output.onMoreToCome(
        first != null
            && first.state().isUnderWay()
            && (first.isItem() || first.burst == unsentBurst));
    return sent != sentBefore;
  }

  /** What is pushed from now on leaves after the reply to this command. */
  public void holdPushes(PendingCall call) {
    holding = Math.max(holding, call.number);
  }

  /** Runs {@code send} as soon as it may write to the output; several in their order. */
  public void whenBetween(Runnable send) {
    between.add(new Between(holding, send));
    sendBetween();
  }

  private void sendBetween() {
    while (!between.isEmpty()
        && !isInsideArray()
        && (pending.isEmpty() || pending.element().number > between.element().after)) {
      between.remove().send.run();
    }
  }

  /** Forgets the commands that have not begun, after a call with each. */
  void dropUnbegun(Consumer<PendingCall> onDropped) {
    dropUnbegun(items, onDropped);
    dropUnbegun(pending, onDropped);
  }

  private void dropUnbegun(Iterable<PendingCall> all, Consumer<PendingCall> onDropped) {
    for (Iterator<PendingCall> calls = all.iterator(); calls.hasNext(); ) {
      PendingCall call = calls.next();
      if (call.isToBegin()) {
        calls.remove();
        wordBytes -= call.bytes;
        onDropped.accept(call);
      }
    }
  }

  /** Whether a later command has begun. One that was answered as it was parsed does not count. */
  boolean owesReplyAfter(PendingCall call) {
    return pending.stream()
        .filter(later -> later.number > call.number && !later.isUntouched())
        .anyMatch(later -> later.hasBegun || later.state() != PendingCall.State.ANSWERED);
  }

  /** Forgets the commands from this number on, after a call with each. None may have begun. */
  void dropFrom(long number, Consumer<PendingCall> onDropped) {
    while (!pending.isEmpty() && pending.getLast().number >= number) {
      PendingCall call = pending.removeLast();
      wordBytes -= call.bytes;
      replyBytes -= call.replyBytes;
      onDropped.accept(call);
    }
  }

  /** The command that is blocked, or may be about to block; null for none. */
  @Nullable PendingCall blocked() {
    return pending.stream()
        .filter(call -> call.mayBlock() && call.state().isRunning() && !call.isInBatch)
        .findFirst()
        .orElse(null);
  }

  /** The oldest EXEC that is running; null for none. */
  @Nullable PendingCall runningExec() {
    return pending.stream()
        .filter(call -> call.isExec() && call.state().isRunning())
        .findFirst()
        .orElse(null);
  }

  /** Whose reply leaves next: the oldest command, or an item of its reply; null for none. */
  public @Nullable PendingCall first() {
    PendingCall item = items.peek();
    return item != null ? item : pending.peek();
  }

  /** The oldest command if its reply is made by items, else null. */
  @Nullable PendingCall byItems() {
    PendingCall oldest = pending.peek();
    return oldest != null && oldest.state() == PendingCall.State.BY_ITEMS ? oldest : null;
  }

  /** How many items of the oldest command's reply have begun and not left. */
  int items() {
    return items.size();
  }

  /** Whether this is the oldest command, and the client has taken the replies before it. */
  boolean isAwaited(PendingCall call) {
    return first() == call && untakenBytes() <= NEARLY_NOTHING_BYTES;
  }

  /** So many bytes of replies may stay unread without holding back any command. */
  public void setCredit(long bytes) {
    creditBytes = bytes;
  }

  /** How many bytes beyond the credit have been handed over and not taken. */
  long untakenBytes() {
    return Math.max(0, output.waitingBytes() - creditBytes);
  }

  /** The same, together with the replies that wait for earlier ones. */
  public long backlogBytes() {
    return Math.max(0, output.waitingBytes() + replyBytes - creditBytes);
  }

  /** Whether part of an array has been handed over, so that nothing else may come now. */
  private boolean isInsideArray() {
    PendingCall array = byItems();
    return array != null && array.items().hasBegun();
  }

  /** Whether the next reply depends on the cluster alone, and not on any client. */
  public boolean isExecuting() {
    PendingCall first = first();
    return first != null && first.state().isUnderWay() && !first.mayBlock();
  }

  /** Whether the oldest command has begun, and may block. */
  public boolean isAboutToBlock() {
    PendingCall first = first();
    return first != null && first.mayBlock() && first.state().isRunning() && !first.isInBatch;
  }

  /** Whether the next reply has been dropped, and runs again once there is memory for it. */
  public boolean awaitsMemory() {
    PendingCall first = first();
    return first != null && first.state() == PendingCall.State.AWAITING_MEMORY;
  }

  /** Whether the client has said that it wants no replies. */
  public boolean isOff() {
    return off;
  }

  /** How many commands have ever had a place. */
  long entered() {
    return entered;
  }

  /** How many replies and items have ever been handed over. */
  public long sent() {
    return sent;
  }

  public int count() {
    return pending.size();
  }

  /** How many bytes the words take. */
  public long wordBytes() {
    return wordBytes;
  }

  /** The part of that which belongs to the oldest command. */
  public long firstWordBytes() {
    PendingCall first = first();
    return first == null ? 0 : first.bytes;
  }

  /** How many bytes the replies take that wait for earlier ones. */
  public long replyBytes() {
    return replyBytes;
  }
}
