package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.TouchRules;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.control.ScriptTrace;
import io.cartwheel.resp.server.dispatch.PendingCall.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The one place where client tracking, statistics, the slow log and MONITOR learn of a connection's
 * commands. Every call passes through here, whether it runs alone or in a batch. An EXEC brings its
 * queued commands along, and a script the report of those that it has called. On the session's
 * loop.
 */
final class CommandObserver {
  private final ClientState client;
  private final NodeServices services;
  private final FrontMetrics metrics;
  private final SessionReplies replies;
  private final CallTracking tracking;
  private final CallStatistics statistics;

  CommandObserver(ClientState client, SessionReplies replies) {
    this.client = client;
    this.services = client.services();
    this.metrics = services.frontMetrics();
    this.replies = replies;
    this.tracking = new CallTracking(client, replies);
    this.statistics = new CallStatistics(client);
  }

  /** A refused command uses up CLIENT CACHING all the same. */
  void onRefused(@Nullable CommandSpec spec, Reply.Error error) {
    if (spec != null) {
      metrics.of(spec.name()).rejected().inc();
    }
    metrics.error(error.text());
    client.tracker().opted(false);
  }

  /** Not for a call that is queued for EXEC. */
  void onArrived(PendingCall call) {
    if (isTracking()) {
      tracking.onArrived(call);
    }
  }

  /** Has the owners track the keys that a call is about to read, and then runs {@code done}. */
  void track(PendingCall call, Runnable done) {
    call.moveTo(State.TRACKING);
    tracking.track(call, () -> client.run(done));
  }

  /** The same for a batch. */
  void trackBatch(List<PendingCall> calls, Runnable done) {
    if (isTracking()) {
      tracking.trackBatch(calls, () -> client.run(done));
    } else {
      done.run();
    }
  }

  private boolean isTracking() {
    return client.tracker().mode() != null;
  }

  /** Shows a call once, however often it begins. */
  void showToMonitors(PendingCall call) {
    if (services.monitors().isWatched() && !call.isShownToMonitors) {
      call.isShownToMonitors = true;
      call.queued().forEach(this::show);
      show(call);
    }
  }

  private void show(ParsedCommand command) {
    services.monitors().onCommand(command.spec(), command, client.identity.source());
  }

  /** As {@link Call#newScriptListener}. Only MONITOR needs each command's words. */
  Call.@Nullable ScriptListener newScriptListener() {
    return services.monitors().isWatched()
        ? new ScriptTrace(services.monitors(), services.commands())
        : null;
  }

  /** As in Redis, a reply precedes the pushes that its call causes, unless the call blocks. */
  void onBegun(PendingCall call) {
    // An UNSUBSCRIBE may wait for a script's messages, which must then precede its reply.
    if ((call.causesPushes() && !call.name().endsWith("unsubscribe"))
        || (isTracking() && tracking.mayInvalidate(call))) {
      replies.holdPushes(call);
    }
  }

  void onAnswered(PendingCall call, Reply reply, long micros) {
    statistics.onAnswered(call, reply, micros);
    touchKeysOfScripts(call);
    long auditSequence = call.notes().auditSequence;
    if (auditSequence > 0 && reply instanceof Reply.Error error) {
      services.acl().audit().onFailed(auditSequence, error.text());
    }
    if (isTracking()) {
      tracking.onAnswered(call, reply);
    }
  }

  private void touchKeysOfScripts(ParsedCommand call) {
    if (call.isScript()) {
      call.touch(call.keys(), TouchRules.ofScript(call.notes().script, services.commands()));
    }
    for (int i = 0; i < call.queued().size(); i++) {
      touchKeysOfScripts(call.queued().get(i));
    }
  }
}
