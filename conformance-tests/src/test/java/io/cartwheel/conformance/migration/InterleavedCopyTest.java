package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.DEBIAN;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.redis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.live.KeptKeyCheck;
import io.cartwheel.server.migration.live.LiveCopy;
import io.cartwheel.server.migration.live.Shard;
import io.cartwheel.server.migration.live.Verification;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.KeySink;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.migration.sink.ServerSink;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the copy in this process, to change either side at exact points of it. */
@Tag("long")
@Tag("migration")
@MigrationFixture.OneNode
class InterleavedCopyTest extends MigrationFixture {
  /** By then a batch is written, and a page is still unread. */
  private static final int MIDWAY_BYTES = 1_200_000;

  @FunctionalInterface
  private interface Step {
    void run() throws IOException;
  }

  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final Report report =
      new Report(problem -> problems.add(problem.toJson()), warnings::add);
  private final int port = cluster.node(0).port();

  /** One of them runs midway through each copy of a large key. */
  private final Queue<Step> midway = new ArrayDeque<>();

  private Step afterScannedKey = () -> {};
  private Step afterAnyKey = () -> {};
  private int scans;
  private RealRedis target;
  private ServerUrl targetUrl;

  @BeforeEach
  void startTarget() throws IOException {
    target = redis(DEBIAN, directory);
    targetUrl = at(target.port());
  }

  @AfterEach
  void stopTarget() {
    target.close();
  }

  @ParameterizedTest
  @EnumSource
  void temporaryKeyThatIsDeleted_neverReplacesTheOldCopy(LargeKey type) throws IOException {
    type.fill(port, "k");
    here("PEXPIREAT k " + MigrationKit.EXPIRY);
    there("SET k old");
    midway.add(this::deleteTemporaryKey);
    midway.add(() -> assertEquals("$3 old", there("GET k")));

    export(OnConflict.REPLACE);

    assertEqualTo(port);
  }

  @Test
  void temporaryKeyThatIsAlwaysDeleted_isReported() throws IOException {
    LargeKey.SET.fill(port, "k");
    there("SET k old");
    midway.addAll(Collections.nCopies(10, this::deleteTemporaryKey));

    export(OnConflict.REPLACE);

    assertOldCopyStays("temporary copy, repeatedly");
  }

  @ParameterizedTest
  @CsvSource({
    "LIST, DEL k",
    "SET, DEL k",
    "ZSET, DEL k",
    "HASH, PEXPIREAT k 1",
    "STREAM, DEL k",
    "HASH, SET k text",
    "STREAM, SET k text"
  })
  void keyThatVanishesDuringItsCopy_neverArrivesInPart(LargeKey type, String change)
      throws IOException {
    type.fill(port, "k");
    there("SET k old");
    midway.add(() -> here(change));
    afterAnyKey = () -> assertTrue(there("TYPE k").matches("\\+(string|none)"));

    export(OnConflict.REPLACE);

    assertEqualTo(port);
  }

  @ParameterizedTest
  @CsvSource({"LIST, LTRIM k 0 9", "ZSET, ZREMRANGEBYRANK k 10 -1", "STREAM, XTRIM k MAXLEN 10"})
  void keyThatShrinksDuringItsCopy_endsUpEqual(LargeKey type, String change) throws IOException {
    type.fill(port, "k");
    midway.add(() -> here(change));

    export(OnConflict.KEEP);

    assertEqualTo(port);
    assertEquals(10, type.size(target.port(), "k"));
  }

  @Test
  void fullRedis_keepsTheOldCopy_andTheKeyIsReported() throws IOException {
    LargeKey.HASH.fill(port, "k");
    there("SET k old");
    midway.add(() -> there("CONFIG SET maxmemory 1"));

    export(OnConflict.REPLACE);

    assertOldCopyStays("OOM");
  }

  @Test
  void keyThatAClientOfTheRedisCreatesMeanwhile_isKept() throws IOException {
    LargeKey.LIST.fill(port, "k");
    midway.add(() -> there("SET k old"));

    export(OnConflict.KEEP);

    assertOldCopyStays("conflict");
  }

  @ParameterizedTest
  @CsvSource({
    "+@all ~k, false",
    "+@all ~k ~cartwheel:incomplete:*, false",
    "+@all -rename ~*, false",
    "+@all -multi ~*, true",
    "+@write +info +ping ~k ~cartwheel:copy:*, true"
  })
  void userWithFewRights_getsAnAtomicCopyOrAWarning(String rules, boolean isAtomic)
      throws IOException {
    LargeKey.LIST.fill(port, "k");
    here("PEXPIREAT k " + MigrationKit.EXPIRY);
    there("SET k old", "ACL SETUSER few on >secret " + rules);
    targetUrl = targetUrl.withUser("few").withPassword("secret");
    midway.add(() -> assertEquals(isAtomic ? "+string" : "+list", there("TYPE k")));

    export(OnConflict.REPLACE);

    assertEqualTo(port);
    assertEquals(!isAtomic, warnings.toString().contains("no temporary key"), warnings.toString());
  }

