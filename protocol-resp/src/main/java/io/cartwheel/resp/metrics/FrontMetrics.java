package io.cartwheel.resp.metrics;

import static io.cartwheel.cluster.metric.Metric.Unit.BYTES;
import static io.cartwheel.cluster.metric.Metric.Unit.MICROSECONDS;
import static io.cartwheel.cluster.metric.Metric.counter;
import static io.cartwheel.cluster.metric.Metric.gauge;
import static io.cartwheel.cluster.metric.Metric.histogram;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.metric.Metric;
import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** What the front end counts and measures. Safe for use by all threads. */
public final class FrontMetrics {
  /** The error of a script may begin with anything. */
  private static final Pattern ERROR_CODE = Pattern.compile("\\w{1,32}");

  public static final List<Metric> ALL =
      List.of(
          counter(
              "command.<name>.calls",
              "commands that were carried out, also in transactions and scripts"),
          counter(
                  "command.<name>.micros",
                  "time that they took, all together, unless they were blocked")
              .in(MICROSECONDS),
          counter("command.<name>.rejected", "commands refused before they began"),
          counter("command.<name>.failed", "commands carried out and answered with an error"),
          histogram("command.<name>.latency", "time from a command's beginning to its reply")
              .in(MICROSECONDS),
          counter("error.<code>", "error replies, by their first word"),
          counter("acl.denied.<reason>", "failed logins, and commands that a user may not run"),
          counter("connections.received", "connections of clients that were accepted"),
          counter("connections.rejected", "connections of clients that were refused"),
          counter("connections.closed-output", "connections closed because clients did not read"),
          counter("connections.closed-query", "connections closed because clients sent too much"),
          counter(
              "connections.closed-reply",
              "connections closed because a long reply could not be completed"),
          counter("connections.evicted", "connections closed because memory was short"),
          counter(
              "connections.shed", "connections closed because the node was cut off or stopping"),
          counter(
              "connections.abandoned",
              "connections whose commands were dropped because their clients gave up"),
          counter("connections.stuck", "times that a defect left a command waiting for nothing"),
          gauge("flush.running", "FLUSHALL and FLUSHDB commands that run at this node"),
          gauge("flush.partitions-left", "partitions that this node's flushes have yet to finish"),
          counter("flush.keys", "keys that this node's flushes have deleted"),
          counter("keyspace.hits", "keys that were read and had a value"),
          counter("keyspace.misses", "keys that were read and had none"),
          SiblingReplies.METRIC,
          counter("network.input-bytes", "what clients have sent").in(BYTES),
          counter("network.output-bytes", "what has been sent to clients").in(BYTES),
          counter("network.reads", "times that something of a client was read"),
          counter("network.writes", "times that something was sent to a client"));

  private static final String COMMAND = "command.";
  private static final String ERROR = "error.";

  /** No more error codes are told apart; clients can make up commands, but not codes. */
  private static final int MAX_ERROR_CODES = 128;

  public final Counter connectionsReceived;
  public final Counter connectionsRejected;
  public final Counter connectionsClosedOutput;
  public final Counter connectionsClosedQuery;
  public final Counter connectionsClosedReply;
  public final Counter connectionsEvicted;
  public final Counter connectionsShed;
  public final Counter connectionsAbandoned;
  public final Counter connectionsStuck;
  public final Counter flushes;
  public final Counter flushPartitionsLeft;
  public final Counter flushedKeys;
  public final Counter keyspaceHits;
  public final Counter keyspaceMisses;
  public final Counter inputBytes;
  public final Counter outputBytes;
  public final Counter reads;
  public final Counter writes;
  public final SiblingReplies siblingReplies;

  /** The commands that took long. */
  public final SlowLog slowLog = new SlowLog();

  /** When something took long. */
  public final LatencyEvents latencyEvents = new LatencyEvents();

  private final MetricRegistry registry;
  private final Map<String, OfCommand> commands = new ConcurrentHashMap<>();
  private final Map<String, Counter> errors = new ConcurrentHashMap<>();
  private final Rate commandRate = new Rate();
  private final Rate inputRate = new Rate();
  private final Rate outputRate = new Rate();

