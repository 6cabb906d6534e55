package io.cartwheel.server.migration.export;

import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.SlotMoves;
import io.cartwheel.server.client.SlotOwner;
import io.cartwheel.server.migration.live.ChangesLostException;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the masters that an export writes to. It remembers all servers of a Redis Cluster, so the
 * export does not depend on the one that the user named.
 */
final class TargetServers {
  private static final int REPLY_MILLIS = 10_000;

  private final ServerUrl named;
  private Set<ServerUrl> known;
  private List<SlotOwner> masters;
  private boolean isCluster;

  TargetServers(ServerUrl named) {
    this.named = named;
    this.known = Set.of(named);
    this.masters = List.of(SlotOwner.ofAll(named));
  }

  /** As last located; a single Redis is the master of all slots. */
  List<SlotOwner> masters() {
    return masters;
  }

  ServerUrl firstMaster() {
    return masters.get(0).url();
  }

  boolean isCluster() {
    return isCluster;
  }

  /** Fails unless all masters answer, and agree on their slots. */
  void locate() throws IOException {
    IOException failure = null;
    for (ServerUrl url : known) {
      Retries.checkCancelled();
      try {
        askForMasters(url);
        requireStableSlots();
        return;
      } catch (IOException e) {
        failure = failure == null ? e : failure;
      }
    }
    throw Objects.requireNonNull(failure);
  }

  private void askForMasters(ServerUrl url) throws IOException {
    try (RedisConnection server = RedisConnection.open(url, REPLY_MILLIS)) {
      ServerInfo info = new ServerInfo(server);
      isCluster |= info.isRedisCluster();
      if (isCluster) {
        masters = info.slotOwners();
        Set<ServerUrl> servers = new LinkedHashSet<>(List.of(url, named));
        for (SlotOwner master : masters) {
          servers.add(master.url());
          servers.addAll(master.replicas());
        }
        known = servers;
      }
    }
  }

  /** Fails if slots are moving, or have moved since the masters were located. */
  void requireStableSlots() throws IOException {
    if (isCluster && SlotMoves.areUnderWay(masters)) {
      throw movedSlots();
    }
  }

  /** A cheaper check by one master's view, which also notices that the master has been replaced. */
  void requireSameMasters(ServerInfo master) throws IOException {
    if (isCluster
        && (!master.field("role").equals("master") || !SlotMoves.hasSlotsOf(master, masters))) {
      throw movedSlots();
    }
  }

  private static ChangesLostException movedSlots() {
    return new ChangesLostException("the Redis Cluster is moving slots, or has failed over");
  }
}
