package io.cartwheel.conformance.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.TestNode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Samples the resources of one node, and says which have not {@linkplain Trend levelled off}. A
 * restart would hide a leak, so all samples must be of one process. Needs Linux's {@code /proc}.
 */
final class ResourceWatch {
  private static final long MIB = 1 << 20;
  private static final long HEAP_MIB = 384;

  /** With the growth that is tolerated; in half an hour, that is over about 13 minutes. */
  enum Resource {
    /** Live objects after a full collection. The tolerance is some 20 bytes for each command. */
    HEAP(4 * MIB),
    /**
     * Anonymous resident memory beside the heap. Netty and malloc take it in pieces of megabytes.
     */
    NATIVE_MEMORY(24 * MIB),
    /** A node that reclaimed nothing would grow by three times the tolerance. */
    DISK(24 * MIB),
    /** Fewer than one for each fault. */
    DESCRIPTORS(20),
    /** Pools start their threads on demand. */
    THREADS(16),
    /** Tombstones are too small to show on the disk. Those of the queue are tolerated besides. */
    TOMBSTONES(2_000);

    private final long tolerance;

    Resource(long tolerance) {
      this.tolerance = tolerance;
    }
  }

  private final TestNode node;
  private final Path reports;
  private final Map<Resource, List<Long>> samples = new EnumMap<>(Resource.class);
  private final long jobsPerGrace;
  private long pid;

  /**
   * Must be made before the node starts.
   *
   * @param reports gets the first and the last histogram of the heap, which show what has leaked
   * @param jobsPerGrace how many jobs pass the stuck one within {@code tombstone.grace}; their
   *     tombstones must stay for that long
   */
  ResourceWatch(TestNode node, Path reports, long jobsPerGrace) {
    this.jobsPerGrace = jobsPerGrace;
    this.node = node;
    this.reports = reports;
    // All of the heap is resident from the start, so that growth of the process is outside it.
    node.withJvmOption("-Xms" + HEAP_MIB + "m")
        .withJvmOption("-Xmx" + HEAP_MIB + "m")
        .withJvmOption("-XX:+AlwaysPreTouch");
    // Otherwise a full collection leaves megabytes of dead space, which a histogram counts as
    // arrays.
    node.withJvmOption("-XX:MarkSweepDeadRatio=0");
  }

  /** For all nodes of a soak: whatever fills up or waits to be purged does so within minutes. */
  static String[] settings(long graceSeconds) {
    return new String[] {
      "tombstone.grace=" + graceSeconds + "s",
      "reap.floor=8s",
      "node.loops=2",
      // Six processes and the clients share the machine.
      "request-timeout=2s",
      "attempt-timeout=900ms",
      "replica-timeout=400ms",
      "heartbeat.timeout=2s",
      // At their default sizes these would fill for hours, and so look like leaks.
      "row-cache-size=2MB",
      "storage.rocksdb.log-buffer-size=1MB",
      "storage.rocksdb.log-size=4MB",
      "storage.rocksdb.memtable-size=1MB",
      "storage.rocksdb.block-cache-size=2MB",
      // The default pool of 64 grows and shrinks with each burst, by more than a leak would add.
      "storage.rocksdb.read-threads=8"
    };
  }

  /** Pauses the node for a full collection. */
  void sample() {
    boolean isFirst = samples.isEmpty();
    pid = isFirst ? node.process().pid() : pid;
    assertEquals(pid, node.process().pid(), "the watched node was restarted");
    Path process = Path.of("/proc", Long.toString(pid));
    try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
      add(Resource.DESCRIPTORS, descriptors.count());
      String histogram = histogram();
      Files.writeString(
          reports.resolve(node.port() + (isFirst ? "-first" : "-last") + ".txt"), histogram);
      add(Resource.HEAP, number("Total +\\d+ +(\\d+)", histogram));
      String status = Files.readString(process.resolve("status"));
      add(Resource.THREADS, number("Threads:\\s+(\\d+)", status));
      long residentKib = number("RssAnon:\\s+(\\d+)", status);
      add(Resource.NATIVE_MEMORY, residentKib * 1_024 - HEAP_MIB * MIB);
      add(Resource.DISK, size(node.dataDirectory().toFile()));
      add(Resource.TOMBSTONES, number(" tombstones:(\\d+)", node.ask("INFO", "ring")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<Long> samples(Resource resource) {
    return samples.getOrDefault(resource, List.of());
  }

  /**
   * Prints all samples, and returns a line for each resource that keeps growing.
   *
   * @param warmUpSamples at the start, which are not judged
   */
  List<String> leaks(int warmUpSamples) {
    List<String> leaks = new ArrayList<>();
    samples.forEach((resource, series) -> {
      Trend trend = Trend.of(series.subList(warmUpSamples, series.size()));
      String line = resource + " of " + node.port() + ": " + trend + " of " + series;
      System.out.println(line);
      if (!trend.levelsOff(
          resource.tolerance + (resource == Resource.TOMBSTONES ? jobsPerGrace : 0))) {
        leaks.add(line);
      }
    });
    return leaks;
  }

  private void add(Resource resource, long value) {
    samples.computeIfAbsent(resource, any -> new ArrayList<>()).add(value);
  }

  private String histogram() throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process process =
        new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram")
            .redirectErrorStream(true)
            .start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static long number(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertTrue(matcher.find(), () -> "no " + pattern + " in " + text);
    return Long.parseLong(matcher.group(1));
  }

  /** Unlike {@link Files#walk}, counts a file that is deleted meanwhile as empty. */
  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(ResourceWatch::size).sum();
  }
}
