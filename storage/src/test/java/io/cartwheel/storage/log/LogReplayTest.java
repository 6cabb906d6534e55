package io.cartwheel.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import io.cartwheel.storage.WriteBatch.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is read of a log that was cut, damaged, or written over an older one. */
class LogReplayTest {
  private static final Table ROWS = new Table("rows");
  private static final Table META = new Table("meta");
  private static final List<Table> TABLES = List.of(ROWS, META);
  private static final int SEGMENT_BYTES = 8 << 10;

  @TempDir Path directory;
  private SegmentedLog log;

  @BeforeEach
  void begin() throws IOException {
    log = new SegmentedLog(new LogDirectory(directory), TABLES, 1, SEGMENT_BYTES);
  }

  @Test
  void batchesComeBackAsTheyWereWritten() throws IOException {
    byte[] large = new byte[1_000_000];
    Arrays.fill(large, (byte) 7);
    WriteBatch written = new WriteBatch(TABLES);
    written.put(ROWS, bytes("k"), bytes("v"));
    written.put(META, bytes(""), new byte[0]);
    written.delete(ROWS, bytes("gone"));
    written.put(META, bytes("large"), large);
    log.append(written);
    log.append(new WriteBatch(TABLES));
    log.append(written);

    List<Operation> batch = written.operations();
    List<List<Operation>> read = new ArrayList<>();
    new LogReplay(
            new LogDirectory(directory),
            directory,
            settings(false),
            found -> read.add(found.operations()))
        .run();
    assertEquals(List.of(4, 0, 4), read.stream().map(List::size).toList());
    for (int i = 0; i < 4; i++) {
      assertEquals(batch.get(i).table(), read.get(2).get(i).table());
      assertEquals(text(batch.get(i).key()), text(read.get(2).get(i).key()));
      assertEquals(text(batch.get(i).value()), text(read.get(2).get(i).value()));
    }
  }

