package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.ClosedLoop;
import io.cartwheel.conformance.bench.load.ClosedLoop.Load;
import io.cartwheel.conformance.bench.load.ClosedLoop.Result;
import io.cartwheel.conformance.bench.load.ClosedLoop.Shape;
import io.cartwheel.conformance.bench.load.ClosedLoop.Until;
import io.cartwheel.conformance.bench.load.DirectReads;
import io.cartwheel.conformance.bench.load.Keys;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.MemoryLimit;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * One node with more rows than it has memory for, beside the same node while it had few, and beside
 * what its disk alone gives. Values are random: those of {@code redis-benchmark} are compressed to
 * next to nothing, and would all fit into the caches.
 */
final class LargeData implements Experiment {
  private static final int FEW_KEYS = 100_000;
  private static final int PIPELINE = 16;
  private static final int PROGRESS_STEPS = 50;
  private static final List<Integer> DISK_THREADS = List.of(1, 4, 16, 64);
  private static final long MOST_PROBE_BYTES = 1L << 30;
  private static final long ASK_MILLIS = TimeUnit.MINUTES.toMillis(1);

  /** The heap of a node of {@code cartwheel local}, and what it keeps there of rows. */
  private static final long HEAP_MEGABYTES = 512;

  private static final long ROW_MEGABYTES = 90;

  /** What the manual advises for each row. */
  private static final long VERSION_BYTES = 40;

  /** Values are cut from so many random bytes that no block of the engine has the same twice. */
  private static final int NOISE_BYTES = 4 << 20;

  /**
   * The medians of one load.
   *
   * @param readBytes from the disk for each command, by compactions too
   */
  private record Measured(double perSecond, double cpuMicros, double readBytes) {}

  private final BenchOptions options;
  private final Sandbox sandbox;
  private final Launcher launcher;
  private final Consumer<String> progress;
  private final int valueBytes;
  private final String noise;
  private final List<String> failures = new ArrayList<>();

  /** One for all rounds: none reads the keys that the one before has made warm. */
  private final SplittableRandom random = new SplittableRandom(1);

  LargeData(BenchOptions options, Sandbox sandbox, Launcher launcher, Consumer<String> progress) {
    this.options = options;
    this.sandbox = sandbox;
    this.launcher = launcher;
    this.progress = progress;
    this.valueBytes = options.valueBytes().get(0);
    byte[] bytes = new byte[NOISE_BYTES + valueBytes];
    random.nextBytes(bytes);
    this.noise = Base64.getEncoder().encodeToString(bytes);
  }

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("More data than memory");
    String isDirect = options.memoryMegabytes() == 0 ? "yes" : "no";
    Deployment usual = new Deployment(1, "everysec").with("storage.rocksdb.direct-reads", isDirect);
    measure(report, usual, 0, List.of("GET", "SET"));

    long versionMegabytes = 1 + ((options.keys() * VERSION_BYTES) >> 20);
    // The caches may take half of it; the JVM does not count one of its spaces for survivors.
    long heapMegabytes = Math.max(HEAP_MEGABYTES, (ROW_MEGABYTES + versionMegabytes) * 21 / 10);
    report.text("### With room for the versions of all rows");
    report.text(
        "`version-cache-size` is "
            + Figure.whole((double) versionMegabytes)
            + " MB, of a heap of "
            + Figure.whole((double) heapMegabytes)
            + " MB; `row-cache-size` is as before.");
    Deployment roomy =
        usual
            .with("version-cache-size", versionMegabytes + "MiB")
            .with("row-cache-size", ROW_MEGABYTES + "MiB")
            .with("java-opts", "-Xmx" + heapMegabytes + "m");
    measure(report, roomy, heapMegabytes - HEAP_MEGABYTES, List.of("SET"));

