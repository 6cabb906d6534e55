package io.cartwheel.resp.command.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.fake.Console;
import org.junit.jupiter.api.Test;

class RoleCommandsTest {
  @Test
  void failover_isRefusedWithTheReason() {
    assertEquals(
        "-ERR FAILOVER is not supported: every node is a peer, see RING NODES\r\n",
        new Console().line("FAILOVER"));
  }
}
