package io.cartwheel.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Control.TellMachine;
import io.cartwheel.cluster.ring.MachineIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MachinesTest {
  private static final NodeName SELF = new NodeName("self");
  private static final NodeName A = new NodeName("a");
  private static final NodeName B = new NodeName("b");

  private final List<Control> sent = new ArrayList<>();
  private boolean isFinalized = true;
  private Machines machines;

  @Test
  void announcedHost_tellsBeforeTheFinalization() {
    isFinalized = false;
    start("db1.example:0", MachineIdentity.of("boot-1"), "DB1.example:16380", "db2.example:16380");

    assertEquals(List.of(1, 0), proximities());
    assertEquals(List.of(), sent);

    isFinalized = true;
    machines.onTick();
    assertEquals(2, sent.size());
  }

  @Test
  void gatewayThatAnnouncesNoRealHost_recognizesTheAddressesOfItsMachine() {
    start(
        "localhost:0",
        new MachineIdentity("", Set.of("[fd00::2]"), ""),
        "[fd00::1]:16380",
        "[fd00::2]:16380");

    assertEquals(List.of(0, 1), proximities());
  }

  @Test
  void pods_areToldApartByTheirMachineIds_alsoAfterAMove() {
    start("10.1.0.9:0", MachineIdentity.of("boot-1"), "pod-a:16379", "pod-b:16379");
    machines.onTold(A, new TellMachine("boot-1", false));
    machines.onTold(B, new TellMachine("boot-2", false));
    assertEquals(List.of(1, 0), proximities());

    machines.onDisconnected(A);
    machines.onConnected(node(A, "pod-a:16379"));
    assertEquals(List.of(1, 0), proximities());
    machines.onTold(A, new TellMachine("boot-2", false));

    assertEquals(List.of(0, 0), proximities());
    assertEquals(1, machines.proximity(A, B));
  }

  @Test
  void onOneKernel_theAddressStillTellsNodesApart() {
    start("127.0.0.2:0", MachineIdentity.of("boot-1"), "127.0.0.1:16380", "127.0.0.2:16380");
    machines.onTold(A, new TellMachine("boot-1", false));
    machines.onTold(B, new TellMachine("boot-1", false));

    assertEquals(List.of(1, 2), proximities());
  }

  @Test
  void unknownMachineIds_areNotTheSame() {
    start("c:0", MachineIdentity.UNKNOWN, "a:1", "b:1");
    machines.onTold(A, new TellMachine("", false));

    assertEquals(List.of(0, 0), proximities());
  }

  @Test
  void question_isRepeatedUntilItIsAnswered() {
    start("c:0", MachineIdentity.of("boot-1"), "a:1", "b:1");
    machines.onTold(A, new TellMachine("boot-2", false));
    sent.clear();

    machines.onTick();
    machines.onTold(B, new TellMachine("boot-3", true));
    machines.onTick();

    assertEquals(List.of(new TellMachine("boot-1", true), new TellMachine("boot-1", false)), sent);
  }

  private void start(String address, MachineIdentity machine, String ofA, String ofB) {
    machines =
        new Machines(
            node(SELF, address),
            machine,
            member -> isFinalized,
            (to, message) -> sent.add(message));
    machines.onConnected(node(A, ofA));
    machines.onConnected(node(B, ofB));
  }

  private List<Integer> proximities() {
    return List.of(machines.proximity(A, SELF), machines.proximity(B, SELF));
  }

  private static Member node(NodeName name, String address) {
    return new Member(name, 1, address, address, address, "", 1);
  }
}
