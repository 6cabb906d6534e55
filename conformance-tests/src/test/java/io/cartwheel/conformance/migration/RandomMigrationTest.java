package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.migration.InProcessTools.FollowingExport;
import io.cartwheel.conformance.migration.InProcessTools.Options;
import io.cartwheel.conformance.migration.RandomKeys.Key;
import io.cartwheel.server.migration.sink.OnConflict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Moves random keys in each mode to a target that has keys of its own or of an earlier run, while
 * both sides fail or the target is flushed. Exit code 0 must mean that the selected keys are equal.
 * Whatever the exit code, the target's own keys change only as the options allow. A seed repeats
 * the data and the faults, but not their timing.
 */
@Tag("long")
@Tag("migration")
@Timeout(300)
@NullMarked
class RandomMigrationTest {
  private enum Mode {
    EXPORT_FOLLOW,
    IMPORT_SCAN,
    IMPORT_PSYNC,
    EXPORT_ONCE,
    IMPORT_SCAN_ONCE,
    IMPORT_PSYNC_ONCE,
    EXPORT_FILE,
    IMPORT_FILE,
    IMPORT_LOG;

    boolean isExport() {
      return name().startsWith("EXPORT");
    }

    boolean follows() {
      return compareTo(IMPORT_PSYNC) <= 0;
    }
  }

  private enum Fault {
    REDIS_DISCONNECTS,
    REDIS_LOSES_WRITES,
    NODE_DISCONNECTS,
    NODE_PAUSES,
    NODE_DIES
  }

  /** Seeds take these in turn. The modes that follow their source come three times. */
  private static final List<Mode> MODES =
      Stream.of(Mode.values())
          .flatMap(mode -> Collections.nCopies(mode.follows() ? 3 : 1, mode).stream())
          .toList();

  private static TestCluster cluster;

  @TempDir private Path directory;
  private final List<Fault> faults = new ArrayList<>();
  private Random random;
  private Mode mode;
  private Options options;
  private RealRedis redis;
  private RedisProxy proxy;
  private RandomKeys writer;
  private Map<Key, String> foreign;
  private boolean hasMissedChanges;
  private boolean isRehearsed;
  private boolean losesKeys;

