package io.cartwheel.cluster.membership.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.cluster.message.Control.ClockReading;
import io.cartwheel.cluster.ring.NodeName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** This node sends heartbeats at multiples of 200, and the peer's arrive 150 later. */
class DeafPeersTest {
  private static final NodeName PEER = new NodeName("b");

  private final DeafPeers peers = new DeafPeers(200, 1_000);

  @BeforeEach
  void exchangeHeartbeats() {
    peers.onConnected(PEER, 100);
    peers.onRound(200);
    heartbeat(350, 200);
  }

  @Test
  void peerThatMissesThreeHeartbeats_isDeafUntilItsEchoAdvances() {
    for (long round = 400; round <= 800; round += 200) {
      assertFalse(peers.isDeaf(PEER));
      peers.onRound(round);
      heartbeat(round + 150, 200);
    }
    assertEquals(200, peers.deafSinceNanos(PEER));
    peers.onRound(1_000);
    heartbeat(1_150, 1_000);
    assertFalse(peers.isDeaf(PEER));
  }

  @Test
  void peerThatReplies_isNotDeaf() {
    for (long round = 400; round <= 2_000; round += 200) {
      peers.onRound(round);
      peers.onReply(PEER);
      heartbeat(round + 150, 200);
      assertFalse(peers.isDeaf(PEER));
    }
  }

  @Test
  void roundsThatWereNotSent_doNotCount() {
    for (long now = 550; now <= 2_000; now += 200) {
      heartbeat(now, 200);
      assertFalse(peers.isDeaf(PEER));
    }
  }

  @Test
  void firstHeartbeatAfterAPause_doesNotCount() {
    peers.onRound(400);
    heartbeat(2_000, 200);
    assertFalse(peers.isDeaf(PEER));
  }

  @Test
  void slowLink_isNotDeafness() {
    peers.onRound(400);
    for (long round = 600; round <= 2_000; round += 200) {
      peers.onRound(round);
      peers.onHeartbeat(PEER, new ClockReading(0, round, round - 200, 10, null), round + 150);
      assertFalse(peers.isDeaf(PEER));
    }
  }

  private void heartbeat(long now, long echo) {
    peers.onHeartbeat(PEER, new ClockReading(0, now, echo, now - echo, null), now);
  }
}
