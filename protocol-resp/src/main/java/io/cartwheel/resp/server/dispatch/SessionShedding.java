package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.cluster.Redirect;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.control.Shedding;
import io.cartwheel.resp.server.control.Shedding.Phase;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends one client to another node when {@link Shedding} says so.
 *
 * <p>After a close, libraries resend the commands that had no reply. So every command that has
 * begun is answered first, and only the end of a pipeline that has not begun is cancelled. On the
 * session's loop.
 */
public final class SessionShedding {
  private static final Reply NOT_RUN =
      new Reply.Error("NOQUORUM this node is cut off from the others, and has not run the command");

  /** A stop waits for a gap this long between a client's commands, but only a few times. */
  private static final long QUIET_MILLIS = 20;

  private static final int QUIET_LOOKS = 8;

  /** What becomes of the call that is next to begin. */
  public enum Verdict {
    /** The call begins, perhaps only to be answered with a redirect or an error. */
    BEGIN,
    /** The call is judged again in a moment. */
    WAIT,
    /** The call never runs, and has no reply. */
    SKIP
  }

  /** A client that sends and closes does so at once. One that closes this late has timed out. */
  private static final long TIMED_OUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Connection connection;
  private final ClientState client;
  private final SessionReplies replies;
  private final NodeServices services;
  private final Shedding node;

  /** The largest {@link QuorumNeed} so far; read by any thread. */
  private volatile int quorumUsed;

  private long firstCancelled = Long.MAX_VALUE;
  private boolean isExempt;
  private boolean isDismissed;
  private boolean wasRedirected;
  private boolean hasSeenReplicaRole;

  SessionShedding(Connection connection, ClientState client, SessionReplies replies) {
    this.connection = connection;
    this.client = client;
    this.replies = replies;
    this.services = connection.services();
    this.node = services.shedding();
    // The channels of a Sentinel are its own, and need no other node.
    this.isExempt = services.mode() == ServerMode.SENTINEL;
  }

  /** For a client within this process, which has no other node. */
  public void exempt() {
    isExempt = true;
  }

  /** Whether the client has used keys or channels. From any thread. */
  public boolean usesData() {
    return quorumUsed > 0;
  }

  /** Whether the oldest command has waited long at a gateway that most members do not answer. */
  public boolean isStuckInOutage() {
    PendingCall oldest = replies.first();
    return oldest != null
        && !oldest.isUntouched()
        && node.isGatewayInMinority()
        && services.clock().monotonicNanos() - oldest.begunNanos >= TIMED_OUT_NANOS;
  }

  void onArrived(PendingCall call) {
    int quorum = isExempt ? 0 : QuorumNeed.of(call);
    if (quorum > quorumUsed) {
      quorumUsed = quorum;
    } else if (quorum == 0
        && !isExempt
        && !hasSeenReplicaRole
        && call.name().equals("info")
        && services.masterBeyondCut() != null) {
      hasSeenReplicaRole = true;
      watchRole();
    }
  }

  /** A library that has seen {@code role:slave} may refuse to write here until it reconnects. */
  private void watchRole() {
    if (connection.isClosed()) {
      return;
    } else if (services.masterBeyondCut() != null) {
      connection.loop().schedule(Shedding.TICK_MILLIS, this::watchRole);
      return;
    }
    hasSeenReplicaRole = false;
    if (usesData()) {
      dismissWhenQuiet(QUIET_LOOKS);
    }
  }

  boolean isCancelled(PendingCall call) {
    return call.number >= firstCancelled;
  }

  public Verdict judge(PendingCall call) {
    boolean isAbandoned = client.caller().isAbandoned();
    if (isCancelled(call)) {
      return Verdict.SKIP;
    } else if (isAbandoned && call.isUntouched()) {
      refuse(call, Failures.ABANDONED);
      return Verdict.BEGIN;
    } else if (isAbandoned && call.solo != null) {
      call.solo.cancelRetry();
    }
    Phase phase = node.phase();
    boolean isCutOff = phase == Phase.CONFIRMING || phase == Phase.SHEDDING;
    if (!(isCutOff || isDismissed || node.isStopping()) || isExempt || !call.isUntouched()) {
      return Verdict.BEGIN;
    } else if (isCutOff && node.lacks(QuorumNeed.of(call))) {
      return phase == Phase.CONFIRMING ? Verdict.WAIT : turnAway(call);
    } else if (node.isStopping() && tryRedirect(call)) {
      return Verdict.BEGIN;
    }
    // A transaction must not overtake the earlier commands that its client repeats elsewhere.
    boolean wouldOvertake = wasRedirected && node.isStopping() && call.isExec();
    boolean wouldBlock = isDismissed && call.mayBlock();
    return (wouldOvertake || wouldBlock) && tryCancel(call) ? Verdict.SKIP : Verdict.BEGIN;
  }

