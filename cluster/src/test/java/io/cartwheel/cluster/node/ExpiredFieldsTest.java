package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.version.Sibling;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Far more fields expire at once than one step removes. */
@Tag("long")
@Tag("simulation")
class ExpiredFieldsTest extends OneCollection {
  private static final int FIELDS = 18 * ExecutionContext.MAX_EXPIRED;
  private static final byte[] SEVEN = {'7'};

  @Test
  void commandsOnSingleFields_doNotWaitForThem_andSeeNone() {
    start(3);
    fill(FIELDS, FIELDS + 2);
    expireMany();

    writeMeanwhile(key -> {
      assertEquals(2, fields(key).size());
      assertNull(fields(key).get(name(0)));
      assertNull(fields(key).remove(name(1)));
      assertTrue(fields(key).put(new Element(name(2), SEVEN)));
      assertFalse(fields(key).put(new Element(name(FIELDS), SEVEN)));
      fields(key).increment(new Element(name(3), new byte[] {'1'}));
      assertEquals(4, fields(key).size());
    });

    assertEquals(List.of(2, 3, FIELDS, FIELDS + 1), show(1, ExpiredFieldsTest::names));
    assertFalse(show(0, Draft::isOverdue));
    assertEquals('1', show(2, key -> fields(key).get(name(3))).value()[0]);
  }

  @Test
  void ifTheyWereAll_theKeyIsGoneAtOnce_andItsDeadlineIsNotThatOfTheNext() {
    start(3);
    write(key -> {
      fields(key).put(new Element(name(0), SEVEN));
      key.expireAt(key.execution().nowMillis() + 60_000);
    });
    expireMany();

    writeMeanwhile(key -> {
      assertEquals(Draft.NONE, key.type());
      key.elements(ElementKind.ITEM).put(new Element(name(0), SEVEN));
      assertEquals(1, key.elements(ElementKind.ITEM).byName().names(0, 9).size());
    });
    cluster.awaitLasting(() -> !show(0, Draft::isOverdue), "their removal");

    Sibling head = show(1, key -> key.reading().single());
    assertEquals(Sibling.LIST, head.type());
    assertEquals(Sibling.NO_EXPIRY, head.expiryMillis());
    assertEquals(0, size(2));
  }

  /** Each would be two changes, and together they would be more than a step makes. */
  @Test
  void aWriteOfThemAll_waitsForTheirRemoval_andIsNotTooLarge() {
    start(1);
    expireMany();

    write(key -> {
      for (int i = 0; i < FIELDS; i++) {
        fields(key).put(new Element(name(i), SEVEN));
      }
    });

    assertEquals(FIELDS, size(0));
  }

  /** Returns at the moment when they expire. */
  private void expireMany() {
    long millis = cluster.time.wallMillis() + 5_000;
    for (int next = 0; next < FIELDS; next += ExecutionContext.MAX_EXPIRED) {
      int first = next;
      write(key -> {
        for (int i = first; i < first + ExecutionContext.MAX_EXPIRED; i++) {
          fields(key).put(new Element(name(i), SEVEN, millis));
        }
      });
    }
    cluster.time.advanceMillis(millis - cluster.time.wallMillis());
  }

  private void writeMeanwhile(Consumer<Draft> command) {
    write(key -> {
      assertTrue(key.isOverdue());
      command.accept(key);
    });
  }

  private static List<Integer> names(Draft key) {
    return fields(key).byName().names(0, FIELDS).stream()
        .map(name -> ByteBuffer.wrap(name).getInt())
        .sorted()
        .toList();
  }
}
