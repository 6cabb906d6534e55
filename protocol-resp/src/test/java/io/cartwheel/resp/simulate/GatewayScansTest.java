package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.ring.Consistency;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** KEYS and SCAN at a node without rows or counts of its own. */
@NullMarked
@Tag("slow")
class GatewayScansTest extends GatewayFixture {
  @Test
  void patterns_findTheKeysOfTheirDatabase() {
    start(3, Consistency.EVENTUAL);
    InlineClient client = at(startGateway());
    for (int i = 0; i < 400; i++) {
      client.expect("SELECT " + (i % 10 == 0 ? 8 : 9), "+OK").expect("SET user/" + i + " v", "+OK");
    }
    client
        .expect("KEYS user/1*", "*100 ")
        .expect("SELECT 8", "+OK")
        .expect("KEYS user/1*", "*11 ")
        .expect("SET user/1x v", "+OK")
        .expect("KEYS user/1*", "*12 ")
        .expect("KEYS origin/*", "*0")
        .expect("SCAN 0 MATCH user/?x COUNT 42", "*2 $1 0 *1 $7 user/1x");
  }
}