  @BeforeAll
  static void startCluster() {
    cluster = TestCluster.prepare(3, KillTest.PATIENT);
    cluster
        .nodes()
        .forEach(node ->
            node.with("cluster.partitions=16", "keyspaces.default.conflicts=newest").start());
    FaultyCluster.awaitWhole(cluster);
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @BeforeEach
  void startRedis() throws IOException {
    redis =
        RealRedis.reference(
            directory, "--notify-keyspace-events", "EA", "--repl-diskless-sync-delay", "0");
    proxy = new RedisProxy(redis);
    ask(steadyNode().port(), "FLUSHALL");
  }

  @AfterEach
  void stopRedis() throws IOException {
    if (redis != null) {
      proxy.close();
      redis.close();
    }
    new ImportControl(steadyNode()).stopIfRunning();
  }

  /** The tools start at this node. */
  private static TestNode toolNode() {
    return cluster.node(0);
  }

  /** The writer and the oracle use this node, which no fault hits. */
  private static TestNode steadyNode() {
    return cluster.node(2);
  }

  static IntStream seeds() {
    return IntStream.iterate(Tier.firstSeed(0), seed -> seed + 1)
        .limit(Integer.getInteger("migration.seeds", Tier.size(50, 300)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void exitCodeZero_meansEqualKeys_andForeignKeysStay(int seed) throws Exception {
    prepare(seed);
    String run =
        "-Dcartwheel.seed="
            + seed
            + " -Dmigration.seeds=1: "
            + mode
            + options
            + (isRehearsed ? ", rehearsed" : "")
            + (losesKeys ? ", flushed" : "");
    System.out.println(run);

    int exitCode = migrate();

    String outcome = run + ", " + faults + ", exit code " + exitCode;
    System.out.println(outcome);
    assertEquals(
        List.of(), oracle().violations(sourcePort(), targetPort(), exitCode == 0), outcome);
    assertTrue(exitCode == 0 || (exitCode == 1 && mayFail()), outcome);
    if (exitCode == 0 && mode.name().matches("IMPORT_(SCAN|PSYNC).*") && hasExtraKeys()) {
      String warnings =
          new ImportControl(steadyNode())
              .status().lines("warning").stream()
                  .map(line -> line.text("warning"))
                  .toList()
                  .toString();
      assertTrue(
          warnings.matches(".*keys that (the source lacks|only the target has).*"),
          outcome + warnings);
    }
  }

  private boolean hasExtraKeys() throws IOException {
    Set<Key> atSource = RandomKeys.readAll(sourcePort()).keySet();
    return RandomKeys.readAll(targetPort()).keySet().stream()
        .anyMatch(key -> oracle().isSelected(key) && !atSource.contains(key));
  }

  private void prepare(int seed) throws Exception {
    random = new Random(new SplittableRandom(seed).nextLong());
    mode = MODES.get(Math.floorMod(seed, MODES.size()));
    isRehearsed = mode != Mode.EXPORT_FILE && random.nextInt(3) == 0;
    losesKeys = mode.follows() && random.nextInt(6) == 0;
    options = drawOptions();
    if (mode != Mode.EXPORT_FILE) {
      new RandomKeys(random).fill(targetPort(), 20);
    }
    foreign = RandomKeys.readAll(targetPort());
    if (mode == Mode.IMPORT_LOG) {
      ask(redis.port(), "CONFIG SET appendonly yes appendfsync always");
      SourceFixture.awaitReply(redis, "INFO persistence", "aof_rewrite_in_progress:0");
    }
    writer = new RandomKeys(random);
    // Without a choice of the user, conflicts end with exit code 1, which proves less.
    boolean hasConflicts = options.onConflict() != null || random.nextInt(3) == 0;
    writer.spare(hasConflicts ? Set.of() : foreign.keySet());
    writer.fill(sourcePort(), 100);
    if (random.nextInt(3) == 0) {
      writer.addLargeKey(sourcePort());
    }
    if (losesKeys) {
      // import.md: a loss shows if "nine in ten of a type's sample" are missing.
      ask(
          sourcePort(),
          IntStream.range(0, 200).mapToObj(i -> "SET a:idle" + i + " 1").toArray(String[]::new));
    }
    if (isRehearsed) {
      String rehearsal = (mode.isExport() ? "export " : "import --once ") + url(redis);
      assertEquals(0, InProcessTools.run(toolNode(), rehearsal + " --on-conflict keep"));
      foreign = RandomKeys.readAll(targetPort());
    }
    write(150);
    if (!mode.isExport() && !(isRehearsed && options.deletesExtra())) {
      // import.md: "The source's later commands apply to it like another client's", and "A
      // changed key is copied whole, over what clients have written".
      writer.spare(foreign.keySet());
    }
  }

  private Options drawOptions() {
    String prefix = random.nextInt(3) == 0 ? "a:" : "";
    List<Integer> databases = random.nextInt(3) == 0 ? List.of(0, 9) : List.of();
    if (mode == Mode.EXPORT_FILE) {
      return new Options(prefix, databases, null, false);
    } else if (isRehearsed) {
      return new Options(prefix, databases, OnConflict.REPLACE, random.nextInt(3) > 0);
    } else if (mode == Mode.EXPORT_FOLLOW && random.nextBoolean()) {
      return new Options(prefix, databases, OnConflict.REPLACE, true);
    }
    OnConflict onConflict =
        Arrays.asList(null, OnConflict.KEEP, OnConflict.REPLACE).get(random.nextInt(3));
    return new Options(prefix, databases, onConflict, random.nextInt(3) == 0);
  }

  private int sourcePort() {
    return mode.isExport() ? steadyNode().port() : redis.port();
  }

  private int targetPort() {
    return mode.isExport() ? redis.port() : steadyNode().port();
  }

  private void write(int commands) throws IOException {
    writer.change(sourcePort(), commands);
  }

  private int migrate() throws Exception {
    Path file = directory.resolve("moved.rdb");
    Path saved = directory.resolve("dump.rdb");
    String importFile = options.deletesExtra() ? "import --force " : "import ";
    return switch (mode) {
      case EXPORT_FOLLOW -> exportWhileWriting();
      case IMPORT_SCAN -> importWhileWriting("--mode scan " + proxy.url());
      case IMPORT_PSYNC -> importWhileWriting(url(redis));
      case EXPORT_ONCE -> runOnce("export --rate 200 " + proxy.url());
      case IMPORT_SCAN_ONCE -> runOnce("import --once --rate 200 --mode scan " + proxy.url());
      case IMPORT_PSYNC_ONCE -> runOnce("import --once --rate 200 " + url(redis));
      case EXPORT_FILE -> {
        int exitCode = runOnce("export --rate 200 " + file);
        if (exitCode == 0) {
          Files.move(file, saved, StandardCopyOption.REPLACE_EXISTING);
          proxy.failOver();
        }
        yield exitCode;
      }
      case IMPORT_FILE -> {
        ask(redis.port(), "SAVE");
        yield runOnce(importFile + Files.copy(saved, file));
      }
      // It starts a temporary node, and so needs a process of its own.
      case IMPORT_LOG ->
          MigrationKit.cartwheel(toolNode(), directory, importFile + "appendonlydir" + options)
              .exitCode();
    };
  }

  private int runOnce(String command) throws Exception {
    FutureTask<Integer> exitCode =
        new FutureTask<>(() -> InProcessTools.run(toolNode(), command + options));
    ask(redis.port(), "SAVE");
    Fault fault = random.nextBoolean() ? drawFault() : null;
    // Writes that a Redis loses after the tool's end are not the tool's fault, so this fault comes
    // with a write.
    if (fault == Fault.REDIS_LOSES_WRITES && mode == Mode.EXPORT_ONCE) {
      faults.add(fault);
      proxy.failOverAfter("RESTORE", 1 + random.nextInt(10));
      fault = null;
    }
    new Thread(exitCode, "tool").start();
    if (fault != null) {
      Thread.sleep(random.nextInt(500));
      inject(fault);
    }
    int result = exitCode.get();
    new ImportControl(steadyNode()).awaitEnd();
    return result;
  }

  private int exportWhileWriting() throws Exception {
    try (FollowingExport export = new FollowingExport(toolNode(), proxy.url(), options)) {
      write(40);
      export.awaitFirstScan();
      writeUnderFaults();
      int exitCode = export.finish();
      System.out.println(export.output());
      hasMissedChanges = export.output().contains("changes were missed");
      return exitCode;
    }
  }

  private int importWhileWriting(String source) throws Exception {
    assertEquals(0, InProcessTools.run(toolNode(), "import --detach " + source + options));
    write(40);
    if (losesKeys || random.nextInt(4) > 0) {
      new ImportControl(toolNode()).awaitFollowing();
    }
    writeUnderFaults();
    return InProcessTools.run(steadyNode(), "import stop --wait");
  }

  private void writeUnderFaults() throws Exception {
    if (losesKeys) {
      ask(targetPort(), "FLUSHALL");
      foreign = Map.of();
      writer.spare(
          writer.written().stream()
              .filter(key -> key.name().contains("string"))
              .collect(Collectors.toSet()));
      write(30);
      return;
    }
    for (int left = random.nextInt(3); left > 0; left--) {
      try (RawClient client = new RawClient(redis.port(), 60_000)) {
        // Redis refuses SAVE while it sends a snapshot to the import.
        Await.quietly("SAVE", MigrationKit.WAIT_MILLIS, () -> client.ask("SAVE").equals("+OK"));
      }
      write(30);
      inject(drawFault());
    }
    write(60);
  }

  /** A death takes seconds, so it is drawn half as often as the others. */
  private Fault drawFault() {
    List<Fault> all = List.of(Fault.values());
    return all.get(random.nextInt(2 * all.size() - 1) / 2);
  }

  private void inject(Fault fault) throws Exception {
    faults.add(fault);
    TestNode victim = cluster.node(random.nextInt(2));
    switch (fault) {
      case REDIS_DISCONNECTS -> {
        proxy.disconnectClients();
        ask(redis.port(), "CLIENT KILL TYPE replica");
      }
      case REDIS_LOSES_WRITES -> proxy.failOver();
      case NODE_DISCONNECTS ->
          ask(toolNode().port(), "CLIENT KILL TYPE pubsub", "CLIENT KILL TYPE normal");
      case NODE_PAUSES -> {
        victim.pause();
        try {
          Thread.sleep(random.nextInt(1_500));
        } finally {
          victim.resume();
        }
      }
      case NODE_DIES -> {
        victim.kill();
        victim.start();
        write(mode.follows() ? 20 : 0);
        FaultyCluster.awaitWhole(cluster);
      }
    }
  }

  /**
   * Without one of the manual's reasons a migration must succeed, or failing would pass this test.
   */
  private boolean mayFail() {
    // import.md: a kept key "is reported as a problem if it differs from the source's".
    boolean hasConflict =
        options.onConflict() == null
            && writer.written().stream()
                .anyMatch(key -> oracle().isSelected(key) && foreign.containsKey(key));
    // export.md: "A second scan needs both options above."
    boolean cannotScanAgain =
        hasMissedChanges && !(options.onConflict() == OnConflict.REPLACE && options.deletesExtra());
    // import.md: "a lost connection ends the import, or an export without --follow".
    return losesKeys || hasConflict || cannotScanAgain || (!mode.follows() && !faults.isEmpty());
  }

  private MigrationOracle oracle() {
    return new MigrationOracle(
        options, foreign, mode == Mode.EXPORT_FOLLOW ? writer.written() : Set.of());
  }
}
