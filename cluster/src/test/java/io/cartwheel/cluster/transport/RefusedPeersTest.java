package io.cartwheel.cluster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.MillisClock;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.RefusedPeer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RefusedPeersTest {
  private static final RefusedPeer GATEWAY = new RefusedPeer("10.0.0.1", new NodeName("g"), true);
  private static final RefusedPeer UNNAMED = new RefusedPeer("10.0.0.2", null, false);

  private long nanos;
  private final RefusedPeers peers =
      new RefusedPeers(
          new MillisClock() {
            @Override
            public long wallMillis() {
              return 0;
            }

            @Override
            public long monotonicNanos() {
              return nanos;
            }
          });

  @Test
  void peer_isListedOnlyWhileItKeepsCalling() {
    peers.onRefused(GATEWAY);
    peers.onRefused(UNNAMED);
    nanos += RefusedPeers.KEEP_NANOS;
    peers.onRefused(GATEWAY);
    nanos++;

    assertEquals(List.of(GATEWAY), peers.recent());
  }

  @Test
  void admission_clearsOnlyItsHost() {
    peers.onRefused(GATEWAY);
    peers.onRefused(UNNAMED);

    peers.onAdmitted(GATEWAY.host());

    assertEquals(List.of(UNNAMED), peers.recent());
  }

  @Test
  void beyondTheLimit_theOldestIsForgotten() {
    for (int i = 0; i <= RefusedPeers.MAX_PEERS; i++) {
      peers.onRefused(new RefusedPeer("10.0.1." + i, null, false));
    }

    assertEquals(RefusedPeers.MAX_PEERS, peers.recent().size());
    assertEquals("10.0.1.1", peers.recent().get(0).host());
  }
}
