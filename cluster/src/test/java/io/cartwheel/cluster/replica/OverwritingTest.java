package io.cartwheel.cluster.replica;

import static io.cartwheel.cluster.kit.OneShard.key;
import static io.cartwheel.cluster.kit.OneShard.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.FakeFreshness;
import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.NewRow;
import io.cartwheel.cluster.message.Message.Overwrite;
import io.cartwheel.cluster.message.Message.Overwritten;
import io.cartwheel.cluster.replica.rows.RowLimits;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which rows of an {@link Overwrite} an owner takes, and which it wants to be sent again. */
class OverwritingTest {
  private static final NodeName SELF = new NodeName("self");
  private static final NodeName PEER = new NodeName("peer");
  private static final long EPOCH = 5;
  private static final long OLDEST_MERGE_MILLIS = 30_000;

  private final OneShard shard = new OneShard(1, new RowLimits(100, 1 << 20));
  private final FakeRing ring = new FakeRing(SELF, table(SELF), OneShard.KEYSPACES);
  private final FakeFreshness freshness = new FakeFreshness();
  private final List<Message> replies = new ArrayList<>();
  private final ReplicaShard replica =
      ReplicaPieces.replica(shard, ring, this::send, freshness, OLDEST_MERGE_MILLIS);
  private final Map<String, StoredRow> old = new HashMap<>();

  private boolean send(int index, NodeName to, Message message) {
    if (to.equals(PEER)) {
      replies.add(message);
    } else {
      shard.loop.execute(() -> replica.onMessage(SELF, message));
    }
    return true;
  }

  @BeforeEach
  void storeOldRows() {
    for (String name : List.of("a", "b", "c", "d")) {
      old.put(name, shard.overwritten(StoredRow.ABSENT, "old"));
      Row row = old.get(name).row();
      ask(new Message.Merge(1, 0, EPOCH, key(name), row, shard.clock.now(), false, null, false));
    }
    replies.clear();
  }

  @Test
  void newerRows_areAnsweredTogether_afterTheirCommit() {
    freshness.current = true;
    shard.loop.execute(
        () -> {
          replica.onMessage(PEER, overwrite(newer("a"), newer("b")));
          assertEquals(List.of(), replies);
        });
    shard.time.settle();

    assertEquals(List.of(new Overwritten(7, 0b11, 0b11, 1)), replies);
    assertEquals("new", text(shard.onDisk(key("a"))));
    assertEquals("new", text(shard.onDisk(key("b"))));
  }

  @Test
  void concurrentRow_otherEpoch_andRowWithoutItsValue_areNotAnsweredFor() {
    NewRow concurrent = new NewRow(key("a"), EPOCH, shard.foreign("beside"), null);
    NewRow moved = new NewRow(key("b"), EPOCH - 1, newer("b").row(), null);
    NewRow bare = new NewRow(key("d"), EPOCH, newer("d").row().versionsOnly(), null);

    ask(overwrite(concurrent, moved, newer("c"), bare));

    assertEquals(List.of(new Overwritten(7, 0b0100, 0, 1)), replies);
    assertEquals(2, shard.onDisk(key("a")).row().count());
    for (String name : List.of("b", "d")) {
      assertEquals("old", text(shard.onDisk(key(name))), name);
    }
  }

  @Test
  void nodeThatIsNoOwner_answersForNothing() {
    ring.table = table(PEER);

    ask(overwrite(newer("a")));

    assertEquals(List.of(new Overwritten(7, 0, 0, 1)), replies);
  }

  /** Its sender may die before it can send the row again, and would come back with a sibling. */
  @Test
  void rowThatIsNotAtHand_isStoredAllTheSame() {
    ask(overwrite(new NewRow(key("cold"), EPOCH, shard.foreign("new"), null)));

    assertEquals(List.of(new Overwritten(7, 0, 0, 1)), replies);
    assertEquals("new", text(shard.onDisk(key("cold"))));
  }

  @Test
  void rowsThatWereStampedTooLongAgo_areRefused() {
    Overwrite late = overwrite(newer("a"));
    shard.time.advanceMillis(OLDEST_MERGE_MILLIS + 1);

    ask(late);

    assertEquals(List.of(new Message.Overloaded(7)), replies);
    assertEquals("old", text(shard.onDisk(key("a"))));
  }

  private NewRow newer(String name) {
    return new NewRow(key(name), EPOCH, shard.overwritten(old.get(name), "new").row(), null);
  }

  private Overwrite overwrite(NewRow... rows) {
    return new Overwrite(7, 0, shard.clock.now(), List.of(rows));
  }

  private void ask(Message message) {
    shard.loop.execute(() -> assertTrue(replica.onMessage(PEER, message)));
    shard.time.advanceMillis(10);
  }

  private static PartitionTable table(NodeName owner) {
    List<NodeName> owners = List.of(owner);
    return new PartitionTable(List.of(new PartitionTable.Entry(EPOCH, owner, owners, owners)));
  }
}