  private Verdict turnAway(PendingCall call) {
    if (tryRedirect(call)) {
      return Verdict.BEGIN;
    } else if (tryCancel(call)) {
      return Verdict.SKIP;
    }
    refuse(call, NOT_RUN);
    dismiss();
    return Verdict.BEGIN;
  }

  private boolean tryRedirect(PendingCall call) {
    Reply moved = redirectOf(call);
    if (moved != null) {
      wasRedirected = true;
      refuse(call, moved);
    }
    return moved != null;
  }

  /** Null for the parts of a transaction, because few libraries follow a redirect of those. */
  private @Nullable Reply redirectOf(PendingCall call) {
    if (!services.clusterFace()
        || call.spec().order() == Order.BLOCK
        || call.watched != null
        || QuorumNeed.of(call) == 0) {
      return null;
    }
    // Unlike the call's own keys, these include sharded channels.
    List<Key> keys = call.spec().keysOf(call.argv(), call.database());
    Predicate<NodeName> mayName = owner -> !(call.lacksHandshake() && node.isNewMember(owner));
    return keys.isEmpty() ? null : Redirect.of(keys.get(0), services, mayName);
  }

  private static void refuse(PendingCall call, Reply error) {
    call.solo = SoloRun.refusal(error);
    call.isShownToMonitors = true;
  }

  /** Fails if a later call has begun, whose reply can leave only after this one's. */
  private boolean tryCancel(PendingCall call) {
    if (replies.owesReplyAfter(call)) {
      return false;
    }
    cancelFrom(call.number);
    dismiss();
    return true;
  }

  private void cancelFrom(long number) {
    firstCancelled = Math.min(firstCancelled, number);
    // No batch may take them along.
    replies.dropFrom(number, call -> call.solo = SoloRun.USUAL);
    connection.closeAfterReplies();
  }

  /** A script or a read-modify-write can need more nodes than its words have shown. */
  void onReply(PendingCall call, Reply reply) {
    if (call.silent && call.number + 1 == firstCancelled) {
      dismiss();
    } else if (Refusals.isNoQuorum(reply)
        && !isExempt
        && node.phase() == Phase.SHEDDING
        && QuorumNeed.of(call) > 0) {
      dismiss();
    }
  }

  /**
   * A blocked command renews its place in the queue, which can fail before the cut is confirmed.
   */
  private boolean hasLostItsWait(PendingCall call, Reply reply) {
    return Refusals.isNoQuorum(reply)
        && call.mayBlock()
        && !call.isInBatch
        && !isExempt
        && (node.phase() == Phase.CONFIRMING || node.phase() == Phase.SHEDDING)
        && !replies.owesReplyAfter(call);
  }

  /** The node has begun shedding. */
  public void onCutOff() {
    if (node.lacks(quorumUsed)) {
      dismiss();
    }
  }

  /** The node is about to stop. A cluster client keeps its connection, to hear the redirects. */
  public void onStopping() {
    PendingCall blocked = replies.blocked();
    Reply moved = blocked == null ? null : redirectOf(blocked);
    if (moved != null) {
      wasRedirected |= client.blocking().unblockWith(moved);
    } else if (usesData() && !services.clusterFace()) {
      dismissWhenQuiet();
    }
  }

  /** A command that crosses the close fails in libraries that do not resend it. */
  public void dismissWhenQuiet() {
    dismissWhenQuiet(QUIET_LOOKS);
  }

  private void dismissWhenQuiet(int looksLeft) {
    long entered = replies.entered();
    boolean wasBusy = replies.isExecuting();
    Runnable look =
        () -> {
          if (looksLeft > 1 && (wasBusy || replies.entered() != entered)) {
            dismissWhenQuiet(looksLeft - 1);
          } else {
            dismiss();
          }
        };
    connection.loop().schedule(QUIET_MILLIS, look);
  }

  /** Cancels a blocked command, and closes the connection after the replies that are owed. */
  public void dismiss() {
    if (isDismissed) {
      return;
    }
    isDismissed = true;
    services.frontMetrics().connectionsShed.inc();
    PendingCall blocked = replies.blocked();
    if (blocked != null) {
      cancelFrom(blocked.number + 1);
      client.blocking().close();
    }
    connection.hangUp();
  }

  /**
   * Whether this reply only ends a cancelled wait. The client is to wait again at another node,
   * instead of seeing a timeout or an error. An element that was popped meanwhile is delivered.
   */
  boolean suppresses(PendingCall call, Reply reply) {
    if (hasLostItsWait(call, reply)) {
      cancelFrom(call.number + 1);
      return true;
    }
    return call.number + 1 == firstCancelled
        && client.blocking().isClosed()
        && (reply.equals(Reply.NULL_ARRAY) || Refusals.isNoQuorum(reply));
  }
}
