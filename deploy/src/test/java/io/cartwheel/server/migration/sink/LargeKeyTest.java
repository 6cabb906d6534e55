package io.cartwheel.server.migration.sink;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.resp.rdb.EntryId;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order in which the elements of a large key are written, and their progress. */
class LargeKeyTest {
  /** Ten of the fields. */
  private static final int RUN_BYTES = 1_000;

  private static final List<Part.Field> FIELDS =
      IntStream.range(100, 200).mapToObj(i -> field("f" + i, "v", i)).toList();

  private final Report report = new Report(problem -> {}, warning -> {});

  @TempDir Path directory;

  private static Part.Field field(String name, String value, long expiryMillis) {
    return new Part.Field(name.getBytes(US_ASCII), value.getBytes(US_ASCII), expiryMillis);
  }

  private static String text(Part.Field field) {
    return new String(field.name(), US_ASCII)
        + new String(field.value(), US_ASCII)
        + field.expiryMillis();
  }

  /** Sorted within each window of so many fields. */
  private static List<String> inStoredOrder(List<Part.Field> fields, int window) {
    List<String> all = new ArrayList<>();
    for (int from = 0; from < fields.size(); from += window) {
      fields.subList(from, Math.min(fields.size(), from + window)).stream()
          .sorted(Comparator.comparingLong(field -> ElementKind.cursorOf(field.name())))
          .forEach(field -> all.add(text(field)));
    }
    return all;
  }

  private static List<String> sort(List<Part.Field> fields, int maxRuns, SortSpace space)
      throws IOException {
    List<String> all = new ArrayList<>();
    try (SortedElements sorted = new SortedElements(Parts.of(fields), maxRuns, RUN_BYTES, space)) {
      for (Part part = sorted.next(); part != null; part = sorted.next()) {
        all.add(text((Part.Field) part));
      }
    }
    return all;
  }

  private SortSpace space(BooleanSupplier hasDiskSpace) {
    return new SortSpace(directory, hasDiskSpace);
  }

  @Test
  void runs_areMerged_andOfAFieldThatAScanRepeatsTheLaterValueComesLast() throws IOException {
    List<Part.Field> fields = new ArrayList<>(FIELDS);
    FIELDS
        .subList(0, 25)
        .forEach(one -> fields.add(new Part.Field(one.name(), new byte[] {'w'}, 0)));

    assertEquals(inStoredOrder(fields, fields.size()), sort(fields, 20, space(() -> true)));
    try (Stream<Path> left = Files.list(directory)) {
      assertEquals(0, left.count());
    }
  }

  @Test
  void valueOfTooManyRuns_comesInSeveralSequences() throws IOException {
    assertEquals(inStoredOrder(FIELDS, 30), sort(FIELDS, 3, space(() -> true)));
  }

  @Test
  void withoutADisk_eachRunIsSortedAlone() throws IOException {
    SortSpace missing = new SortSpace(directory.resolve("missing"), () -> true);

    assertEquals(inStoredOrder(FIELDS, 10), sort(FIELDS, 20, space(() -> false)));
    assertEquals(inStoredOrder(FIELDS, 10), sort(FIELDS, 20, missing));
  }

  @Test
  void largeSet_isWrittenInStoredOrder_whileTheProgressMoves() throws IOException {
    List<Part.Text> members =
        IntStream.range(0, 50_000)
            .mapToObj(i -> new Part.Text(("m" + i).getBytes(US_ASCII)))
            .toList();
    RdbRecord.Key key = new RdbRecord.Key(0, new byte[1], 0, ValueKind.SET, Parts.of(members));
    report.beginStage("copying", 1);
    long last = 0;

    try (ElementCommands value =
        new ElementCommands(ValueHead.read(key, 1 << 24), space(() -> true), report)) {
      double share = 0;
      for (List<List<?>> batch = value.nextBatch(); !batch.isEmpty(); batch = value.nextBatch()) {
        for (Object member : batch.get(0).subList(2, batch.get(0).size())) {
          assertTrue(ElementKind.cursorOf((byte[]) member) >= last);
          last = ElementKind.cursorOf((byte[]) member);
        }
        assertTrue(report.progress().share() > share);
        share = report.progress().share();
      }
    }

    assertEquals(members.size(), report.progress().elements());
  }

  @Test
  void requestsToARedis_stayBelowTheArgumentLimitOfHostedServices() throws IOException {
    List<Part.Field> fields =
        IntStream.range(0, 17_000).mapToObj(i -> field("f" + i, "v", 0)).toList();
    RdbRecord.Key key = new RdbRecord.Key(0, new byte[1], 0, ValueKind.HASH, Parts.of(fields));
    IntSummaryStatistics words = new IntSummaryStatistics();

    try (ElementCommands value =
        ElementCommands.forRedis(ValueHead.read(key, 1 << 24), key.name(), report)) {
      for (List<List<?>> batch = value.nextBatch(); !batch.isEmpty(); batch = value.nextBatch()) {
        batch.forEach(command -> words.accept(command.size()));
      }
    }

    assertTrue(words.getMax() < 3_999, words::toString);
    assertEquals(2 * (fields.size() + words.getCount()), words.getSum());
  }

  @Test
  void streamWithARepeatedId_isWrittenWithoutThatEntry_whichAProblemNames() throws IOException {
    List<Part.StreamEntry> entries =
        Stream.of("1-0", "2-0", "2-0", "3-0")
            .map(id -> new Part.StreamEntry(EntryId.parse(id), List.of(new byte[1], new byte[1])))
            .toList();
    Parts parts = Parts.of(List.of(new Part.Entries(entries)));
    ValueHead head =
        ValueHead.read(new RdbRecord.Key(0, new byte[1], 0, ValueKind.STREAM, parts), 1 << 24);
    List<Problem> problems = new ArrayList<>();

    try (ElementCommands value =
        ElementCommands.forRedis(
            head, "final".getBytes(US_ASCII), new Report(problems::add, warning -> {}))) {
      assertEquals(
          List.of("1-0", "2-0", "3-0"),
          value.nextBatch().stream().map(words -> words.get(2).toString()).toList());
    }

    assertEquals(1, problems.size());
    assertEquals("final", new String(problems.get(0).key(), US_ASCII));
    assertTrue(problems.get(0).detail().contains("the ID 2-0"), problems.get(0).detail());
  }

  @Test
  void dryRun_countsTheElementsOfLargeKeysOnly() throws IOException {
    KeySink sink = new DryRunSink(1, report);

    sink.write(listOf(100), OnConflict.KEEP);
    assertEquals(0, report.progress().elements());

    sink.write(listOf(40_000), OnConflict.KEEP);
    assertTrue(report.progress().elements() > 30_000);
  }

  private static RdbRecord.Key listOf(int items) {
    Parts value = Parts.of(Collections.nCopies(items, new Part.Text(new byte[1])));
    return new RdbRecord.Key(0, new byte[1], 0, ValueKind.LIST, value);
  }
}
