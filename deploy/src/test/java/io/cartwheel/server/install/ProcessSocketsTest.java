package io.cartwheel.server.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProcessSocketsTest {
  @Test
  void onlyTheOwnerOfAPort_listens() throws Exception {
    Process other = new ProcessBuilder("cat").start();
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertTrue(ProcessSockets.listens(ProcessHandle.current().pid()), port::toString);
      assertFalse(ProcessSockets.listens(other.pid()));
    } finally {
      other.destroyForcibly().waitFor();
    }
    assertThrows(IOException.class, () -> ProcessSockets.listens(other.pid()));
  }

  @Test
  void listener_isFoundByItsAddress_withItsUser() throws Exception {
    long self = ProcessHandle.current().pid();
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2"))) {
      assertEquals(
          Set.of(ProcessSockets.userOf(self)),
          ProcessSockets.ownersOfListeners(
              self, new InetSocketAddress("127.0.0.2", port.getLocalPort())));
      assertEquals(
          Set.of(),
          ProcessSockets.ownersOfListeners(
              self, new InetSocketAddress("127.0.0.3", port.getLocalPort())));
    }
  }
}
