package io.cartwheel.cluster.coordinate.transaction.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.TransactionMessages.Slice;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoredRecordTest {
  /**
   * As witnesses store it. It shares its parts with the peer protocol, which may change; this may
   * not.
   */
  private static final String STORED =
      "0100000000000000078008026e30000000000000000901026e310001000000000000000c2c040203"
          + "0001016b010301000000000000000502000000000000000b0100190100000000000000078010017601";

  private static final Attempt ATTEMPT =
      new Attempt(new RequestId(7, 1_024), new NodeName("n0"), 9, List.of(new NodeName("n1")));
  private static final Key KEY = new Key(3, new byte[] {'k'});
  private static final Row ROW =
      Row.EMPTY.with(
          new Sibling(
              new Dot(5, 2),
              11,
              Sibling.NO_EXPIRY,
              Sibling.STRING,
              Sibling.Form.VALUE,
              new byte[] {'v'},
              new RequestId(7, 2_048),
              true));

  @Test
  void recordOfTheFirstFormat_isStillRead() {
    StoredRecord record = StoredRecord.load(List.of(HexFormat.of().parseHex(STORED))).get(0);

    assertTrue(record.isComplete());
    assertEquals(ATTEMPT, record.attempt());
    Slice slice = new Slice(3, null, List.of(new KeyedRow(KEY, ROW)), List.of(), true);
    assertEquals(List.of(new CommitRecord.Share(4, 2, List.of(slice))), record.decode().shares());
  }

  @Test
  void recordWithoutItsLastChunk_hasNotCommitted() {
    byte[] first = new StoredChunk(ATTEMPT, 0, 2, 12, new byte[0]).encode();

    assertFalse(StoredRecord.load(List.of(first)).get(0).isComplete());
  }
}
