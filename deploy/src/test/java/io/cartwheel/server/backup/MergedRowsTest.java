package io.cartwheel.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import java.io.IOException;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class MergedRowsTest {
  /** Two keys of one hash slot, and then two of a later one. */
  private static final List<Key> KEYS =
      Stream.of("{a}1", "{a}2", "{b}1", "{b}2")
          .map(name -> new Key(0, name.getBytes(UTF_8)))
          .sorted(Comparator.comparing(StorageKey::of))
          .toList();

  private boolean isCovered = true;
  private long decoded;

  /** A digit is a version of one actor, and a letter is another actor's concurrent write. */
  private static Row row(char version) {
    Dot dot = Character.isDigit(version) ? new Dot(1, version) : new Dot(version, 1);
    return Row.of(
        new Sibling(
            dot,
            version,
            Sibling.NO_EXPIRY,
            Sibling.STRING,
            Sibling.Form.VALUE,
            new byte[] {(byte) version},
            new RequestId(1, version),
            false));
  }

  /** Serves a page for each key's version. A dash is no row, and at "!" the node is lost. */
  private static MergedRows.Pages node(int index, String versions) {
    Iterator<Integer> places =
        IntStream.range(0, versions.length()).filter(i -> versions.charAt(i) != '-').iterator();
    return () -> {
      if (!places.hasNext()) {
        return new byte[0];
      }
      int place = places.next();
      if (versions.charAt(place) == '!') {
        throw new RetryException("lost");
      }
      StoredRow stored =
          new StoredRow(row(versions.charAt(place)), new StoredRow.Mint(index + 1, 1, 1));
      return new ByteWriter()
          .writeBytes(StorageKey.bytesOf(KEYS.get(place)))
          .writeBytes(RowCodec.encode(stored))
          .finish();
    };
  }

  private String merge(String... nodes) throws IOException {
    MergedRows rows =
        new MergedRows(
            IntStream.range(0, nodes.length).mapToObj(i -> node(i, nodes[i])).toList(),
            (node, cause) -> isCovered);
    StringBuilder values = new StringBuilder();
    try {
      rows.forEach(
          (id, row) -> row.siblings().forEach(one -> values.append((char) one.value()[0])));
    } catch (RetryException e) {
      return "again";
    }
    decoded = rows.decodedRows();
    return values.toString();
  }

  @Test
  void equalReplicas_costOneDecodePerRow() throws IOException {
    assertEquals("1234", merge("1234", "1234", "1234"));
    assertEquals(4, decoded);
  }

  @ParameterizedTest
  @CsvSource({
    "copies differ,                          21-x, 12-1, 1131, 2231x",
    "lost before its first page,             !,    1111, 1111, 1111",
    "lost within a slot,                     1!,   1111, 1111, 1111",
    "another node has its write,             2!,   1111, 2211, 2211",
    "it lagged,                              1!,   2211, 2211, 2211",
    "its own write is in a finished slot,    221!, 1111, 1111, 2211",
    "half of its own write is merged,        2!,   1111, 1111, again",
    "only it has a row of the slot,          11!,  -111, -111, again",
    "only it has a sibling,                  x!,   1111, 1111, again",
    "a second node is lost,                  1!,   111!, 1111, again"
  })
  void lossOfANode_neverLeavesHalfAWrite(
      String story, String a, String b, String c, String expected) throws IOException {
    assertEquals(expected, merge(a, b, c), story);
    assertEquals(expected, merge(b, c, a), story);
    assertEquals(expected, merge(c, a, b), story);
  }

  @Test
  void lossOfANodeThatCoverageNeeds_startsOver() throws IOException {
    isCovered = false;

    assertEquals("again", merge("1!", "1111"));
    assertEquals("again", merge("!"));
  }
}
