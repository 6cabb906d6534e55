package io.cartwheel.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class MovesTest {
  private static final String SETTLED = "partitions-to-move=0 nodes-to-leave=0";
  private static final String FETCHING =
      "fetching=n4 partitions-left=3 bytes=1048576 bytes-left=3145728 bytes-per-second=2048"
          + " seconds-left=1536\n";
  private static final String IN_WORDS =
      "n4 has fetched 1.0 MB of about 4.0 MB, at 2.0 KB/s, about 1536 s left";

  @Test
  void join_showsCopiesAndBytes() {
    Moves moves =
        Moves.of(
            FETCHING
                + "partitions-to-move=3 nodes-to-leave=0 copies-moved=1 copies-left=2 seconds=9"
                + " seconds-left=18");

    assertEquals(
        List.of(
            "[##########--------------------] 1 of 3 copies of partitions have moved", IN_WORDS),
        moves.text().lines().toList());
  }

  @Test
  void movesThatAreHeldUp_nameTheNodes_asANewStage() {
    String sum = "partitions-to-move=3 nodes-to-leave=0 copies-moved=1 copies-left=2 seconds=9";
    Moves waiting = Moves.of(sum + " waiting-for=n2,n4");

    assertTrue(waiting.text().endsWith("have moved, waiting for n2, n4"), waiting.text());
    assertNotEquals(Moves.of(sum).stage(), waiting.stage());
    assertEquals(Moves.of(sum).stage(), Moves.of(sum + "0 seconds-left=22").stage());
  }

  @Test
  void silentMember_hasNotFinished_andIsNamed() {
    String unconfirmed = "fetching=n4 partitions-left=3 bytes=0 bytes-left=0 bytes-per-second=0";
    Moves starting = Moves.of(unconfirmed + "\n" + SETTLED);
    Moves silent = Moves.of(unconfirmed + " reachable=no\n" + SETTLED);

    assertFalse(silent.haveEnded());
    assertEquals("n4 has 3 partitions to fetch", starting.text());
    assertEquals(
        "waiting for n4, which is unreachable, and has not confirmed 3 of its partitions",
        silent.text());
    assertNotEquals(starting.stage(), silent.stage());
  }

  @Test
  void replacement_hasEndedOnlyOnceTheNewNodeHasFetchedAll() {
    assertFalse(Moves.of(FETCHING + SETTLED).haveEnded());
    assertEquals(IN_WORDS, Moves.of(FETCHING + SETTLED).text());
    assertTrue(Moves.of(SETTLED).haveEnded());
  }
}
