package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.ring.Consistency;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A power loss can still undo a record that its witnesses have yet to sync. */
@Tag("slow")
class UnsyncedRecordTest extends GatewayFixture {
  private static final long SYNC_MILLIS = 200;
  private static final String SET_ALL =
      "EVAL \"for _, key in ipairs(KEYS) do redis.call('SET', key, 1) end return 1\" 6 a b c d e f";

  private InlineClient sendRecord() {
    simulation.setKeyspace("default", "FSYNC", "always");
    SimulatedNode gateway = startGateway();
    pass(2_000);
    simulation.nodes.forEach(member -> member.slowDownDisk(SYNC_MILLIS));
    AtomicBoolean isSent = new AtomicBoolean();
    simulation.observe((from, to, message, arrives) -> {
      if (message instanceof StoreRecord) {
        isSent.set(true);
      }
    });
    InlineClient writer = at(gateway).send(SET_ALL);
    assertTrue(simulation.time.runUntil(isSent::get, 10 * SYNC_MILLIS));
    return writer;
  }

  @Test
  void itsRows_reachNoOtherSite() {
    prepare(3);
    Simulation second = linkSecondSite();

    InlineClient writer = sendRecord();
    pass(SYNC_MILLIS / 2);

    at(second.nodes.getFirst()).expect("EXISTS a b c d e f", ":0");
    assertEquals(":1", writer.reply());
  }

  @Test
  void itsRows_areNotCounted() {
    start(3, Consistency.TRANSACTIONAL);

    sendRecord();
    pass(SYNC_MILLIS / 4);
    InlineClient counter = at(member(0)).send("DBSIZE");
    pass(SYNC_MILLIS / 2);

    assertFalse(counter.hasReply());
    assertFalse(counter.reply().startsWith("-"));
  }
}
