package io.cartwheel.conformance.bench.server;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Processes that serve together, from their start to their end. */
public final class Servers implements AutoCloseable {
  private static final long SETTLE_SECONDS = 120;

  private final List<Integer> ports;
  private final List<Integer> replicaPorts;
  private final List<ProcessHandle> processes;
  private final Path directory;
  private final Runnable end;

  /**
   * @param ports of 127.0.0.1, which clients use
   * @param directory in which they write
   * @param end of all processes
   */
  Servers(List<Integer> ports, List<ProcessHandle> processes, Path directory, Runnable end) {
    this(ports, List.of(), processes, directory, end);
  }

  Servers(
      List<Integer> ports,
      List<Integer> replicaPorts,
      List<ProcessHandle> processes,
      Path directory,
      Runnable end) {
    this.replicaPorts = List.copyOf(replicaPorts);
    this.ports = List.copyOf(ports);
    this.processes = List.copyOf(processes);
    this.directory = directory;
    this.end = end;
  }

  /** What somebody else has started and will stop; its CPU time and memory are not known. */
  public static Servers running(List<Integer> ports) {
    return new Servers(ports, List.of(), Path.of("unknown"), () -> {});
  }

  public List<Integer> ports() {
    return ports;
  }

  /** Those behind some of the ports. Closing them ends nothing. */
  public Servers only(List<Integer> some) {
    return new Servers(
        some,
        some.stream().map(port -> processes.get(ports.indexOf(port))).toList(),
        directory,
        () -> {});
  }

  /**
   * Returns once asynchronous replicas have all writes so far, and so have spent their CPU time.
   */
  public void awaitReplicas() throws IOException {
    for (int replica : replicaPorts) {
      long written = replicationOffset(ports.get(0));
      await("a replica does not catch up", () -> replicationOffset(replica) >= written);
    }
  }

  private static long replicationOffset(int port) throws IOException {
    return Console.info(port, "replication", "master_repl_offset");
  }

  /** Returns once all nodes have the keyspace. */
  public void addKeyspace(String prefix, String settings) throws IOException {
    Console.expectOk(ports.get(0), "RING KEYSPACE SET " + prefix + " " + settings);
    for (int port : ports) {
      await(
          "the change of " + prefix + " does not end",
          () ->
              Console.ask(port, "RING KEYSPACE STATUS")
                  .matches("(?s)(?!.*step=(?!done)).*step=done.*"));
    }
  }

  private static void await(String failure, Startup.Condition condition) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLE_SECONDS);
    while (!condition.holds()) {
      if (System.nanoTime() > deadline) {
        throw new IOException(failure);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  /** CPU time without the JIT compilers, whose bursts of work go on long after the warm-up. */
  public long cpuMicros() {
    return totalCpuMicros() - compilerCpuMicros();
  }

  /** CPU time that those which run have taken since their start, in microseconds. */
  public long totalCpuMicros() {
    return processes.stream()
        .map(process -> process.info().totalCpuDuration().orElse(Duration.ZERO))
        .mapToLong(cpu -> TimeUnit.NANOSECONDS.toMicros(cpu.toNanos()))
        .sum();
  }

  /** The same of their threads that have this name; 0 where the system has no {@code /proc}. */
  public long cpuMicros(String threadName) {
    long nanos = 0;
    for (long pid : pids()) {
      for (File thread : children(proc(pid, "task").toFile())) {
        if (text(thread.toPath().resolve("comm")).startsWith(threadName)) {
          nanos += number(thread.toPath().resolve("schedstat"), "");
        }
      }
    }
    return TimeUnit.NANOSECONDS.toMicros(nanos);
  }

  /**
   * The part of {@link #totalCpuMicros} that the running threads of the JIT compilers have taken.
   */
  public long compilerCpuMicros() {
    return cpuMicros("C1 Compiler") + cpuMicros("C2 Compiler");
  }

  /** Resident memory of all together; 0 where the system has no {@code /proc}. */
  public long residentBytes() {
    return residentBytesOfEach().stream().mapToLong(Long::longValue).sum();
  }

  /** In the order of the ports. */
  public List<Long> residentBytesOfEach() {
    return pids().stream().map(pid -> number(proc(pid, "status"), "VmRSS:") * 1024).toList();
  }

  /** What they have read and the system had not cached; 0 where it has no {@code /proc}. */
  public long diskReadBytes() {
    return pids().stream().mapToLong(pid -> number(proc(pid, "io"), "read_bytes:")).sum();
  }

  /** In the order of the ports. */
  public List<Long> pids() {
    return processes.stream().map(ProcessHandle::pid).toList();
  }

  /** What they have written and not deleted. */
  public Path directory() {
    return directory;
  }

  /** The lengths of all their files. */
  public long diskBytes() {
    return below(directory.toFile()).mapToLong(File::length).sum();
  }

  /** Those in which RocksDB has rows now. Only a compaction deletes one. */
  public List<File> tableFiles() {
    return below(directory.toFile()).filter(file -> file.getName().matches("\\d+\\.sst")).toList();
  }

  private static Stream<File> below(File directory) {
    return children(directory).stream()
        .flatMap(file -> file.isDirectory() ? below(file) : Stream.of(file));
  }

  /** None of a directory that is gone. */
  private static List<File> children(File directory) {
    File[] files = directory.listFiles();
    return files == null ? List.of() : List.of(files);
  }

  private static Path proc(long pid, String name) {
    return Path.of("/proc", Long.toString(pid), name);
  }

  /** The first in a file that follows this at the start of a line; 0 where there is none. */
  private static long number(Path file, String label) {
    Matcher found = Pattern.compile("(?m)^" + label + "\\s*(\\d+)").matcher(text(file));
    return found.find() ? Long.parseLong(found.group(1)) : 0;
  }

  /** Empty where the process has ended, or the system has no such file. */
  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return "";
    }
  }

  /** {@code kill -9} to the process behind a port. */
  public void kill(int port) {
    processes.get(ports.indexOf(port)).destroyForcibly();
  }

  @Override
  public void close() {
    end.run();
  }
}
