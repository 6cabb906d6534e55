package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code redis-benchmark} against the first of some servers. It is told how many requests to send
 * and not for how long, so this remembers how fast they were.
 */
final class RedisBenchmark {
  private static final long TIMEOUT_MILLIS = TimeUnit.MINUTES.toMillis(3);

  /** Of each connection in the first run, which finds out how fast the servers are. */
  private static final long FIRST_ROUND_TRIPS = 20;

  /** The program replaces this with a random number below the number of keys, in each request. */
  private static final String RANDOM = "__rand_int__";

  /** Linux passes no argument above 128 KiB to a program. */
  private static final int MAX_ARGUMENT_BYTES = 100_000;

  /**
   * What is asked for.
   *
   * @param command the name of one of its tests, or all words of a command
   * @param keys of which each request takes a random one
   * @param pipeline requests that a connection sends at once
   */
  record Work(String command, int valueBytes, int keys, int pipeline, int connections) {
    Work(String command, int valueBytes, int keys, int pipeline) {
      this(command, valueBytes, keys, pipeline, Capacity.CONNECTIONS);
    }

    Work onOneConnection() {
      return new Work(command, valueBytes, keys, pipeline, 1);
    }

    String name() {
      return command + " P" + pipeline;
    }

    /**
     * The program's own SET repeats one value, so it serves only where no argument can hold ours.
     */
    String title() {
      return command.equals("SET") && valueBytes <= MAX_ARGUMENT_BYTES
          ? "SET key:" + RANDOM + " " + changingValue(valueBytes)
          : command;
    }
  }

  /**
   * What came of it.
   *
   * @param perSecond operations
   * @param cpuMicros of all servers together, for one operation
   */
  record Run(double perSecond, double cpuMicros, long requests) {}

  private final Sandbox sandbox;
  private final Servers servers;
  private final List<String> options;
  private final int ports;
  private final Map<Work, Double> perSecond = new HashMap<>();

  RedisBenchmark(Sandbox sandbox, Servers servers) {
    this(sandbox, servers, List.of());
  }

  /**
   * @param options further ones of every run
   */
  RedisBenchmark(Sandbox sandbox, Servers servers, List<String> options) {
    this(sandbox, servers, options, 1);
  }

  private RedisBenchmark(Sandbox sandbox, Servers servers, List<String> options, int ports) {
    this.options = options;
    this.sandbox = sandbox;
    this.servers = servers;
    this.ports = ports;
  }

  /** A client that divides its connections among so many of the servers' first ports. */
  RedisBenchmark spreadOver(int count) {
    return new RedisBenchmark(sandbox, servers, options, count);
  }

  /**
   * A value of at least 12 bytes that differs between requests: a store may skip a write that
   * changes nothing.
   */
  static String changingValue(int bytes) {
    return RANDOM + "x".repeat(Math.max(0, bytes - RANDOM.length()));
  }

  /** Runs again and again for this long. */
  void warmUp(Work work, long millis) throws IOException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    do {
      run(work, millis / 2);
    } while (System.nanoTime() < end);
  }

  /**
   * Runs for about this long, where it has run before.
   *
   * @throws IOException where a server answers an error, or nothing
   */
  Run run(Work work, long millis) throws IOException {
    double expected = perSecond.getOrDefault(work, 0.0) * millis / 1_000;
    return send(
        work, Math.max(FIRST_ROUND_TRIPS * work.connections * work.pipeline, Math.round(expected)));
  }

  /** The same for a number of requests. */
  Run send(Work work, long requests) throws IOException {
    long cpuBefore = servers.cpuMicros();
    long share = Math.max(1, requests / ports);
    List<Callable<Double>> processes = new ArrayList<>();
    for (int i = 0; i < ports; i++) {
      List<String> words =
          words(work, servers.ports().get(i), (work.connections + i) / ports, share);
      processes.add(() -> perSecond(sandbox.run(words, TIMEOUT_MILLIS), work.title()));
    }
    // The shares are equal, so the run lasts as long as the slowest process.
    double rate = ports * Collections.min(Parallel.run(processes));
    servers.awaitReplicas();
    double cpuMicros = servers.cpuMicros() - cpuBefore;
    perSecond.put(work, rate);
    return new Run(rate, cpuMicros / (ports * share), ports * share);
  }

  private List<String> words(Work work, int port, int connections, long requests) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "redis-benchmark",
                "--csv",
                "-p",
                Integer.toString(port),
                "-c",
                Integer.toString(connections),
                "-d",
                Integer.toString(work.valueBytes),
                "-r",
                Integer.toString(work.keys),
                "-P",
                Integer.toString(work.pipeline),
                "-n",
                Long.toString(requests)));
    words.addAll(options);
    words.addAll(
        work.title().contains(" ")
            ? List.of(work.title().split(" "))
            : List.of("-t", work.command.toLowerCase(Locale.ROOT)));
    return words;
  }

  /** What its table of comma-separated values says of a command. */
  static double perSecond(String printed, String command) throws IOException {
    Matcher line =
        Pattern.compile("(?m)^\"" + Pattern.quote(command) + "\",\"([0-9.]+)\"").matcher(printed);
    if (!line.find()) {
      throw new IOException("redis-benchmark does not tell how many " + command + ": " + printed);
    }
    return Double.parseDouble(line.group(1));
  }
}