  /**
   * A Redis is the source of an import by scan. With KEEP, no early copy may count as a conflict.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tenTimesTheBacklogLimit_changesDuringOneScan(boolean readsRedis) throws IOException {
    try (RealRedis other =
        redis(DEBIAN, directory.resolve("source"), "--notify-keyspace-events", "EA")) {
      int source = readsRedis ? other.port() : port;
      ask(source, setAll(0, 3_000, "old"));
      int[] changed = {0};
      afterAnyKey =
          () -> {
            // One change for each scanned key. The progress is up to a page behind.
            for (; changed[0] < Math.min(3_000, report.progress().keys() + 60); changed[0] += 20) {
              ask(source, setAll(changed[0], 20, "new"));
            }
          };

      copy(source, OnConflict.KEEP, 400).withBacklogLimit(300 * 150).run(this::openSink);

      assertEquals(1, scans, warnings.toString());
      assertEquals(0, report.count(Report.Outcome.KEPT));
      assertEqualTo(source);
    }
  }

  @Test
  void backlogThatOverflows_letsTheScanEnd_andThenCausesAnother() throws IOException {
    here(setAll(0, 1_000, "old"));
    int[] scanned = {0};
    afterScannedKey =
        () -> {
          if (++scanned[0] == 1) {
            here(setAll(0, 1_000, "new"));
          }
        };

    copy(port, OnConflict.REPLACE, 0).withBacklogLimit(1_000).run(this::openSink);

    assertTrue(scans > 1 && warnings.toString().contains("changed faster"), warnings.toString());
    assertEquals(scans * 1_000, scanned[0]);
    assertEqualTo(port);
  }

  private static String setAll(int first, int keys, String value) {
    return IntStream.range(first, first + keys)
        .mapToObj(i -> " k" + i + " " + value)
        .collect(Collectors.joining("", "MSET", ""));
  }

  private static ServerUrl at(int port) {
    return new ServerUrl("127.0.0.1", port, null);
  }

  private String there(String... lines) throws IOException {
    return ask(target.port(), lines);
  }

  private void deleteTemporaryKey() throws IOException {
    assertEquals(":1", there("DEL " + there("KEYS cartwheel:copy:*").split(" ", -1)[2]));
  }

  private void export(OnConflict onConflict) throws IOException {
    copy(port, onConflict, 0).run(this::openSink);
  }

  /** It follows, and is asked to finish from the start. */
  private LiveCopy copy(int source, OnConflict onConflict, int keysPerSecond) {
    Shard.Options reading = new Shard.Options(Selection.ALL, 1 << 20, false, keysPerSecond);
    return new LiveCopy(
        new LiveCopy.Options(at(source), reading, onConflict, true, false), report, () -> true);
  }

  private KeySink openSink() throws IOException {
    KeySink sink =
        ServerSink.openForExport(targetUrl, report)
            .reportingTo(new KeptKeyCheck(targetUrl, report));
    return new KeySink() {
      @Override
      public void write(RdbRecord.Key key, OnConflict onConflict) throws IOException {
        sink.write(key.withValue(withStepMidway(key.value())), onConflict);
        afterAnyKey.run();
        if (onConflict != OnConflict.MIRROR) {
          afterScannedKey.run();
        }
      }

      @Override
      public void write(RdbRecord.Library library, OnConflict onConflict) throws IOException {
        sink.write(library, onConflict);
      }

      @Override
      public void beginFullCopy() {
        scans++;
      }

      @Override
      public void flush() throws IOException {
        sink.flush();
      }

      @Override
      public void close() throws IOException {
        sink.close();
      }
    };
  }

  private Parts withStepMidway(Parts value) {
    long[] bytes = {0};
    return () -> {
      Part part = value.next();
      boolean wasBefore = bytes[0] < MIDWAY_BYTES;
      bytes[0] += part == null ? 0 : part.sizeBytes();
      if (wasBefore && bytes[0] >= MIDWAY_BYTES && !midway.isEmpty()) {
        midway.remove().run();
      }
      return part;
    };
  }

  private void assertEqualTo(int source) throws IOException {
    new Verification(
            new Verification.Options(at(target.port()), at(source), Selection.ALL, 0), report)
        .run(problems::add);
    assertEquals(List.of(), problems);
    assertEquals(0, midway.size(), "steps that have not run");
    assertEquals("*0", there("KEYS cartwheel:*"));
  }

  private void assertOldCopyStays(String problem) throws IOException {
    assertTrue(problems.size() == 1 && problems.get(0).contains(problem), problems.toString());
    assertEquals("$3 old", there("GET k"));
    assertEquals(":1", there("DBSIZE"));
  }
}
