package io.cartwheel.cluster.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.message.MergeAll;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.RequestId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What may not go by the head of a collection alone: a replica can have that, and lack elements.
 */
class LoneElementsTest {
  private static final Key KEY = TestUpdates.key("k");

  @TempDir Path directory;
  private SimulatedCluster cluster;
  private List<SimulatedCluster.Machine> nodes;

  /** Adds a member of one byte. */
  private record Add(int member) implements TestUpdate.OfElements {
    @Override
    public byte[] run(List<Draft> keys, List<Event> events) {
      keys.get(0).elements(ElementKind.MEMBER).put(new Element(encode(), Element.NO_VALUE));
      return new byte[1];
    }

    @Override
    public byte[] encode() {
      return new byte[] {(byte) member};
    }
  }

  /** Answers where it runs. */
  private record Where(int place) implements TestUpdate.OfElements {
    @Override
    public byte[] run(List<Draft> keys, List<Event> events) {
      return new byte[] {(byte) keys.get(0).execution().coordinator().place()};
    }

    @Override
    public byte[] encode() {
      return new byte[] {0, (byte) place};
    }
  }

  @BeforeEach
  void start() {
    cluster = new SimulatedCluster(directory, 1, 3, 1);
    cluster.decoder = bytes -> bytes.length == 1 ? new Add(bytes[0]) : new Where(bytes[1]);
    cluster.startAll();
    cluster.time.advanceMillis(2_000);
    nodes = cluster.preferenceList("k");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private Result<byte[]> write(int place, Coordinator.WriteRequest<byte[]> request) {
    return cluster.call(done -> nodes.get(place).node.coordinator().write(request, done), "write");
  }

  private void add(int member) {
    assertNull(
        write(0, Coordinator.WriteRequest.readModifyWrite(List.of(KEY), new Add(member), 0))
            .failure());
    cluster.time.advanceMillis(100);
  }

  /** The last owner gets the second of two writes, and nothing that would bring it the first. */
  private void leaveAGap() {
    ElementId first = ElementId.of(KEY, ElementKind.MEMBER.stored(new byte[] {1}));
    cluster.network.setWeather((from, to, message, delayNanos) -> {
      boolean isLost =
          to.equals(nodes.get(2).address())
              && (message instanceof ReadMessages.RowRead || brings(message, first));
      return new VirtualNetwork.Passage(isLost ? List.of() : List.of(delayNanos), false);
    });
    add(1);
    add(2);
  }

  /** A swap holds the whole pack, but a replica with a gap merges only the changed rows. */
  private static boolean brings(Message message, ElementId element) {
    return switch (message) {
      case Message.Batch batch -> batch.messages().stream().anyMatch(part -> brings(part, element));
      case MergeAll all -> all.parts().stream().anyMatch(part -> brings(part, element));
      case MergeMessages.Merge merge ->
          merge.rows().stream().anyMatch(row -> row.entry().equals(element));
      default ->
          new String(Wire.bytes(message), ISO_8859_1)
              .contains(new String(element.element(), ISO_8859_1));
    };
  }

  private void closeTheGap() {
    cluster.network.heal();
    cluster.time.advanceMillis(10_000);
  }

  private int copies(Coordinator.Span span) {
    Coordinator.CopiesRequest request = new Coordinator.CopiesRequest(span, 2, 3, false);
    Result<Coordinator.Copies> result =
        cluster.call(done -> nodes.get(1).node.coordinator().copies(request, done), "copies");
    return result.value().owners();
  }

  @Test
  void ownerThatLacksAnElement_isNotCountedAsACopy() {
    List<Coordinator.Span> spans =
        List.of(
            Coordinator.Span.of(KEY, 3),
            new Coordinator.Span(StorageKey.of(KEY), StorageKey.END, 3, null));
    leaveAGap();
    spans.forEach(span -> assertEquals(2, copies(span)));
    closeTheGap();
    spans.forEach(span -> assertEquals(3, copies(span)));
  }

  @Test
  void writeIsToldOnce_andAnElementThatComesAloneOnceMore() {
    List<EntryId> changed = new ArrayList<>();
    ClusterBus notices = nodes.get(1).node.notices();
    notices.listen(
        new ClusterBus.Listener() {
          @Override
          public int onPublished(byte[] channel, byte[] payload, boolean sharded) {
            return 0;
          }

          @Override
          public void onEvent(EntryId key, int event, boolean isOwn) {}

          @Override
          public void onChanged(EntryId key, RequestId writer) {
            changed.add(key);
          }
        });
    cluster.call(
        done -> notices.want(0, List.of(KEY.bytes()), () -> done.accept(true)), "interest");
    add(7);
    assertEquals(List.of(KEY), changed);
    leaveAGap();
    changed.clear();
    closeTheGap();
    assertEquals(List.of(KEY), changed);
  }

  @Test
  void queryOfASnapshot_runsAtItsNodeOrNowhere() {

    for (int place = 0; place < 3; place++) {
      assertEquals(1, querySnapshotOfSecond(place).value()[0]);
    }
    nodes.get(1).kill();
    assertInstanceOf(Failure.NoQuorum.class, querySnapshotOfSecond(2).failure());
  }

  private Result<byte[]> querySnapshotOfSecond(int place) {
    QueryRequest<byte[]> request = new QueryRequest<>(List.of(KEY), new Where(1), 1);
    return cluster.call(done -> nodes.get(place).node.coordinator().query(request, done), "query");
  }
}
