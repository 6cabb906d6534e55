package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How often a command waits for the disks, one after the other, with {@code fsync = always}. */
@Tag("slow")
class SyncWaitsTest extends GatewayFixture {
  private static final long SYNC_MILLIS = 40;

  private SimulatedNode gateway;

  @BeforeEach
  void startWithSlowDisks() {
    gateway = startSteadyWithGateway(3);
    simulation.setKeyspace("default", "FSYNC", "always");
    at(gateway)
        .expect("SET string 1", "+OK")
        .expect("HSET hash f 1", ":1")
        .expect("RPUSH list 1", ":1");
    pass(2_000);
    simulation.nodes.forEach(member -> member.slowDownDisk(SYNC_MILLIS));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void loneWrite_waitsForItsLocksAndForItsRecord(boolean isAtGateway) {
    InlineClient client = at(isAtGateway ? gateway : member(0));

    // Enough keys to be on both shards.
    for (int i = 0; i < 8; i++) {
      String set = "SET key" + i + " 1";
      assertEquals(2, millisOf(() -> client.expect(set, "+OK")) / SYNC_MILLIS, set);
      pass(5 * SYNC_MILLIS);
    }
  }

  @Test
  void member_sendsNoRecordBeforeItsOwnLockIsSynced() {
    member(0).slowDownDisk(3 * SYNC_MILLIS);

    assertEquals(3 + 1, millisOf(() -> at(member(0)).expect("SET key 1", "+OK")) / SYNC_MILLIS);
  }

  @Test
  void thirdOwner_syncsOneWritesRowsWithTheNextOnesLock() {
    InlineClient client = at(gateway);

    for (int i = 0; i < 8; i++) {
      String set = "SET {one}" + i + " 1";
      assertEquals(2, millisOf(() -> client.expect(set, "+OK")) / SYNC_MILLIS, set);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET string",
        "HGET hash f",
        "HGETALL hash",
        "LRANGE list 0 -1",
        "EXISTS string hash",
        "MGET string none"
      })
  void read_waitsForNoSyncOfOtherKeys(String read) {
    for (int i = 0; i < 8; i++) {
      at(gateway).send("SET key" + i + " 1");
    }

    // During the sync of their locks, and of their rows.
    for (SimulatedNode node : List.of(gateway, member(0), gateway, member(1))) {
      pass(SYNC_MILLIS / 4);
      InlineClient reader = at(node);
      long millis = millisOf(() -> assertFalse(reader.send(read).reply().startsWith("-")));
      assertTrue(millis < SYNC_MILLIS / 4, millis + " ms at " + node.name);
    }
  }

  /** Its own reads of the disk take as long as a sync here. */
  @Test
  void scan_waitsForNoSyncOfKeysWithoutItsPrefix() {
    InlineClient reader = at(gateway).expect("KEYS str*", "*1");
    long idleMillis = millisOf(() -> reader.expect("KEYS str*", "*1"));

    for (int startMillis = 0; startMillis < 2 * SYNC_MILLIS; startMillis += 10) {
      for (int i = 0; i < 8; i++) {
        at(gateway).send("SET key" + i + " " + startMillis);
      }
      pass(startMillis);
      long millis = millisOf(() -> reader.expect("KEYS str*", "*1"));
      assertTrue(millis < idleMillis + SYNC_MILLIS / 8, millis + " ms after " + startMillis);
      pass(5 * SYNC_MILLIS);
    }
  }
}
