package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.membership.stored.DirectoryOwner;
import io.cartwheel.cluster.membership.stored.PersistedRingState;
import io.cartwheel.cluster.membership.stored.RingNotes;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.MemberState.Status;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Under {@code cluster.auto-join}, makes a node that has left the ring forget it, so that it starts
 * as a new node and joins again. No row is ever discarded. The stored ring goes last, in one batch
 * with the directory's id, so a crash only repeats this.
 */
@NullMarked
final class FreshStart {
  private static final Logger log = LoggerFactory.getLogger(FreshStart.class);

  private FreshStart() {}

  /** Does nothing for any other node. Waits for the disk. */
  static void run(StorageEngine engine, NodeSettings settings) {
    if (!settings.peering().autoJoins() || settings.restore().checkpointMillis().isPresent()) {
      return;
    }
    Memory memory = NodeStore.peek(engine);
    NodeName self = settings.self().name();
    PersistedRingState ring = RingNotes.read(memory);
    if (ring == null
        || !new DirectoryOwner(settings.clusterName(), self).equals(DirectoryOwner.stored(memory))
        || ring.seats().stream()
            .noneMatch(seat -> seat.name().equals(self) && seat.status() == Status.GONE)) {
      return;
    }
    String obstacle = obstacle(engine, ring, settings.peering().seeds());
    if (obstacle != null) {
      log.warn("this node is outside the ring, and does not join again: {}", obstacle);
      return;
    }
    log.info("this node has left the ring; it starts afresh, to join again");
    NodeStore.TABLES.stream()
        .filter(table -> !table.equals(NodeStore.META))
        .forEach(table -> clear(engine, table, StorageEngine.LOAD_BATCH_ENTRIES));
    clear(engine, NodeStore.META, Integer.MAX_VALUE);
  }

  private static @Nullable String obstacle(
      StorageEngine engine, PersistedRingState ring, List<String> seeds) {
    try (StorageIterator rows = engine.iterate(NodeStore.ROWS, null, null)) {
      if (rows.next()) {
        return "it still stores rows, as a removed node does; start it on an empty directory";
      }
    }
    // Nobody dials a node that has left, so without such a seed it would found a second ring.
    boolean hasSeed =
        ring.seats().stream()
            .filter(seat -> seat.status() == Status.MEMBER)
            .anyMatch(seat -> seeds.stream().anyMatch(seed -> leadsTo(ring, seed, seat)));
    return hasSeed ? null : "cluster.seeds names no member";
  }

  private static boolean leadsTo(PersistedRingState ring, String seed, MemberState seat) {
    return seed.equals(seat.member().peerAddress())
        || seat.name().equals(ring.answeredBy().get(seed));
  }

  private static void clear(StorageEngine engine, Table table, int batchEntries) {
    int deleted;
    do {
      try (WriteBatch batch = engine.newBatch()) {
        try (StorageIterator entries = engine.iterate(table, null, null)) {
          while (batch.size() < batchEntries && entries.next()) {
            batch.delete(table, entries.key());
          }
        }
        deleted = batch.size();
        if (deleted > 0) {
          engine.write(batch, Durability.SYNCED);
        }
      }
    } while (deleted == batchEntries);
  }
}