  public FrontMetrics(MetricRegistry registry) {
    this.registry = registry;
    connectionsReceived = registry.counter("connections.received");
    connectionsRejected = registry.counter("connections.rejected");
    connectionsClosedOutput = registry.counter("connections.closed-output");
    connectionsClosedQuery = registry.counter("connections.closed-query");
    connectionsClosedReply = registry.counter("connections.closed-reply");
    connectionsEvicted = registry.counter("connections.evicted");
    connectionsShed = registry.counter("connections.shed");
    connectionsAbandoned = registry.counter("connections.abandoned");
    connectionsStuck = registry.counter("connections.stuck");
    flushes = registry.counter("flush.running");
    flushPartitionsLeft = registry.counter("flush.partitions-left");
    flushedKeys = registry.counter("flush.keys");
    keyspaceHits = registry.counter("keyspace.hits");
    keyspaceMisses = registry.counter("keyspace.misses");
    inputBytes = registry.counter("network.input-bytes");
    outputBytes = registry.counter("network.output-bytes");
    reads = registry.counter("network.reads");
    writes = registry.counter("network.writes");
    siblingReplies = new SiblingReplies(registry);
  }

  /** One command's numbers. */
  public record OfCommand(
      String name,
      Counter calls,
      Counter micros,
      Counter rejected,
      Counter failed,
      Histogram latency,
      LatencyDistribution distribution) {
    /** Counts one or more calls. In the distribution they all have their mean time. */
    public void add(long count, long failedCount, long totalMicros) {
      calls.inc(count);
      micros.inc(totalMicros);
      distribution.add(totalMicros / count, count);
      if (failedCount > 0) {
        failed.inc(failedCount);
      }
    }
  }

  /**
   * The numbers of a command, made at its first use.
   *
   * @param name of a subcommand {@code client|list}
   */
  public OfCommand of(String name) {
    OfCommand known = commands.get(name);
    return known != null ? known : commands.computeIfAbsent(name, this::register);
  }

  private OfCommand register(String name) {
    String prefix = COMMAND + name;
    return new OfCommand(
        name,
        registry.counter(prefix + ".calls"),
        registry.counter(prefix + ".micros"),
        registry.counter(prefix + ".rejected"),
        registry.counter(prefix + ".failed"),
        registry.histogram(prefix + ".latency"),
        new LatencyDistribution());
  }

  /** A command was carried out, and has this reply. */
  public void onAnswered(String name, Reply reply, long micros) {
    of(name).add(1, reply instanceof Reply.Error ? 1 : 0, micros);
    if (reply instanceof Reply.Error error) {
      error(error.text());
    }
  }

  /** Counts an error reply by its text. */
  public void error(String text) {
    int space = text.indexOf(' ');
    String word = space < 0 ? text : text.substring(0, space);
    String code = ERROR_CODE.matcher(word).matches() ? word : "ERR";
    if (errors.size() < MAX_ERROR_CODES || errors.containsKey(code)) {
      errors.computeIfAbsent(code, c -> registry.counter(ERROR + c)).inc();
    }
  }

  /** A key was read. */
  public void lookedUp(boolean found) {
    (found ? keyspaceHits : keyspaceMisses).inc();
  }

  /** Commands that were carried out. */
  public long calls() {
    return commands.values().stream().mapToLong(command -> command.calls().getCount()).sum();
  }

  /** Called about once a second, from one thread. */
  public void onSecond(long nowNanos) {
    commandRate.sample(calls(), nowNanos);
    inputRate.sample(inputBytes.getCount(), nowNanos);
    outputRate.sample(outputBytes.getCount(), nowNanos);
  }

  /** Commands carried out in the last second. */
  public long commandsPerSecond() {
    return commandRate.perSecond();
  }

  /** What clients have sent in the last second. */
  public long inputBytesPerSecond() {
    return inputRate.perSecond();
  }

  /** What has been sent to clients in the last second. */
  public long outputBytesPerSecond() {
    return outputRate.perSecond();
  }

  /** The commands that were used, in order of their names. */
  public List<OfCommand> commands() {
    return List.copyOf(new TreeMap<>(commands).values());
  }

  /** Error codes and how often each was sent, in order of the codes. */
  public Map<String, Long> errors() {
    Map<String, Long> counts = new TreeMap<>();
    errors.forEach((code, count) -> counts.put(code, count.getCount()));
    return counts;
  }

  /** CONFIG RESETSTAT: everything starts again at zero. */
  public void reset() {
    registry.removeMatching((name, metric) -> name.startsWith(COMMAND) || name.startsWith(ERROR));
    registry
        .getCounters((name, metric) -> name.startsWith(AccessControl.DENIED))
        .values()
        .forEach(counter -> counter.dec(counter.getCount()));
    commands.clear();
    errors.clear();
    siblingReplies.reset();
    for (Counter counter :
        List.of(
            connectionsReceived,
            connectionsRejected,
            connectionsClosedOutput,
            connectionsClosedQuery,
            connectionsEvicted,
            connectionsShed,
            connectionsAbandoned,
            flushedKeys,
            keyspaceHits,
            keyspaceMisses,
            inputBytes,
            outputBytes,
            reads,
            writes)) {
      counter.dec(counter.getCount());
    }
  }
}
