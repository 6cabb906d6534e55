package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.metrics.SlowLog;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.control.RedactedArgs;

/** Notes the commands that took longer than the settings say, for SLOWLOG and LATENCY. */
final class SlowCalls {
  private static final long MICROS_PER_MILLI = 1000;

  private SlowCalls() {}

  /** A command has been answered. */
  static void onAnswered(PendingCall call, ClientState client, NodeServices services, long micros) {
    if (call.mayBlock()) {
      return;
    }
    ServerConfig config = services.config();
    long slowMicros = config.slowLogMicros();
    CommandSpec command = call.spec();
    if (slowMicros >= 0 && micros >= slowMicros && !command.has("skip_slowlog")) {
      services
          .frontMetrics()
          .slowLog
          .add(
              services.clock().wallMillis(),
              micros,
              RedactedArgs.of(command.name(), call.argv()),
              new SlowLog.Source(client.identity.address(), client.name()),
              config.slowLogLength());
    }
    long thresholdMillis = config.latencyThresholdMillis();
    if (thresholdMillis > 0 && micros / MICROS_PER_MILLI >= thresholdMillis) {
      services
          .frontMetrics()
          .latencyEvents
          .add(
              command.has("fast") ? "fast-command" : "command",
              services.clock().wallMillis(),
              micros / MICROS_PER_MILLI);
    }
  }
}
