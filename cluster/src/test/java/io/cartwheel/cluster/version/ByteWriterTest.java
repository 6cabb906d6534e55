package io.cartwheel.cluster.version;

import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

class ByteWriterTest {
  @Test
  void fieldsAfterALargeValue_doNotCopyIt() {
    ByteWriter out = new ByteWriter().writeBytes(new byte[1 << 20]);
    byte[] before = out.buffer();

    out.writeLong(1).writeString("trailer");

    assertSame(before, out.buffer());
  }
}
