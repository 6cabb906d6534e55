package io.cartwheel.server.client;

import io.cartwheel.cluster.ring.Position;
import java.util.BitSet;
import java.util.List;

/** A master, its hash slots, and the replicas that its Redis Cluster names for it. */
public record SlotOwner(ServerUrl url, BitSet slots, List<ServerUrl> replicas) {
  /** A server outside of a Redis Cluster. */
  public static SlotOwner ofAll(ServerUrl url) {
    BitSet all = new BitSet();
    all.set(0, Position.SLOTS);
    return new SlotOwner(url, all, List.of());
  }
}
