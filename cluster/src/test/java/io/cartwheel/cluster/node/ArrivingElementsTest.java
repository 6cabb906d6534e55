package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.Key;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command at a coordinator to which the rows of another come without a pause. */
class ArrivingElementsTest {
  private static final List<Key> KEYS = List.of(TestUpdates.key("k"));
  private static final long MILLI_NANOS = 1_000_000;
  private static final int MEMBERS = 120;
  private static final int COUNT = -1;
  private static final int REMOVE_ALL = -2;

  @TempDir Path directory;
  private SimulatedCluster cluster;
  private List<SimulatedCluster.Machine> nodes;

  /**
   * Adds the member of its number, or does as that says; answers the size. The second owner writes.
   */
  private record Command(int number) implements Update.OfElements {
    @Override
    public byte[] run(List<Draft> keys, List<Event> events) {
      Elements members = keys.get(0).elements(ElementKind.MEMBER);
      if (number == REMOVE_ALL) {
        members.byName().names(0, MEMBERS).forEach(members::remove);
      } else if (number != COUNT) {
        members.put(new Element(encode(), Element.NO_VALUE));
      }
      return new byte[] {(byte) members.size()};
    }

    @Override
    public int place() {
      return number == COUNT ? ANY_PLACE : 1;
    }

    @Override
    public byte[] encode() {
      return new byte[] {(byte) number};
    }
  }

  @BeforeEach
  void start() {
    cluster = new SimulatedCluster(directory, 1, 3, 1);
    cluster.decoder = bytes -> new Command(bytes[0]);
    cluster.startAll();
    cluster.time.advanceMillis(2_000);
    nodes = cluster.preferenceList("k");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void addsThatComeAfterTheirRemovalWasAcknowledged_areNotShown() {
    long dueNanos = cluster.time.monotonicNanos() + 400 * MILLI_NANOS;
    for (int member = 0; member < MEMBERS; member++) {
      holdRowsUntil(dueNanos + member * MILLI_NANOS / 2);
      run(1, member);
    }
    holdRowsUntil(dueNanos + 10_000 * MILLI_NANOS);
    assertEquals(0, run(1, REMOVE_ALL));
    assertEquals(List.of(), nodes.get(0).storedKeys());
    cluster.await(() -> cluster.time.monotonicNanos() >= dueNanos, "late add");

    assertEquals(0, run(0, COUNT));
  }

  @Test
  void newAdds_doNotKeepItWaiting() {
    holdRowsUntil(0);
    for (int i = 0; i < MEMBERS; i++) {
      int member = i;
      cluster.time.after(member * MILLI_NANOS, () -> begin(1, member, result -> {}));
    }
    cluster.time.advanceMillis(10);

    assertTrue(run(0, COUNT) < MEMBERS);
  }

  /** The first owner is two milliseconds away, and gets no repair. */
  private void holdRowsUntil(long dueNanos) {
    cluster.network.setWeather(
        (from, to, message, fairNanos) -> {
          if (!to.equals(nodes.get(0).address())) {
            return new VirtualNetwork.Passage(List.of(fairNanos), false);
          }
          boolean isRepair =
              message instanceof Message.Merge
                  || message instanceof Message.Overwrite
                  || message instanceof Message.CompareRoots
                  || message instanceof Message.RootsCompared;
          boolean isHeld = message instanceof Message.MergeRows;
          long nanos =
              Math.max(2 * MILLI_NANOS, isHeld ? dueNanos - cluster.time.monotonicNanos() : 0);
          return new VirtualNetwork.Passage(isRepair ? List.of() : List.of(nanos), isHeld);
        });
  }

  private void begin(int place, int command, Consumer<Result<byte[]>> done) {
    nodes
        .get(place)
        .node
        .coordinator()
        .write(Coordinator.WriteRequest.readModifyWrite(KEYS, new Command(command), 0), done);
  }

  private int run(int place, int command) {
    Result<byte[]> result = cluster.call(done -> begin(place, command, done), "command");
    assertNull(result.failure());
    return result.value()[0];
  }
}
