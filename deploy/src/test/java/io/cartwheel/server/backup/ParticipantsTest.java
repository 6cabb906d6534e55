package io.cartwheel.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.backup.NodeLink.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Every node owns all four partitions, and a backup needs two owners of each. */
class ParticipantsTest {
  private static final List<Long> ALL = List.of(0L, 1L, 2L, 3L);
  private static final String FILLED = "filled=yes";
  private static final Participants.Coverage TWO_OWNERS =
      counted -> counted.size() >= 2 ? List.of() : ALL;

  @Test
  void salvagedNode_countsForThePartitionsThatItHasKept() throws IOException {
    assertEquals(List.of(), uncovered(FILLED, "filled=no salvaged=1", "filled=no salvaged=2,3"));
    assertEquals(List.of(2L), uncovered(FILLED, "filled=no salvaged=1,2", "filled=no salvaged=2"));
    assertEquals(List.of(1L), uncovered(FILLED, "filled=no salvaged=1"));
    assertEquals(List.of(), uncovered(FILLED, "filled=no salvaged="));
  }

  @Test
  void nodeOnANewDirectory_countsForNone() throws IOException {
    assertEquals(ALL, uncovered(FILLED, "filled=no"));
  }

  private static List<Long> uncovered(String... replies) throws IOException {
    return Participants.uncovered(nodes(replies), TWO_OWNERS);
  }

  private static List<Status> nodes(String... replies) throws IOException {
    List<Status> nodes = new ArrayList<>();
    for (String reply : replies) {
      nodes.add(Status.of(Reply.bulk("name=n" + nodes.size() + " " + reply)));
    }
    return nodes;
  }

  @Test
  void nodeIsDispensable_onlyIfTheOthersCoverAllPartitions() throws IOException {
    assertEquals(
        Set.of("n0", "n1", "n2"),
        Participants.dispensable(nodes(FILLED, FILLED, FILLED), TWO_OWNERS));
    assertEquals(
        Set.of("n2"),
        Participants.dispensable(nodes(FILLED, FILLED, "filled=no salvaged=1"), TWO_OWNERS));
    assertEquals(Set.of(), Participants.dispensable(nodes(FILLED, FILLED), TWO_OWNERS));
  }
}
