package io.cartwheel.server.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.cluster.ring.MachineIdentity;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class LocalMachineTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void onLinux_theMachineHasALastingId_andLoopbackIsNotAmongItsAddresses() {
    MachineIdentity machine = LocalMachine.identity(Path.of("."));

    assertEquals(
        UUID.fromString(machine.id()).toString(), LocalMachine.identity(Path.of(".")).id());
    assertFalse(machine.addresses().contains("127.0.0.1"));
  }
}
