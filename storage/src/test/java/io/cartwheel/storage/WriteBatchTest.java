package io.cartwheel.storage;

import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

class WriteBatchTest {
  @Test
  void shortRowAfterALongOne_doesNotCopyIt() {
    Table rows = new Table("rows");
    WriteBatch batch = new WriteBatch();
    batch.put(rows, new byte[1], new byte[4 << 20]);
    byte[] before = batch.bytes();

    batch.put(rows, new byte[2], new byte[1_000]);

    assertSame(before, batch.bytes());
  }
}
