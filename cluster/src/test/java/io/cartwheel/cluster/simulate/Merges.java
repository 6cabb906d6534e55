package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Who says that it has merged a row must know all that the row did, or have let it go since. And
 * the rows of a write of several keys leave their coordinator together.
 */
final class Merges implements VirtualNetwork.Observer {
  /** A coordinator sends what it has stamped sooner than any repair can. */
  private static final long AT_ONCE_NANOS = 1_000_000;

  private final SimulatedTime time;
  private final History history;
  private final Disks disks;
  private final Forgotten forgotten;

  /** Rows that were sent to be merged, by the ids of the requests. */
  private final Map<Long, Sent> sent = new HashMap<>();

  /** How many had been sent when a node last let a row go; by node and key. */
  private final Map<String, Integer> letGo = new HashMap<>();

  private record Sent(List<KeyedRow> rows, int number) {}

  Merges(SimulatedTime time, History history, Disks disks, Forgotten forgotten) {
    this.time = time;
    this.history = history;
    this.disks = disks;
    this.forgotten = forgotten;
  }

  @Override
  public void onSent(NodeName from, NodeName to, Message message, boolean arrives) {
    if (message instanceof MergeMessages.Merge merge) {
      onMerge(from, merge.id(), merge.rows(), merge.readTime());
    } else if (message instanceof MergeMessages.Merged) {
      Sent asked = sent.get(((Message.Reply) message).id());
      if (asked != null) {
        asked.rows.forEach(row -> check(from, asked, row));
      }
    }
  }

  private void onMerge(NodeName from, long id, List<KeyedRow> rows, long readTime) {
    if (CacheWorkload.owns(rows.get(0).entry().key())) {
      return;
    }
    sent.put(id, new Sent(rows, sent.size()));
    checkFresh(from, rows, readTime);
  }

  private void checkFresh(NodeName from, List<KeyedRow> rows, long readTime) {
    for (Sibling sibling : rows.get(0).row().siblings()) {
      // What repair sends was read after it had been stamped.
      if (sibling.form() == Sibling.Form.VALUE && sibling.time() > readTime) {
        checkWhole(from, history.decision(History.number(sibling.value())), rows);
      }
    }
  }

  private void checkWhole(NodeName from, Decision decision, List<KeyedRow> rows) {
    boolean isFirstHand =
        from.value().equals("n" + decision.node)
            && time.monotonicNanos() - decision.atNanos < AT_ONCE_NANOS;
    List<String> keys = rows.stream().map(row -> History.text(row.entry().key())).toList();
    if (isFirstHand
        && !keys.containsAll(decision.write.request.keys)
        && !history.keyspaces.haveBeenSplit(decision.write.request.keys)) {
      throw new Violation(decision + " is sent without the rest of " + decision.write.request.keys);
    }
  }

  /** A node lets go of all that it has of a key. */
  void onLetGo(int node, String key) {
    letGo.put(node + " " + key, sent.size());
  }

  private void check(NodeName at, Sent asked, KeyedRow merge) {
    String key = History.text(merge.entry().key());
    int node = ObservedRing.number(at);
    Row row = disks.row(node, key);
    // The answer may wait for the disk until the row has gone and another is there.
    boolean hasLetGo = letGo.getOrDefault(node + " " + key, 0) > asked.number;
    if (!row.isEmpty()
        && !hasLetGo
        && !row.context().covers(merge.row().context())
        && !forgotten.mayCutContexts(key)) {
      throw new Violation(key + " at " + at + " is " + row + " after a merge of " + merge.row());
    }
  }
}