  @Test
  void aLogThatWasCutAnywhereHasEveryBatchBeforeTheCut() throws IOException {
    List<Integer> ends = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      append(i);
      ends.add(endOfData(segment(0)));
    }
    byte[] whole = Files.readAllBytes(segment(0));
    for (int length = ends.get(7) + 1; length >= Segment.HEADER_BYTES; length--) {
      int kept = length;
      int batches = (int) ends.stream().filter(end -> end <= kept).count();
      overwrite(segment(0), Arrays.copyOf(Arrays.copyOf(whole, length), whole.length));
      assertEquals(upTo(batches), replay(false), "zeros from " + length);
      overwrite(segment(0), Arrays.copyOf(whole, length));
      assertEquals(upTo(batches), replay(false), "cut at " + length);
    }
  }

  @Test
  void aFlippedBitInTheLastBatchIsATornTailAndBeforeItDamage() throws IOException {
    // What no record needs: behind the file's number, and up to where the next record begins.
    BitSet unused = new BitSet();
    unused.set(20, Segment.HEADER_BYTES);
    int last = 0;
    for (int i = 0; i < 3; i++) {
      append(i);
      int end = endOfData(segment(0));
      last = (int) RecordFormat.aligned(end);
      unused.set(end, last);
    }
    log.sync();
    append(3);
    int end = endOfData(segment(0));
    byte[] whole = Files.readAllBytes(segment(0));
    for (int at = 0; at < end; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= (byte) (1 << (at % 8));
      overwrite(segment(0), flipped);
      if (at >= last) {
        assertEquals(upTo(3), replay(false), "flipped at " + at);
      } else if (!unused.get(at)) {
        StorageException refusal = assertThrows(StorageException.class, () -> replay(false));
        assertTrue(refusal.getMessage().startsWith(directory + " is damaged: "), "" + refusal);
        assertTrue(refusal.getMessage().endsWith("; do this"), "" + refusal);
        assertFalse(refusal.getMessage().contains("\n"), "" + refusal);
        List<Integer> saved = replay(true);
        assertEquals(upTo(saved.size()), saved, "flipped at " + at);
      }
    }
  }

  @Test
  void whatAnEarlierLifeOfTheFileHasLeftIsNeverRead() throws IOException {
    for (int i = 0; i < 30; i++) {
      append(100 + i);
    }
    final byte[] earlier = Files.readAllBytes(segment(0));
    log.trim(log.roll());
    long second = log.roll();
    log.trim(second);
    for (int i = 0; i < 12; i++) {
      append(i);
    }
    assertEquals(upTo(12), replay(false));
    Path file = segment(0);
    final int endOfData = endOfData(file);
    byte[] whole = Files.readAllBytes(file);
    assertEquals(second, Segment.numberIn(ByteBuffer.wrap(whole)), "the file is used again");

    int batches = 0;
    for (int kept = Segment.HEADER_BYTES; kept <= endOfData; kept++) {
      byte[] mixed = earlier.clone();
      System.arraycopy(whole, 0, mixed, 0, kept);
      overwrite(file, mixed);
      List<Integer> read = replay(false);
      assertTrue(read.size() >= batches, "more is kept, and more is read");
      batches = read.size();
      assertEquals(upTo(batches), read, "kept up to " + kept);
    }
    assertEquals(12, batches);
  }

  /** A loss of power leaves what it likes of the pages that were on their way to the disk. */
  @Test
  void aGapInWhatWasNeverSynced_isWhereTheLogEnds() throws IOException {
    append(0);
    log.sync();
    append(1);
    int end = (int) RecordFormat.aligned(endOfData(segment(0)));
    append(2);
    append(3);
    byte[] bytes = Files.readAllBytes(segment(0));
    bytes[end + RecordFormat.HEADER_BYTES] ^= 1;
    overwrite(segment(0), bytes);
    assertEquals(upTo(2), replay(false));
  }

  /** One file may still be in the making when the next segment needs one. */
  @Test
  void theNextLogTakesNoNameOfAFileThatIsNeeded() throws IOException {
    append(0);
    log.roll();
    append(1);
    Files.move(segment(1), segment(1).resolveSibling("3"));
    long next =
        new LogReplay(new LogDirectory(directory), directory, settings(false), batch -> {}).run();
    assertEquals(4, next);
  }

  @Test
  void segmentsThatLostTheirUnsyncedTailsEndTheLogAtTheFirstGap() throws IOException {
    append(0);
    append(1);
    byte[] two = Files.readAllBytes(segment(0));
    append(2);
    log.roll();
    append(3);
    append(4);
    Files.write(segment(0), two);
    assertEquals(upTo(2), replay(false));
    Files.delete(segment(0));
    assertThrows(StorageException.class, () -> replay(false), "the first was synced once");
  }

  @Test
  void aSegmentThatLostWhatWasSyncedIsDamage() throws IOException {
    append(0);
    append(1);
    byte[] two = Files.readAllBytes(segment(0));
    append(2);
    log.roll();
    append(3);
    log.sync();
    assertEquals(upTo(4), replay(false));
    append(4);
    Files.write(segment(0), two);
    assertThrows(StorageException.class, () -> replay(false));
    assertEquals(upTo(2), replay(true));
  }

  @Test
  void onlyWhatWasNotTrimmedIsRead_andSegmentsAreUsedAgain() throws IOException {
    for (int i = 0; i < 1_000; i++) {
      append(i);
      if (i % 100 == 99) {
        log.trim(log.roll());
      }
    }
    assertEquals(List.of(), replay(false));
    append(1_000);
    assertEquals(List.of(1_000), replay(false));
    assertTrue(files().size() < 8, "the files are used again");
  }

  @Test
  void aFileIsMadeInAdvanceOnlyWhereThereIsAmpleRoom() throws IOException {
    for (int i = 0; !log.needsFile(); i++) {
      append(i);
    }
    log.prepare(7 * SEGMENT_BYTES);
    assertFalse(log.needsFile(), "it is not tried again and again");
    assertEquals(1, files().size());
    log.roll();
    for (int i = 0; !log.needsFile(); i++) {
      append(i);
    }
    log.prepare(8 * SEGMENT_BYTES);
    assertEquals(3, files().size());
  }

  @Test
  void aMissingLogIsDamage() throws IOException {
    append(0);
    Files.move(directory.resolve("log"), directory.resolve("elsewhere"));
    assertThrows(StorageException.class, () -> replay(false));
  }

  @Test
  void aMissingMarkIsDamage_andCostsNoSegment() throws IOException {
    append(0);
    Files.move(directory.resolve("LOG"), directory.resolve("elsewhere"));

    assertThrows(StorageException.class, () -> replay(false));

    Files.move(directory.resolve("elsewhere"), directory.resolve("LOG"));
    assertEquals(upTo(1), replay(false));
  }

  @Test
  void aCrashBeforeTheFirstMark_orWhileTheLogIsRemoved_isNoDamage() throws IOException {
    Files.delete(directory.resolve("LOG"));
    assertEquals(List.of(), replay(false));

    begin();
    append(0);
    // A directory that is not empty makes the removal fail before it reaches the segment.
    Path obstacle = Files.createDirectories(directory.resolve("log/0/obstacle"));
    assertThrows(IOException.class, () -> SegmentedLog.delete(new LogDirectory(directory)));
    Files.delete(obstacle);
    assertEquals(List.of(), replay(false));
    assertEquals(List.of(), files());
  }

  private void append(int number) throws IOException {
    WriteBatch batch = new WriteBatch(TABLES);
    batch.put(ROWS, bytes("key" + number), bytes("x".repeat(number % 7 * 9)));
    batch.put(META, bytes("number"), bytes("" + number));
    log.append(batch);
  }

  /** The numbers of the batches that a replay gives. */
  private List<Integer> replay(boolean opensDamaged) throws IOException {
    List<Integer> numbers = new ArrayList<>();
    new LogReplay(
            new LogDirectory(directory),
            directory,
            settings(opensDamaged),
            batch -> numbers.add(Integer.valueOf(text(batch.operations().get(1).value()))))
        .run();
    return numbers;
  }

  private static List<Integer> upTo(int end) {
    return IntStream.range(0, end).boxed().toList();
  }

  private static LogSettings settings(boolean opensDamaged) {
    return new LogSettings(1 << 20, 1 << 20, SEGMENT_BYTES, opensDamaged, "do this");
  }

  private Path segment(int index) throws IOException {
    return directory.resolve("log").resolve(files().get(index).toString());
  }

  private List<Long> files() throws IOException {
    return new LogDirectory(directory).numbers();
  }

  /** In place: a file that is made anew each time takes the disk ten times as long. */
  private static void overwrite(Path file, byte[] bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(bytes));
      channel.truncate(bytes.length);
    }
  }

  /** After the last byte that is not zero; records here end in a digit. */
  private static int endOfData(Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(byte[] bytes) {
    return bytes == null ? null : new String(bytes, UTF_8);
  }
}
