package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.ExchangeMessages;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private final Map<Long, Consumer<Result<byte[]>>> awaited = new HashMap<>();
  private long requests;
  private List<SimulatedCluster.Machine> nodes;

  /**
   * Adds the member of its number, or does as that says; answers the size. The second owner writes.
   */
  private record Command(int number) implements TestUpdate.OfElements {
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
    public byte[] encode() {
      return new byte[] {(byte) number};
    }
  }

  @BeforeEach
  void start() {
    cluster = new SimulatedCluster(directory, 1, 3, 1);
    cluster.decoder = bytes -> new Command(bytes[0]);
    cluster.onMessage = this::onSent;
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
    cluster.network.setWeather((from, to, message, fairNanos) -> {
      if (!to.equals(nodes.get(0).address())) {
        return new VirtualNetwork.Passage(List.of(fairNanos), false);
      }
      boolean isHeld = message instanceof MergeMessages.Merge merge && merge.rows().size() > 1;
      boolean isRepair =
          (message instanceof MergeMessages.Merge && !isHeld)
              || message instanceof ExchangeMessages.CompareRoots
              || message instanceof ExchangeMessages.RootsCompared;

      long nanos = Math.max(2 * MILLI_NANOS, isHeld ? dueNanos - cluster.time.monotonicNanos() : 0);
      return new VirtualNetwork.Passage(isRepair ? List.of() : List.of(nanos), isHeld);
    });
  }

  private void begin(int place, int command, Consumer<Result<byte[]>> done) {
    if (place == 0) {
      nodes
          .get(0)
          .node
          .coordinator()
          .write(Coordinator.WriteRequest.readModifyWrite(KEYS, new Command(command), 0), done);
      return;
    }
    // Relayed by the third owner, so that the second coordinates it though it can reach the first.
    long id = ++requests;
    Owners owners = NodeProbe.ownersOf(nodes.get(1).node, KEYS.get(0));
    long now = HybridClock.ofMillis(NodeProbe.hybridMillis(nodes.get(1).node));
    ForwardMessages.Write write =
        new ForwardMessages.Write(
            ForwardMessages.Write.Kind.READ_MODIFY_WRITE,
            VersionVector.EMPTY,
            0,
            new RequestId(7, id),
            now,
            now + HybridClock.ofMillis(1_000),
            false);
    cluster.network.inject(
        nodes.get(2).address(),
        nodes.get(1).address(),
        new ForwardMessages.Forward(
            id << Message.SHARD_BITS,
            owners.partition(),
            owners.epoch(),
            KEYS,
            new Command(command).encode(),
            write,
            true));
    awaited.put(id << Message.SHARD_BITS, done);
  }

  private void onSent(Message message) {
    List<ForwardMessages.Forwarded> replies =
        message instanceof MergeMessages.Merge merge
            ? merge.replies()
            : message instanceof ForwardMessages.Forwarded reply ? List.of(reply) : List.of();
    for (ForwardMessages.Forwarded reply : replies) {
      Consumer<Result<byte[]>> done = awaited.remove(reply.id());
      if (done != null) {
        assertEquals(ForwardMessages.Forwarded.Outcome.DONE, reply.outcome());
        // A piggybacked reply holds once its message has arrived and been stored.
        cluster.time.after(MILLI_NANOS, () -> done.accept(new Result<>(reply.reply(), null)));
      }
    }
  }

  private int run(int place, int command) {
    Result<byte[]> result = cluster.call(done -> begin(place, command, done), "command");
    assertNull(result.failure());
    return result.value()[0];
  }
}
