package io.cartwheel.server.migration.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AppendOnlyFileTest {
  private static final String SET = "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n";

  @TempDir Path directory;

  private SavedFile check(String content, boolean mayBeCut) throws IOException {
    Path path = Files.writeString(directory.resolve("log"), content, ISO_8859_1);
    return SavedFile.check(path, mayBeCut, 100, new Report(problem -> {}, warning -> {}));
  }

  @ParameterizedTest
  @CsvSource({
    "SET k PXAT PXAT 5, SET k PXAT PXAT 8800000000005",
    "set k v nx exat 5, set k v nx exat 8800000005",
    "SET k v PX 5, SET k v PX 5",
    "PEXPIREAT k 5 GT, PEXPIREAT k 8800000000005 GT",
    "PEXPIREAT k -1, PEXPIREAT k -1",
    "PEXPIREAT k 9223372036854775807, PEXPIREAT k 9223372036854775807",
    "MSETEX 1 PXAT 5 PXAT 5, MSETEX 1 PXAT 5 PXAT 8800000000005",
    "HSETEX k PXAT 5 FIELDS 1 PXAT 5, HSETEX k PXAT 8800000000005 FIELDS 1 PXAT 5",
    "HSETEX k FIELDS 1 PXAT 5 PXAT 5, HSETEX k FIELDS 1 PXAT 5 PXAT 8800000000005",
    "SET k v IFEQ FIELDS PXAT 5, SET k v IFEQ FIELDS PXAT 8800000000005",
    "RESTORE k 5 payload ABSTTL, RESTORE k 8800000000005 payload ABSTTL",
    "RESTORE k 0 payload ABSTTL, RESTORE k 0 payload ABSTTL",
    "RESTORE k 5 payload, RESTORE k 5 payload"
  })
  void onlyAbsoluteExpiries_areShifted(String logged, String sent) throws IOException {
    List<byte[]> words = Stream.of(logged.split(" ")).map(word -> word.getBytes(UTF_8)).toList();

    List<byte[]> shifted = ExpiryShift.forward(new LoggedCommand(words, false), 100);

    assertEquals(
        sent,
        shifted.stream().map(word -> new String(word, UTF_8)).collect(Collectors.joining(" ")));
  }

  @Test
  void manifest_listsTheBaseFirst_andNoHistory() throws IOException {
    Files.writeString(
        directory.resolve("a.manifest"),
        """
        file old seq 1 type h
        file "incr 1" seq 1 type i startoffset 0
        file base seq 2 type b
        file incr2 seq 2 type i
        """);

    assertEquals(
        Stream.of("base", "incr 1", "incr2").map(directory::resolve).toList(),
        SourceFiles.filesOf(directory));
  }

  @Test
  void cutAtAnyByte_leavesTheWholeCommands_butOnlyInTheLastFile() throws IOException {
    String whole = "#TS:1\r\n" + SET;
    for (int length = 1; length < SET.length(); length++) {
      String content = whole + SET.substring(0, length);

      SavedFile file = check(content, true);

      assertEquals(whole.length(), file.soundBytes());
      assertEquals(content.length(), file.sizeBytes());
      assertThrows(IOException.class, () -> check(content, false));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"text\r\n", "*0\r\n", "*1\r\n:1\r\n", "*1\r\n$1\r\nlong\r\n"})
  void damage_isReportedWithItsOffset(String damage) {
    String message =
        assertThrows(IOException.class, () -> check(SET + damage + SET, true)).getMessage();

    assertTrue(message.endsWith("not a command at offset " + SET.length()), message);
  }

  @Test
  void endMarkOfADisklessTransfer_isIgnored_butNoOtherTrailer() throws IOException {
    String marked = "REDIS0009\377" + "\0".repeat(8) + "0f".repeat(20);

    SavedFile file = check(marked, true);

    assertFalse(file.hasCommands());
    assertEquals(file.sizeBytes(), file.soundBytes());
    assertThrows(IOException.class, () -> check(marked + SET, true));
  }
}
