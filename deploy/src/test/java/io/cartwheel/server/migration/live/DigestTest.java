package io.cartwheel.server.migration.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.resp.bloom.FilterException;
import io.cartwheel.resp.bloom.FilterHeader;
import io.cartwheel.resp.bloom.Growth;
import io.cartwheel.resp.bloom.Layer;
import io.cartwheel.resp.rdb.FilterParts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class DigestTest {
  private static Digest emptyFilter(double error, Growth growth)
      throws IOException, FilterException {
    FilterHeader header = new FilterHeader(List.of(Layer.first(100, error, growth)), List.of(0L));
    return Digest.of(
        new RdbRecord.Key(0, new byte[1], 0, ValueKind.BLOOM, FilterParts.of(header, byte[]::new)),
        0);
  }

  @Test
  void filtersWithTheSameBits_differIfTheyGrowDifferently() throws Exception {
    Digest doubling = emptyFilter(0.01, new Growth(true, 2));

    assertNull(doubling.differenceTo(emptyFilter(0.01, new Growth(true, 2)), 0));
    assertEquals("value", doubling.differenceTo(emptyFilter(0.005, new Growth(false, 2)), 0));
    assertEquals("value", doubling.differenceTo(emptyFilter(0.01, new Growth(true, 3)), 0));
    assertEquals("value", doubling.differenceTo(emptyFilter(0.01001, new Growth(true, 2)), 0));
  }
}
