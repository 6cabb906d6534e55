package io.cartwheel.cluster.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Sibling;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values that are kept beside an index save the reading of rows, and never differ from these. */
class RepeatedRangesTest {
  private static final List<Key> KEY = List.of(TestUpdates.key("k"));
  private static final int FIELDS = 300;

  @TempDir Path directory;
  private SimulatedCluster cluster;
  private List<SimulatedCluster.Machine> nodes;

  /** All nodes are in this process, so a command travels as its number here. */
  private final List<Command> commands = new ArrayList<>();

  private record Command(int number, Function<Draft, Object> body)
      implements TestUpdate.OfElements {
    @Override
    public byte[] run(List<Draft> keys, List<Event> events) {
      return bytes(body.apply(keys.get(0)));
    }

    @Override
    public byte[] encode() {
      return bytes(number);
    }
  }

  @BeforeEach
  void start() {
    cluster = new SimulatedCluster(directory, 1, 3, 1);
    cluster.decoder = bytes -> commands.get(Integer.parseInt(text(bytes)));
    cluster.startAll();
    cluster.time.advanceMillis(2_000);
    nodes = cluster.preferenceList("k");
    write(0, key -> fill(key, "first"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void rangeThatIsReadAgainAndAgain_needsOnlyTheRowsOfLeavesThatHaveChanged() {
    assertEquals(List.of(FIELDS, FIELDS, 0), List.of(rowsRead(), rowsRead(), rowsRead()));
    write(0, key -> fields(key).put(new Element(bytes(7), bytes("other"))));
    int again = rowsRead();
    assertTrue(again > 0 && again < FIELDS / 5, again + " rows");
  }

  @Test
  void whateverChanges_aViewShowsWhatTheRowsDo() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 150; round++) {
      byte[] name = bytes(random.nextInt(2 * FIELDS));
      byte[] value = bytes(Integer.toString(round).repeat(random.nextInt(5) == 0 ? 300 : 1));
      long expiryMillis = round % 7 == 0 ? Long.MAX_VALUE / 4 : Sibling.NO_EXPIRY;
      int choice = random.nextInt(30);
      write(
          random.nextInt(3),
          key ->
              choice == 0
                  ? fill(key, "after " + text(name))
                  : choice < 10
                      ? fields(key).remove(name)
                      : fields(key).put(new Element(name, value, expiryMillis)));
      int from = random.nextInt(-20, FIELDS);
      int to = from + random.nextInt(FIELDS);
      for (int read = 0; read < 6; read++) {
        assertEquals(
            query(read % 3, key -> shown(ranking(key).range(from, to))),
            query(read % 3, key -> shown(ranking(key).view(from, to))));
      }
    }
  }

  @Test
  void snapshotAndPresent_doNotShowEachOthersValues() {
    String first = query(0, key -> shown(ranking(key).range(0, FIELDS)));
    long snapshot = Long.parseLong(query(0, Draft::snapshot));
    for (int round = 0; round < 3; round++) {
      byte[] value = bytes(round);
      write(0, key -> fields(key).put(new Element(value, value)));
      String present = query(0, key -> shown(ranking(key).range(0, FIELDS)));
      for (int read = 0; read < 3; read++) {
        assertEquals(first, query(0, key -> all(key.ofSnapshot(snapshot, 0))));
        assertEquals(present, query(0, RepeatedRangesTest::all));
      }
    }
  }

  @Test
  void whatADraftChangesInVain_isNotKept() {
    String first = query(0, RepeatedRangesTest::all);
    for (int round = 0; round < 3; round++) {
      query(
          0,
          key -> {
            fields(key).put(new Element(bytes(7), bytes("never stored")));
            return all(key) + all(key);
          });
    }
    assertEquals(first, query(0, RepeatedRangesTest::all));
  }

  /** Each element counts once in the index, and once more if its row is read. */
  private int rowsRead() {
    return Integer.parseInt(
        query(0, key -> -ranking(key).view(0, FIELDS).size() + key.execution().work()));
  }

  private static Object fill(Draft key, String value) {
    key.delete();
    for (int i = 0; i < FIELDS; i++) {
      fields(key).put(new Element(bytes(i), bytes(value + i)));
    }
    return FIELDS;
  }

  private void write(int place, Function<Draft, Object> body) {
    WriteRequest<byte[]> request = WriteRequest.readModifyWrite(KEY, command(body), 0);
    call(done -> nodes.get(place).node.coordinator().write(request, done));
  }

  private String query(int place, Function<Draft, Object> body) {
    QueryRequest<byte[]> request = new QueryRequest<>(KEY, command(body), QueryRequest.ANY_OWNER);
    return call(done -> nodes.get(place).node.coordinator().query(request, done));
  }

  private Command command(Function<Draft, Object> body) {
    commands.add(new Command(commands.size(), body));
    return commands.get(commands.size() - 1);
  }

  private String call(Consumer<Consumer<Result<byte[]>>> request) {
    Result<byte[]> result = cluster.call(request, "command");
    assertNull(result.failure());
    return text(result.value());
  }

  private static Elements fields(Draft key) {
    return key.elements(ElementKind.FIELD);
  }

  private static Ranking ranking(Draft key) {
    return fields(key).byName();
  }

  private static String all(Draft key) {
    return shown(ranking(key).view(0, FIELDS));
  }

  private static String shown(List<Element> elements) {
    return elements.stream()
        .map(one -> text(one.name()) + "=" + text(one.value()) + "@" + one.expiryMillis())
        .collect(joining(" "));
  }

  private static byte[] bytes(Object any) {
    return String.valueOf(any).getBytes(US_ASCII);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, US_ASCII);
  }
}
