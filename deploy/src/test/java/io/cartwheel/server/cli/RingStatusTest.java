package io.cartwheel.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RingStatusTest {
  @Test
  void nodes_standBelowEachOther_andWhoWaitsHasNothingYet() {
    Map<String, String> member =
        Map.of(
            "name", "a",
            "status", "member",
            "reachable", "yes",
            "owned", "256",
            "should-own", "192",
            "keys", "1000",
            "bytes", "120000",
            "requests-per-second", "5");
    Map<String, String> waiting = Map.of("name", "node-b", "status", "waiting");
    assertEquals(
        """
        NODE    STATUS   REACHABLE  PARTITIONS  SHARE  KEYS  BYTES   REQUESTS/S
        a       member   yes        256         192    1000  120000  5
        node-b  waiting  -          -           -      -     -       -
        nothing moves\
        """,
        RingStatus.text(List.of(member, waiting), "nothing moves"));
  }

  @Test
  void linesWithTheSameNames_becomeATable_andOthersStayAsTheyAre() {
    Map<String, String> first = new LinkedHashMap<>();
    first.put("name", "a");
    first.put("owned", "10");
    Map<String, String> second = new LinkedHashMap<>(first);
    second.put("name", "node-b");
    assertEquals(
        """
        name    owned
        a       10
        node-b  10
        copies-to-move=5\
        """,
        TextTable.ofPairs(
            List.of("name=a owned=10", "name=node-b owned=10", "copies-to-move=5"),
            List.of(first, second, Map.of("copies-to-move", "5"))));
  }
}
