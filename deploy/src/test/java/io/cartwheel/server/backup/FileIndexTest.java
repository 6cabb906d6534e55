package io.cartwheel.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class FileIndexTest {
  @Test
  void sizes_surviveTheMoveToTemporaryFiles() throws IOException {
    FileIndex index = new FileIndex();
    for (int i = 0; i < 250_000; i++) {
      index.put("file " + i, i);
    }
    index.put("file 7", 0);

    for (int i = 0; i < 250_000; i++) {
      assertEquals(i == 7 ? 0 : i, index.sizeOf("file " + i));
      assertEquals(FileIndex.ABSENT, index.sizeOf("other " + i));
    }
  }
}
