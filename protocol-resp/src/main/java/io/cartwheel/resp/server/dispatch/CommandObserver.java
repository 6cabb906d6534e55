package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.metrics.SlowLog;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.Tracker;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.control.RedactedArgs;
import io.cartwheel.resp.server.control.ScriptTrace;
import io.cartwheel.resp.server.dispatch.PendingCall.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The one place where client tracking, statistics, the slow log and MONITOR learn of a connection's
 * commands. Every call passes through here, whether it runs alone or in a batch. An EXEC brings its
 * queued commands along, and a script reports its commands to {@link #newScriptListener}. On the
 * session's loop.
 */
final class CommandObserver {
  private static final long MICROS_PER_MILLI = 1000;

  private final ClientState client;
  private final NodeServices services;
  private final FrontMetrics metrics;
  private final SessionReplies replies;

  CommandObserver(ClientState client, SessionReplies replies) {
    this.client = client;
    this.services = client.services();
    this.metrics = services.frontMetrics();
    this.replies = replies;
  }

  /** A refused command uses up CLIENT CACHING all the same. */
  void onRefused(@Nullable CommandSpec spec, Reply.Error error) {
    if (spec != null) {
      metrics.of(spec.name()).rejected().inc();
    }
    metrics.error(error.text());
    client.tracker().opted(false);
  }

  /** Decides whether a call that is not queued for EXEC needs its keys tracked. */
  void onArrived(PendingCall call) {
    Tracker tracker = client.tracker();
    if (tracker.mode() == null) {
      return;
    }
    // A blocking call would hold back all invalidations for as long as it waits.
    if (tracker.tracksNext() && !call.mayBlock() && !keysOf(call, "readonly").isEmpty()) {
      call.moveTo(State.UNTRACKED);
    }
    // CLIENT CACHING holds for a whole transaction.
    if (!call.name().startsWith("client|") && !call.name().equals("multi")) {
      tracker.opted(false);
    }
  }

  /** Has the owners track the keys that a call is about to read, and then runs {@code done}. */
  void track(PendingCall call, Runnable done) {
    call.moveTo(State.TRACKING);
    // An invalidation that came before the value would leave that value in the client's cache.
    replies.holdPushes(call);
    List<Key> keys = keysOf(call, "readonly");
    Fanout.run(
        keys.size(),
        Plan.Each.AT_ONCE,
        (i, end) -> client.tracker().track(keys.get(i), end),
        () -> client.run(done));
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
    services.monitors().onCommand(command.spec(), command, client.identity.address());
  }

  /** As {@link Call#newScriptListener}. Only MONITOR needs a script's commands. */
  Call.@Nullable ScriptListener newScriptListener() {
    return services.monitors().isWatched()
        ? new ScriptTrace(services.monitors(), services.commands())
        : null;
  }

  /** As in Redis, a reply precedes the pushes that its call causes, unless the call blocks. */
  void onBegun(PendingCall call) {
    Tracker tracker = client.tracker();
    if (call.causesPushes()
        || (tracker.mode() != null
            && !call.mayBlock()
            && keysOf(call, "write").stream().anyMatch(tracker::watches))) {
      replies.holdPushes(call);
    }
  }

  void onAnswered(PendingCall call, Reply reply, long micros) {
    metrics.onAnswered(call.name(), reply, micros);
    if (!call.mayBlock()) {
      logIfSlow(call, micros);
    }
    if (call.auditSequence() > 0 && reply instanceof Reply.Error error) {
      services.acl().audit().onFailed(call.auditSequence(), error.text());
    }
    if (client.tracker().mode() != null) {
      for (Key written : keysOf(call, "write")) {
        replies.holdPushes(call);
        client.tracker().onWritten(written);
      }
    }
  }

  /** Feeds SLOWLOG and LATENCY. */
  private void logIfSlow(PendingCall call, long micros) {
    ServerConfig config = services.config();
    long slowMicros = config.slowLogMicros();
    CommandSpec command = call.spec();
    if (slowMicros >= 0 && micros >= slowMicros && !command.has("skip_slowlog")) {
      metrics.slowLog.add(
          services.clock().wallMillis(),
          micros,
          RedactedArgs.of(command.name(), call.argv()),
          new SlowLog.Source(client.identity.address(), client.name()),
          config.slowLogLength());
    }
    long thresholdMillis = config.latencyThresholdMillis();
    if (thresholdMillis > 0 && micros / MICROS_PER_MILLI >= thresholdMillis) {
      metrics.latencyEvents.add(
          command.has("fast") ? "fast-command" : "command",
          services.clock().wallMillis(),
          micros / MICROS_PER_MILLI);
    }
  }

  /** The keys of a command with this flag, or those of an EXEC's commands with it. */
  private static List<Key> keysOf(ParsedCommand call, String flag) {
    return call.spec().has(flag)
        ? call.keys()
        : call.queued().stream()
            .filter(one -> one.spec().has(flag))
            .flatMap(one -> one.keys().stream())
            .toList();
  }
}
