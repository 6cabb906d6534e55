package io.cartwheel.server.client;

import io.cartwheel.cluster.ring.Position;
import java.io.IOException;

/** Some slots of a Redis Cluster have no master. */
public final class SlotsUncoveredException extends IOException {
  private static final long serialVersionUID = 1;

  SlotsUncoveredException(ServerUrl cluster, int covered) {
    super(
        "the Redis Cluster at %s has masters for only %d of %d slots"
            .formatted(cluster, covered, Position.SLOTS));
  }
}
