package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Run;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The processes of a queue library, which run chains of jobs: each job adds the next one until its
 * deadline has passed. A program takes the arguments {@code PORT QUEUE CONCURRENCY}, starts a chain
 * for each deadline that it reads, in milliseconds since 1970, and prints {@code chain LENGTH} when
 * one ends.
 */
final class QueueWorkers implements AutoCloseable {
  static final int JOBS_IN_FLIGHT = 50;

  private static final String CHAIN = "chain ";
  private static final String ENDED = "its output has ended";
  private static final long SILENCE_MILLIS = TimeUnit.MINUTES.toMillis(2);

  private final Sandbox sandbox;
  private final Servers servers;
  private final List<Process> processes = new ArrayList<>();
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

  QueueWorkers(Sandbox sandbox, Servers servers) {
    this.sandbox = sandbox;
    this.servers = servers;
  }

  /** The command line of a library's program, without arguments. */
  static List<String> program(String library, Path home) {
    Path apps = home.resolve("conformance-tests/src/test/apps");
    return switch (library) {
      case "bullmq" -> List.of("node", apps.resolve("node/bullmq-rate.js").toString());
      case "sidekiq" -> List.of("ruby", apps.resolve("ruby/sidekiq-rate.rb").toString());
      case "celery" ->
          List.of(
              home.resolve(".cartwheel/python/bin/python").toString(),
              apps.resolve("python/celery_rate.py").toString());
      default -> throw new IllegalArgumentException(library);
    };
  }

  void start(List<String> program, int port, String queue, int concurrency) throws IOException {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of(Integer.toString(port), queue, Integer.toString(concurrency)));
    Process process = sandbox.start(new ProcessBuilder(command).redirectErrorStream(true));
    processes.add(process);
    Thread reader = new Thread(() -> read(process), "output of " + queue);
    reader.setDaemon(true);
    reader.start();
  }

  private void read(Process process) {
    try {
      process.inputReader().lines().forEach(lines::add);
    } catch (UncheckedIOException e) {
      lines.add(e.toString());
    }
    lines.add(ENDED);
  }

  /** Runs jobs for this long, and then empties the queue. */
  Run run(long millis) throws IOException {
    CpuMeter cpu = new CpuMeter(servers);
    long begunNanos = System.nanoTime();
    String deadline = (System.currentTimeMillis() + millis) + "\n";
    processes.get(0).outputWriter().append(deadline.repeat(JOBS_IN_FLIGHT)).flush();
    long jobs = 0;
    for (int chain = 0; chain < JOBS_IN_FLIGHT; chain++) {
      jobs += awaitChain(millis + SILENCE_MILLIS);
    }
    double perSecond = jobs * 1e9 / (System.nanoTime() - begunNanos);
    servers.awaitReplicas();
    return new Run(perSecond, (double) cpu.microsWithoutCompilers() / jobs, jobs);
  }

  private long awaitChain(long timeoutMillis) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    List<String> others = new ArrayList<>();
    try {
      while (true) {
        String line = lines.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (line == null || line.equals(ENDED)) {
          throw new IOException(
              "a worker has not finished its jobs: " + String.join(" | ", others));
        } else if (line.startsWith(CHAIN)) {
          return Long.parseLong(line.substring(CHAIN.length()));
        }
        others.add(line);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  @Override
  public void close() {
    processes.forEach(sandbox::end);
  }
}
