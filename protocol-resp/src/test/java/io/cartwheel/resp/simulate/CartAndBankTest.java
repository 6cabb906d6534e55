package io.cartwheel.resp.simulate;

import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both faces of five members with the default settings, which are split into three and two. */
@Tag("long")
@Tag("simulation")
@Tag("safety")
class CartAndBankTest {
  private static final int CARTS = 20;
  private static final long SPLIT_MILLIS = 15_000;

  @Test
  void carts_stayWritableOnBothSides_whileTheBankStaysExact(@TempDir Path directory) {
    Simulation simulation =
        Simulation.prepare(new Setup(Tier.firstSeed(1), 5, 1, Set.of(Fault.CUT), true), directory);
    try {
      simulation.startFallible(Consistency.TRANSACTIONAL);
      simulation.setFsyncAlways();
      List<Workload> workloads =
          List.of(TransferWorkload.withAllAudits(simulation), new CartWorkload(simulation));
      simulation.expectLastingFault();
      simulation.clients.thinning = 10;
      simulation.clients.setLoad(true);
      simulation.time.advanceMillis(2_000);

      List<SimulatedNode> two = simulation.nodes.subList(0, 2);
      for (SimulatedNode other : simulation.nodes.subList(2, 5)) {
        two.forEach(one -> simulation.network.cut(one.address, other.address));
      }
      simulation.time.advanceMillis(SPLIT_MILLIS);
      for (int cart = 0; cart < CARTS; cart++) {
        for (SimulatedNode node : simulation.nodes) {
          add(simulation, node, "cart:" + cart);
        }
      }
      simulation.network.heal();
      simulation.time.advanceMillis(SPLIT_MILLIS);
      simulation.clients.setLoad(false);
      simulation.awaitConvergence();

      workloads.forEach(Workload::check);
      Set<String> all = simulation.nodes.stream().map(node -> node.name).collect(toSet());
      for (int cart = 0; cart < CARTS; cart++) {
        assertEquals(all, itemsOf(simulation.query("GET", "cart:" + cart, "CONTEXT")));
      }
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
  }

  /** Puts the node's name into the cart. */
  private static void add(Simulation simulation, SimulatedNode node, String cart) {
    Call read = new Call("GET", cart, "CONTEXT");
    simulation.query(new Connection(simulation, node), List.of(read));
    assertTrue(read.isAcknowledged(), read.toString());
    Set<String> items = itemsOf(read);
    items.add(node.name);
    Call write = new Call("SET", cart, String.join(",", items), "CONTEXT", read.texts().get(0));
    simulation.query(new Connection(simulation, node), List.of(write));
    assertTrue(write.isAcknowledged(), write.toString());
  }

  private static Set<String> itemsOf(Call read) {
    return read.texts().stream()
        .skip(1)
        .flatMap(value -> Stream.of(value.split(",", -1)))
        .collect(toCollection(TreeSet::new));
  }
}
