package io.cartwheel.storage.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.contract.StorageEngineContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Memory that is kept: small logs make it write checkpoints all the time. */
@Tag("long")
@Tag("storage")
class MemoryLogTest extends StorageEngineContract {
  @Override
  protected String engineName() {
    return "memory-log";
  }

  @Override
  protected Map<String, String> settings() {
    return Map.of("log-buffer-size", "64 KiB", "log-size", "1 MiB");
  }

  @Override
  protected void damage(Path directory) throws IOException {
    MemoryEngineTest.flipInTheMiddle(directory);
  }

  @Test
  void aNewTable_isRecordedBeforeAnythingIsWritten() {
    Path directory = temporary.resolve("db");
    List<Table> more = List.of(ROWS, new Table("newer"));
    StorageEngines.open(engineName(), directory, more, settings()).close();

    StorageException refusal = assertThrows(StorageException.class, () -> open(directory));
    assertTrue(refusal.getMessage().contains("holds the table 'newer'"), refusal.getMessage());
  }

  @Test
  void aCheckpointThatWasNotFinished_isOfNoConsequence() throws IOException {
    Path directory = temporary.resolve("db");
    StorageEngine engine = open(directory);
    put(engine, ROWS, "k", "v");
    engine.close();
    Files.writeString(directory.resolve("data/checkpoint.tmp"), "cut off");
    assertEquals("v", get(open(directory), ROWS, "k"));
  }
}
