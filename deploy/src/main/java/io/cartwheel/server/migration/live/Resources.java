package io.cartwheel.server.migration.live;

import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.SlotOwner;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Closes any number of things, as one try-with-resources would. */
public final class Resources implements Closeable {
  private final Deque<Closeable> open = new ArrayDeque<>();

  public <T extends Closeable> T add(T resource) {
    open.push(resource);
    return resource;
  }

  /** Connects to each server that has a part of the keys. */
  List<Shard> addShards(ServerUrl url, Shard.Options options) throws IOException {
    List<Shard> shards = addMasters(url, options);
    shards.get(0).info().requireCompleteData();
    return shards;
  }

  /** The same for a target, whose data need not be complete. */
  public List<Shard> addMasters(ServerUrl url, Shard.Options options) throws IOException {
    Shard first = add(Shard.open(url, options));
    if (!first.info().isRedisCluster()) {
      return List.of(first);
    }
    List<Shard> shards = new ArrayList<>();
    for (SlotOwner master : first.info().slotOwners()) {
      shards.add(add(Shard.open(master.url(), options)));
    }
    return shards;
  }

  @Override
  public void close() throws IOException {
    try (Closeable last = open.poll()) {
      if (last != null) {
        close();
      }
    }
  }
}
