package io.cartwheel.server.client;

import io.cartwheel.resp.protocol.Reply;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;

/** Detects the resharding of a Redis Cluster, during which a scan can miss keys. */
public final class SlotMoves {
  private static final int REPLY_MILLIS = 5_000;

  private SlotMoves() {}

  /**
   * Whether a master of a Redis Cluster is handing a slot to another, or sees another layout than
   * this one. An atomic slot migration shows only in the second way.
   */
  public static boolean areUnderWay(List<SlotOwner> masters) throws IOException {
    for (SlotOwner master : masters) {
      try (RedisConnection connection = RedisConnection.open(master.url(), REPLY_MILLIS)) {
        ServerInfo info = new ServerInfo(connection);
        if (info.isRedisCluster() && (hasOpenSlots(connection) || !hasSlotsOf(info, masters))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether a server sees the slots divided as among these masters. */
  public static boolean hasSlotsOf(ServerInfo server, List<SlotOwner> masters) throws IOException {
    return slotsOf(server.slotOwners()).equals(slotsOf(masters));
  }

  private static boolean hasOpenSlots(RedisConnection connection) throws IOException {
    return connection.ask("CLUSTER", "NODES") instanceof Reply.Bulk nodes
        && Replies.text(nodes).matches("(?s).* \\[\\d+-[<>]-.*");
  }

  private static List<BitSet> slotsOf(List<SlotOwner> masters) {
    return masters.stream().map(SlotOwner::slots).toList();
  }
}
