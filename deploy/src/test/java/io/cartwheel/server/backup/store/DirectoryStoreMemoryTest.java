package io.cartwheel.server.backup.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreMemoryTest {
  /** Only a new thread is sure to have cached no buffer yet. */
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void largeFile_leavesNoDirectBufferOfItsSizeWithTheThread(@TempDir Path directory)
      throws IOException {
    byte[] content = new byte[(8 << 20) + 1];
    new Random(1).nextBytes(content);
    long before = directBytes();

    try (Store store = DirectoryStore.open(directory, Store.Use.ADD)) {
      store.write("chunks/ab", content);
      assertArrayEquals(content, store.read("chunks/ab", content.length));
    }

    long kept = directBytes() - before;
    assertTrue(kept < content.length / 2, kept + " bytes");
  }

  private static long directBytes() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }
}
