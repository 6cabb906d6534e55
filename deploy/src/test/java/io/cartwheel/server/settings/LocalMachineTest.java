package io.cartwheel.server.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.cluster.ring.MachineIdentity;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class LocalMachineTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void onLinux_theMachineHasALastingId_andLoopbackIsNotAmongItsAddresses() {
    MachineIdentity machine = LocalMachine.identity();

    assertEquals(UUID.fromString(machine.id()).toString(), LocalMachine.identity().id());
    assertFalse(machine.addresses().contains("127.0.0.1"));
  }
}
