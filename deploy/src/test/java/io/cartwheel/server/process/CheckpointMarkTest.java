package io.cartwheel.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointMarkTest {
  private static final FileTime COPIED = FileTime.fromMillis(1_700_000_000_000L);

  @TempDir private Path directory;

  private static void open(Path data) {
    DataDirectory.open(data, "test", 1).close();
  }

  @Test
  void newDirectory_andOneThatANodeHasUsed_areNoCopies() {
    assertEquals(OptionalLong.empty(), CheckpointMark.find(directory.resolve("absent")));
    assertEquals(OptionalLong.empty(), CheckpointMark.find(directory));
    open(directory);
    assertEquals(OptionalLong.empty(), CheckpointMark.find(directory));
  }

  @Test
  void unmarkedCheckpoint_isAsOldAsItsFiles_evenAfterARefusedStart() throws IOException {
    Path copy = directory.resolve("copy");
    DataDirectory.createCopy(copy, "test", 1, Files::createDirectory);
    Files.setLastModifiedTime(copy.resolve("FORMAT"), COPIED);
    assertEquals(OptionalLong.of(COPIED.toMillis()), CheckpointMark.find(copy));
    open(copy);
    assertEquals(OptionalLong.of(COPIED.toMillis()), CheckpointMark.find(copy));
    CheckpointMark.remove(copy);
    assertEquals(OptionalLong.empty(), CheckpointMark.find(copy));
  }

  @Test
  void emptyMark_makesACopyOfASnapshot() throws IOException {
    open(directory);
    Files.setLastModifiedTime(directory.resolve("FORMAT"), COPIED);
    Files.setLastModifiedTime(directory.resolve("LOCK"), COPIED);
    Files.createFile(directory.resolve("CHECKPOINT"));
    assertEquals(OptionalLong.of(COPIED.toMillis()), CheckpointMark.find(directory));
  }

  @Test
  void damagedMark_refusesTheStart() throws IOException {
    Files.writeString(directory.resolve("CHECKPOINT"), "yesterday");
    String message =
        assertThrows(UserError.class, () -> CheckpointMark.find(directory)).getMessage();
    assertTrue(message.contains("must be empty, or hold the time of the copy"), message);
  }
}
