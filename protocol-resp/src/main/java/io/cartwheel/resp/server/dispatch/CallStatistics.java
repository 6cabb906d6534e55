package io.cartwheel.resp.server.dispatch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.update.ScriptReport;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.metrics.SlowLog;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.control.RedactedArgs;
import java.util.List;

/**
 * The part of {@link CommandObserver} that feeds INFO commandstats, SLOWLOG and LATENCY. As in
 * Redis, the commands of a transaction or a script count by themselves, and their time also counts
 * for the EXEC or the script. On the session's loop.
 */
final class CallStatistics {
  private static final long MICROS_PER_MILLI = 1000;

  private final ClientState client;
  private final NodeServices services;
  private final FrontMetrics metrics;

  CallStatistics(ClientState client) {
    this.client = client;
    this.services = client.services();
    this.metrics = services.frontMetrics();
  }

  /**
   * Charges the time that the commands of a batch have shared, for locks and the commit, to the
   * slowest of them. So a slow batch makes one entry in the slow log, and no time counts twice.
   *
   * @param calls each charged with its own steps already
   */
  static void chargeSharedTime(List<PendingCall> calls, long batchMicros) {
    PendingCall slowest = calls.get(0);
    long ownMicros = 0;
    for (PendingCall call : calls) {
      ownMicros += call.chargedMicros();
      slowest = call.chargedMicros() > slowest.chargedMicros() ? call : slowest;
    }
    slowest.charge(Math.max(0, batchMicros - ownMicros));
  }

  /**
   * @param elapsedMicros from the call's latest beginning to its reply
   */
  void onAnswered(PendingCall call, Reply reply, long elapsedMicros) {
    long blockedMicros = call.mayBlock() ? client.blocking().takeBlockedMicros() : 0;
    long latencyMicros = Math.max(0, elapsedMicros - blockedMicros);
    long micros = call.chargedMicros() + (call.isInBatch ? 0 : latencyMicros);
    metrics.of(call.name()).latency().update(latencyMicros);
    onExecuted(call, reply, micros);
    if (call.isExec()) {
      onTransaction(call, reply, micros);
    }
    long thresholdMillis = services.config().latencyThresholdMillis();
    if (thresholdMillis > 0 && micros / MICROS_PER_MILLI >= thresholdMillis) {
      metrics.latencyEvents.add(
          call.spec().has("fast") ? "fast-command" : "command",
          services.clock().wallMillis(),
          micros / MICROS_PER_MILLI);
    }
  }

  private void onExecuted(ParsedCommand command, Reply reply, long micros) {
    ScriptReport script = command.notes().script;
    if (script != null) {
      for (ScriptReport.Tally inner : script.commands()) {
        metrics.of(inner.name()).add(inner.calls(), inner.failed(), inner.micros());
      }
      for (ScriptReport.SlowCommand slow : script.slowCommands()) {
        log(slow.words(), slow.micros());
      }
    }
    metrics.onAnswered(command.name(), reply, micros);
    if (isSlow(micros) && !command.spec().has("skip_slowlog")) {
      log(SlowLog.abridged(RedactedArgs.of(command.name(), command.argv())), micros);
    }
  }

  /**
   * Redis never logs an EXEC, which takes no time beyond its commands. Here it also waits for other
   * nodes, and is logged if it was slow even without the commands that are.
   */
  private void onTransaction(PendingCall exec, Reply reply, long micros) {
    List<Reply> replies = exec.repliesOfQueued(reply);
    long unloggedMicros = micros;
    for (int i = 0; i < replies.size(); i++) {
      ParsedCommand command = exec.queued().get(i);
      onExecuted(command, replies.get(i), command.chargedMicros());
      unloggedMicros -= isSlow(command.chargedMicros()) ? command.chargedMicros() : 0;
    }
    // At a threshold of 0 the slow log lists every command, and stays as Redis has it.
    if (isSlow(unloggedMicros) && !isSlow(0)) {
      log(SlowLog.abridged(summaryOf(exec)), micros);
    }
  }

  /** EXEC, and a word with the name and the first key of each of its commands. */
  private static byte[][] summaryOf(PendingCall exec) {
    byte[][] words = new byte[1 + exec.queued().size()][];
    words[0] = exec.arg(0);
    for (int i = 1; i < words.length; i++) {
      ParsedCommand command = exec.queued().get(i - 1);
      String key = command.keys().isEmpty() ? "" : " " + Args.text(command.key().bytes());
      words[i] = ("(" + command.name() + key + ")").getBytes(ISO_8859_1);
    }
    return words;
  }

  private boolean isSlow(long micros) {
    long slowMicros = services.config().slowLogMicros();
    return slowMicros >= 0 && micros >= slowMicros && client.isProfiled();
  }

  private void log(List<byte[]> words, long micros) {
    metrics.slowLog.add(
        services.clock().wallMillis(),
        micros,
        words,
        new SlowLog.Source(client.identity.address(), client.name()),
        services.config().slowLogLength());
  }
}
