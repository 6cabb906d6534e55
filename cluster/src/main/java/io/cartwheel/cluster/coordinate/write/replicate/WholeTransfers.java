package io.cartwheel.cluster.coordinate.write.replicate;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The large strings that a shard is sending whole, and the patches that wait behind them. Small
 * messages overtake large ones. So a patch that left at once would arrive before its base, and each
 * such patch would have to be sent again as a whole string. On the shard's loop only.
 */
public final class WholeTransfers {
  private record Route(NodeName to, EntryId key) {}

  /** One write's strings on their way to one node. */
  final class Transfer {
    private final NodeName to;
    private final long write;
    private final List<EntryId> keys;

    /** By the numbers of their writes. Those writes are budgeted, which bounds this. */
    private final TreeMap<Long, Runnable> waiting = new TreeMap<>();

    private Transfer(long write, NodeName to, List<EntryId> keys) {
      this.write = write;
      this.to = to;
      this.keys = keys;
    }

    /** The node has answered, or the write has given up: the patches leave, oldest first. */
    void end() {
      keys.forEach(key -> latest.remove(new Route(to, key), this));
      new ArrayList<>(waiting.values()).forEach(Runnable::run);
      waiting.clear();
    }
  }

  /** Never iterated over. */
  private final Map<Route, Transfer> latest = new HashMap<>();

  private long writes;

  /** Numbers the shard's writes in their order. */
  long nextWrite() {
    return ++writes;
  }

  Transfer begin(long write, NodeName to, List<EntryId> keys) {
    Transfer transfer = new Transfer(write, to, keys);
    keys.forEach(key -> latest.put(new Route(to, key), transfer));
    return transfer;
  }

  /**
   * Defers a write's patches if one of their keys is under way for an earlier write. Waiting for
   * later ones too could starve them.
   *
   * @return false if there is nothing to wait for; {@code send} is then not run
   */
  boolean defer(long write, NodeName to, List<EntryId> keys, Runnable send) {
    for (int i = 0; i < keys.size() && !latest.isEmpty(); i++) {
      Transfer ahead = latest.get(new Route(to, keys.get(i)));
      if (ahead != null && ahead.write < write) {
        ahead.waiting.put(write, send);
        return true;
      }
    }
    return false;
  }
}
