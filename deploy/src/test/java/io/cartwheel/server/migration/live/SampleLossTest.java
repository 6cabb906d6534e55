package io.cartwheel.server.migration.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.rdb.ValueKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SampleLossTest {
  private final SampleLoss loss = new SampleLoss();
  private final Map<KeyName, ValueKind> missing = new LinkedHashMap<>();

  @Test
  void flushedDatabase_isLost_besideAnIntactOneOfTheSameType() {
    sample(0, ValueKind.STRING, 63, 1);
    sample(1, ValueKind.STRING, 1, 31);

    assertEquals(
        missing.keySet().stream().filter(key -> key.database() == 1).toList(),
        loss.lostAmong(missing));
  }

  @Test
  void flushedDatabase_isLost_thoughItsBusyTypeHasReturned() {
    sample(0, ValueKind.STRING, 64, 0);
    sample(1, ValueKind.STRING, 0, 16);
    sample(1, ValueKind.HASH, 32, 0);

    assertEquals(16, loss.lostAmong(missing).size());
  }

  @Test
  void flushOfManySmallDatabases_isLost() {
    for (int database = 0; database < 8; database++) {
      sample(database, ValueKind.STRING, 0, 2);
    }

    assertEquals(16, loss.lostAmong(missing).size());
  }

  @Test
  void fewDeletionsInEachDatabase_doNotAddUpToALoss() {
    sample(0, ValueKind.STRING, 64, 0);
    for (int database = 1; database < 16; database++) {
      sample(database, ValueKind.STRING, 0, 2);
    }

    assertEquals(List.of(), loss.lostAmong(missing));
  }

  private void sample(int database, ValueKind kind, int presentKeys, int missingKeys) {
    for (int i = 0; i < presentKeys; i++) {
      loss.onPresent(new KeyName(database, kind + " present " + i), kind);
    }
    for (int i = 0; i < missingKeys; i++) {
      missing.put(new KeyName(database, kind + " missing " + i), kind);
    }
  }
}
