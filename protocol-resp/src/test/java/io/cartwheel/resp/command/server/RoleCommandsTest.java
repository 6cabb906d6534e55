package io.cartwheel.resp.command.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.fake.Console;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleCommandsTest {
  @ParameterizedTest
  @CsvSource({"replicaof no one, REPLICAOF", "SLAVEOF host 6379, SLAVEOF", "FAILOVER, FAILOVER"})
  void anotherRole_isRefusedWithTheReason(String command, String name) {
    assertEquals(
        "-ERR " + name + " is not supported: every node is a peer, see RING NODES\r\n",
        new Console().line(command));
  }
}
