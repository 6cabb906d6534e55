package io.cartwheel.resp.command.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ProcessFiguresTest {
  @Test
  void residentMemoryIsReadInKilobytes_whateverThePageSize() {
    String status = "Name:\tjava\nVmHWM:\t  999936 kB\nVmRSS:\t  131136 kB\nRssAnon:\t 64 kB\n";
    assertEquals(131_136L * 1024, ProcessFigures.bytesIn(status, "VmRSS:"));
    assertEquals(0, ProcessFigures.bytesIn("", "VmRSS:"));
  }
}
