package io.cartwheel.conformance.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.bench.load.Outcome;
import io.cartwheel.conformance.bench.uses.Uses;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class UseTableTest {
  private static final Outcome REFUSED = new Outcome(0, 1, Map.of("ERR unknown", 50L), true);

  private final UseTable table = new UseTable(List.of("gateway"), List.of("Redis", "Kvrocks"));

  private static Outcome rate(long perSecond) {
    return new Outcome(perSecond, TimeUnit.SECONDS.toNanos(1), Map.of(), false);
  }

  private void add(String use, Outcome gateway, Outcome redis, Outcome kvrocks) {
    table.add(
        Uses.named(List.of(use)).getFirst(),
        Map.of(
            "gateway", new UseTable.Cell(List.of(gateway)),
            "Redis", new UseTable.Cell(List.of(redis)),
            "Kvrocks", new UseTable.Cell(List.of(kvrocks))),
        0);
  }

  /** The rows, each with its name, rates and shares. */
  private List<String> rows() {
    return table
        .table()
        .toString()
        .lines()
        .skip(2)
        .map(line -> String.join(",", List.of(line.split(" *\\| *", -1)).subList(1, 7)))
        .toList();
  }

  @Test
  void rows_areSortedByTheirLowestShare() {
    add("set", rate(500), REFUSED, REFUSED);
    add("get", rate(300), rate(600), rate(100));
    add("scan", rate(20), rate(10), rate(800));
    add("keys", REFUSED, rate(10), rate(10));

    assertEquals(
        List.of(
            "keys,refused,10,10,-,-",
            "scan,20,10,800,2.00,0.0250",
            "get,300,600,100,0.50,3.00",
            "set,500,refused,refused,-,-"),
        rows());
  }

  @Test
  void failures_areMarked_andOnlyCartwheelsFailTheRun() {
    Outcome partly = new Outcome(40, TimeUnit.SECONDS.toNanos(1), Map.of("TIMEOUT", 3L), true);
    add("get", partly, REFUSED, Outcome.of(new IOException("the connection was closed")));

    assertEquals(List.of("get,40 !,refused,failed,-,-"), rows());
    assertEquals(List.of("`get`, gateway: TIMEOUT"), table.ownFailures());
    assertEquals(
        List.of("`get`, Redis: ERR unknown", "`get`, Kvrocks: the connection was closed"),
        table.peerFailures());
  }
}
