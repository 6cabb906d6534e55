package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.CommandKeys;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.ScriptReport;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.AccessedKeys;
import io.cartwheel.resp.push.AccessedKeys.Access;
import io.cartwheel.resp.push.TentativeReads;
import io.cartwheel.resp.push.Tracker;
import io.cartwheel.resp.server.dispatch.PendingCall.State;
import java.util.List;

/**
 * The part of {@link CommandObserver} for a connection with CLIENT TRACKING on. A key is tracked
 * before it is read, so that no change can fall between the two. Its invalidation must then follow
 * the reply, or the client would cache the old value after it. On the session's loop.
 */
final class CallTracking {
  private final ClientState client;
  private final Tracker tracker;
  private final SessionReplies replies;

  CallTracking(ClientState client, SessionReplies replies) {
    this.client = client;
    this.tracker = client.tracker();
    this.replies = replies;
  }

  /** Decides whether a call needs its keys tracked. */
  void onArrived(PendingCall call) {
    if (tracker.tracksNext()) {
      if (runsScript(call) || (call.mayBlock() && call.spec().has("readonly"))) {
        TentativeReads reads = new TentativeReads(tracker, !call.mayBlock());
        call.editNotes().reads = reads;
        call.queued().forEach(command -> command.editNotes().reads = reads);
        call.moveTo(State.UNTRACKED);
      } else if (!expectedKeys(call).read().isEmpty()) {
        call.moveTo(State.UNTRACKED);
      }
    }
    // CLIENT CACHING holds for a whole transaction.
    if (!call.name().startsWith("client|") && !call.name().equals("multi")) {
      tracker.opted(false);
    }
  }

  /** Has the owners track the keys that a call may read, and then runs {@code done} on any loop. */
  void track(PendingCall call, Runnable done) {
    // A blocking call would hold back all invalidations for as long as it waits.
    if (!call.mayBlock()) {
      replies.holdPushes(call);
    }
    List<Key> keys = expectedKeys(call).read();
    TentativeReads reads = call.notes().reads;
    Fanout.Step step =
        reads == null
            ? (i, end) -> tracker.track(keys.get(i), end)
            : (i, end) -> reads.track(keys.get(i), end);
    Fanout.run(keys.size(), Plan.Each.AT_ONCE, step, done);
  }

  /** The same for the scripts of a batch. */
  void trackBatch(List<PendingCall> calls, Runnable done) {
    List<PendingCall> scripts = calls.stream().filter(call -> call.notes().reads != null).toList();
    Fanout.run(
        scripts.size(),
        Plan.Each.AT_ONCE,
        (i, end) -> client.run(() -> track(scripts.get(i), end)),
        done);
  }

  /** Whether a call may cause an invalidation for its own connection. */
  boolean mayInvalidate(PendingCall call) {
    return !call.mayBlock()
        && !call.isRead()
        && (runsScript(call) || expectedKeys(call).written().stream().anyMatch(tracker::watches));
  }

  void onAnswered(PendingCall call, Reply reply) {
    if (call.isRead()) {
      return;
    }
    if (Failures.isUnsure(reply)) {
      tracker.onOwnWritesInDoubt();
    }
    AccessedKeys accessed = new AccessedKeys();
    List<ParsedCommand> commands = commandsOf(call);
    List<Reply> results = call.isExec() ? call.repliesOfQueued(reply) : List.of(reply);
    for (int i = 0; i < results.size(); i++) {
      ScriptReport report = commands.get(i).notes().script;
      if (report != null) {
        report.addKeysTo(accessed, commands.get(i).keys());
      } else if (!(commands.get(i).isScript() && results.get(i) instanceof Reply.Error)) {
        addExpected(accessed, commands.get(i));
      }
    }
    if (!accessed.isEmpty()) {
      replies.holdPushes(call);
    }
    TentativeReads reads = call.notes().reads;
    if (reads != null) {
      reads.settle(accessed.read());
    }
    tracker.onWritten(accessed);
  }

  /** As far as the call's words tell. */
  private static AccessedKeys expectedKeys(PendingCall call) {
    AccessedKeys accessed = new AccessedKeys();
    commandsOf(call).forEach(command -> addExpected(accessed, command));
    return accessed;
  }

  private static void addExpected(AccessedKeys accessed, ParsedCommand command) {
    if (command.isScript()) {
      Access worst = command.spec().has("readonly") ? Access.READ : Access.READ_AFTER_WRITE;
      command.keys().forEach(key -> accessed.add(key, worst));
    } else {
      CommandKeys.addTo(accessed, command.spec(), command);
    }
  }

  private static boolean runsScript(PendingCall call) {
    return call.isScript() || call.queued().stream().anyMatch(ParsedCommand::isScript);
  }

  private static List<ParsedCommand> commandsOf(PendingCall call) {
    return call.isExec() ? call.queued() : List.of(call);
  }
}