    report.table(diskAlone());
    return failures;
  }

  /**
   * @param moreMegabytes by which its heap is larger than usual, and so its limit
   */
  private void measure(
      Report report, Deployment deployment, long moreMegabytes, List<String> commands)
      throws IOException {
    try (Servers node = launcher.start(deployment)) {
      report.text(limit(node, options.memoryMegabytes() + moreMegabytes));
      int few = Math.min(FEW_KEYS, options.keys());
      fill(node, few);
      Map<String, Measured> small = measure(node, few, commands);
      Result filled = fill(node, options.keys());
      awaitCompactions(node);
      report.text(
          Figure.whole(options.keys())
              + " rows with random values of "
              + valueBytes
              + " bytes were written at "
              + Figure.whole(filled.perSecond())
              + " per second. Then the node had "
              + Figure.megabytes(node.tableFiles().stream().mapToLong(File::length).sum())
              + " MB of table files, and "
              + Figure.megabytes(node.residentBytes())
              + " MB resident. The small case is the same node with its first "
              + Figure.whole(few)
              + " rows.");
      report.table(table(small, measure(node, options.keys(), commands)));
    }
  }

  /** Returns what the report says of it. */
  private String limit(Servers node, long megabytes) {
    if (options.memoryMegabytes() == 0) {
      return "The node reads its files past the system's cache (`storage.rocksdb.direct-reads`).";
    }
    try {
      MemoryLimit.impose(sandbox, node, megabytes << 20);
      return "A control group limits what the node takes after its start, with the system's cache"
          + " of its files, to "
          + Figure.whole((double) megabytes)
          + " MB. Before each round of reads the system forgets what it has cached of them.";
    } catch (IOException e) {
      return "The node's memory is not limited: no control group can be made ("
          + e
          + "). The system may cache all files: reads are only as cold as the bytes from the disk show.";
    }
  }

  private Result fill(Servers node, int keys) throws IOException {
    int[] written = {0};
    IntSupplier inOrder =
        () -> {
          if (written[0] % Math.max(FEW_KEYS, keys / PROGRESS_STEPS) == 0) {
            progress.accept(Figure.whole(written[0]) + " of " + Figure.whole(keys) + " rows");
          }
          int key = written[0] % keys;
          written[0]++;
          return key;
        };
    return run("filling", shape(node, PIPELINE), sets(inOrder), Until.commands(keys));
  }

  /** Otherwise the first load would pay for the filling. */
  private void awaitCompactions(Servers node) throws IOException {
    progress.accept("compactions");
    long micros = node.cpuMicros(BackgroundWork.COMPACTING_THREADS);
    long before;
    do {
      before = micros;
      Pause.until(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(options.millis()));
      micros = node.cpuMicros(BackgroundWork.COMPACTING_THREADS);
    } while (micros - before >= BackgroundWork.LEAST_COMPACTION_MICROS);
  }

  /** Reads come first, since writes leave the engine with work. */
  private Map<String, Measured> measure(Servers node, int keys, List<String> commands)
      throws IOException {
    IntSupplier uniform = Keys.uniform(keys, random);
    Map<String, Load> loads = new LinkedHashMap<>();
    loads.put("GET, uniform", gets(uniform));
    loads.put("GET, Zipf", gets(Keys.zipf(keys, random)));
    loads.put("SET, Zipf", sets(Keys.zipf(keys, random)));
    loads.put("SET, uniform", sets(uniform));
    loads.keySet().removeIf(name -> commands.stream().noneMatch(name::startsWith));
    Map<String, Measured> measured = new LinkedHashMap<>();
    for (Map.Entry<String, Load> load : loads.entrySet()) {
      for (int pipeline : List.of(1, PIPELINE)) {
        String name = load.getKey() + ", P" + pipeline;
        progress.accept(Figure.whole(keys) + " rows: " + name);
        measured.put(name, measure(name, node, shape(node, pipeline), load.getValue()));
      }
    }
    return measured;
  }

  private Measured measure(String name, Servers node, Shape shape, Load load) throws IOException {
    run(name, shape, load, Until.millis(options.warmUpMillis()));
    Samples samples = new Samples();
    List<Double> readBytes = new ArrayList<>();
    for (int round = 0; round < options.rounds(); round++) {
      if (name.startsWith("GET")) {
        forgetFiles(node);
      }
      long cpuBefore = node.cpuMicros();
      long readBefore = node.diskReadBytes();
      Result result = run(name, shape, load, Until.millis(options.millis()));
      double replies = (double) result.replies();
      samples.add(result.perSecond(), (node.cpuMicros() - cpuBefore) / replies, Double.NaN);
      readBytes.add((node.diskReadBytes() - readBefore) / replies);
    }
    return new Measured(samples.perSecond(), samples.cpuMicros(), Samples.median(readBytes));
  }

  /** A file that a compaction has deleted meanwhile is no failure. */
  private void forgetFiles(Servers node) throws IOException {
    String script = "for file; do dd if=\"$file\" iflag=nocache count=0; done; true";
    List<String> command = new ArrayList<>(List.of("sh", "-c", script, "sh"));
    node.tableFiles().forEach(file -> command.add(file.toString()));
    sandbox.run(command, ASK_MILLIS);
  }

  private static Load gets(IntSupplier keys) {
    return (connection, number, out) -> out.command("GET", Workload.key(keys.getAsInt()));
  }

  private Load sets(IntSupplier keys) {
    return (connection, number, out) -> {
      int from = random.nextInt(NOISE_BYTES);
      out.command("SET", Workload.key(keys.getAsInt()), noise.substring(from, from + valueBytes));
    };
  }

  private static Shape shape(Servers node, int pipeline) {
    return new Shape(node.ports(), Capacity.CONNECTIONS, pipeline);
  }

  private Result run(String name, Shape shape, Load load, Until until) throws IOException {
    Result result = ClosedLoop.run(shape, load, until);
    result.errors().forEach((text, count) -> failures.add(name + ": " + count + " x " + text));
    return result;
  }

  private static Table table(Map<String, Measured> small, Map<String, Measured> large) {
    Table table =
        new Table(
            Capacity.CONNECTIONS + " connections",
            List.of(
                "per second", "small case", "ratio", "CPU us", "small case", "bytes from disk"));
    large.forEach((name, many) -> {
      Measured few = small.get(name);
      table.row(
          name,
          List.of(
              Figure.whole(many.perSecond),
              Figure.whole(few.perSecond),
              Figure.ratio(many.perSecond / few.perSecond),
              Figure.tenths(many.cpuMicros),
              Figure.tenths(few.cpuMicros),
              Figure.whole(many.readBytes)));
    });
    return table;
  }

  private Table diskAlone() throws IOException {
    progress.accept("the disk alone");
    Path file = sandbox.newDirectory().resolve("probe");
    DirectReads disk =
        new DirectReads(file, Math.min(MOST_PROBE_BYTES, (long) options.keys() * valueBytes));
    Table table = new Table("the disk alone: random direct reads of 4 KB", List.of("per second"));
    for (int threads : DISK_THREADS) {
      table.row(
          threads + " at once", List.of(Figure.whole(disk.perSecond(threads, options.millis()))));
    }
    Files.delete(file);
    return table;
  }
}
