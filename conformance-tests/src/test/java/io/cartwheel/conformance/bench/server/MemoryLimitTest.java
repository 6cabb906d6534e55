package io.cartwheel.conformance.bench.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class MemoryLimitTest {
  private static String limit(String memberships) throws IOException {
    Path limit = MemoryLimit.inside(Path.of("/groups"), memberships).limit();
    return limit.toString().replaceAll("cartwheel-bench-\\d+", "new");
  }

  @Test
  void group_liesInsideThatOfThisProcess() throws IOException {
    assertEquals(
        "/groups/memory/a/b/new/memory.limit_in_bytes", limit("5:pids:/\n4:memory:/a/b\n0::/\n"));
    assertEquals("/groups/a/new/memory.max", limit("0::/a\n"));
    assertEquals("/groups/new/memory.max", limit("0::/\n"));
  }

  @Test
  void withoutGroupsForMemory_thereIsNoLimit() {
    assertThrows(IOException.class, () -> limit("5:pids:/\n"));
  }
}
