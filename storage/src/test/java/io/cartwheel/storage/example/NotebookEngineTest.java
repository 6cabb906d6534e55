package io.cartwheel.storage.example;

import io.cartwheel.storage.contract.StorageEngineContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** All that the author of an engine has to write to have it tested. */
@Tag("long")
@Tag("storage")
class NotebookEngineTest extends StorageEngineContract {
  @Override
  protected String engineName() {
    return "notebook";
  }

  @Override
  protected Map<String, String> settings() {
    return Map.of("log-size", "1 MiB");
  }

  @Override
  protected void damage(Path directory) throws IOException {
    Path file = directory.resolve("data/notebook.txt");
    String text = Files.readString(file);
    Files.writeString(file, text.substring(0, text.length() / 2));
  }
}
