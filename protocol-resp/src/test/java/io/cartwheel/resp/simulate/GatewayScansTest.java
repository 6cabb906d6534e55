package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** KEYS and the scans at a node without rows or counts of its own. */
@NullMarked
@Tag("slow")
class GatewayScansTest extends GatewayFixture {
  @Test
  void patterns_findTheKeysOfTheirDatabase() {
    start(3, Consistency.EVENTUAL);
    InlineClient client = at(startGateway());
    for (int i = 0; i < 400; i++) {
      client.expect("SELECT " + (i % 10 == 0 ? 8 : 9), "+OK").expect("SET user/" + i + " v", "+OK");
    }
    client
        .expect("KEYS user/1*", "*100 ")
        .expect("SELECT 8", "+OK")
        .expect("KEYS user/1*", "*11 ")
        .expect("SET user/1x v", "+OK")
        .expect("KEYS user/1*", "*12 ")
        .expect("KEYS origin/*", "*0")
        .expect("SCAN 0 MATCH user/?x COUNT 42", "*2 $1 0 *1 $7 user/1x");
  }

  /** django-redis deletes a pattern this way. */
  @ParameterizedTest
  @CsvSource({
    "SCAN %s MATCH few:*, 7",
    "SCAN %s MATCH *few:?, 7",
    "SCAN %s MATCH few:* TYPE string, 7",
    "SCAN %s TYPE hash, 1",
    "HSCAN hash %s MATCH few:*, 14",
    "SSCAN set %s MATCH few:*, 7",
    "ZSCAN sorted %s MATCH few:*, 14"
  })
  void scanForFewMatches_takesFewCalls(String command, int matches) {
    SimulatedNode gateway = startSteadyWithGateway(3);
    List<String> names =
        IntStream.range(0, 2_000).mapToObj(i -> (i < 7 ? "few:" : "many:") + i).toList();
    List<String> pairs = names.stream().flatMap(name -> Stream.of(name, "1")).toList();
    simulation.query(
        switch (command.split(" ", 2)[0]) {
          case "SCAN" -> List.of(new Call("MSET", pairs), new Call("HSET", "hash", "f", "v"));
          case "HSCAN" -> List.of(new Call("HSET", "hash", pairs));
          case "SSCAN" -> List.of(new Call("SADD", "set", names));
          default -> List.of(new Call("ZADD", "sorted", "1", pairs.subList(0, pairs.size() - 1)));
        });

    List<List<String>> pages = pagesOf(gateway, command);

    assertEquals(matches, pages.stream().mapToInt(List::size).sum(), pages::toString);
    assertTrue(pages.size() <= 4, pages.size() + " calls");
  }

  @Test
  void pageWithoutMatches_keepsToTheBudget_andOneWithManyToItsCount() {
    start(3, Consistency.EVENTUAL);
    SimulatedNode gateway = startGateway();
    List<String> pairs =
        IntStream.range(0, 20_000).boxed().flatMap(i -> Stream.of("key" + i, "1")).toList();
    for (int from = 0; from < pairs.size(); from += 4_000) {
      simulation.query("MSET", pairs.subList(from, from + 4_000));
    }
    simulation.query("HSET", "hash", pairs.subList(0, 8_000));

    // After the first call, pages examine 8,192 to 12,288 keys, or 1,024 fields.
    for (String pattern : List.of("none*", "*none")) {
      int calls = pagesOf(gateway, "SCAN %s MATCH " + pattern).size();
      assertTrue(calls == 3 || calls == 4, calls + " calls");
    }
    assertEquals(5, pagesOf(gateway, "HSCAN hash %s MATCH none*").size());
    assertEquals(10, Call.texts(page(gateway, "SCAN 1 MATCH key1*").items().get(1)).size());
  }

  private List<List<String>> pagesOf(SimulatedNode node, String command) {
    List<List<String>> pages = new ArrayList<>();
    String cursor = "0";
    do {
      List<Reply> page = page(node, command.formatted(cursor)).items();
      cursor = Call.texts(page.get(0)).get(0);
      pages.add(Call.texts(page.get(1)));
    } while (!cursor.equals("0"));
    return pages;
  }

  private Call page(SimulatedNode node, String command) {
    return simulation.query(
        new Connection(simulation, node), List.of(new Call(List.of(command.split(" ")))));
  }
}
