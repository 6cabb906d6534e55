package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.SimulatedDisk;
import io.cartwheel.cluster.kit.SimulatedMachine;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.storage.memory.MemoryProvider;
import java.util.stream.Stream;

/**
 * The gateway on a member's machine. It has that member's index, so the oracles count a fault of
 * either or both as a fault of one machine.
 */
final class Gateway extends SimulatedMachine<SimulatedDisk> {
  private static final String PREFIX = "g";

  private final Machine member;
  private final Plan plan;
  private final Update.Decoder decoder;

  Gateway(Machine member, Machine.Surroundings around, Update.Decoder decoder) {
    super(
        member.index,
        PREFIX + member.index,
        gatewayAddress(0, member.index),
        around.network(),
        emptyDisk());
    this.member = member;
    this.plan = around.plan();
    this.decoder = decoder;
    member.machine = member.name;
    placeBeside(member);
  }

  static boolean isOne(NodeName name) {
    return name.value().startsWith(PREFIX);
  }

  private static SimulatedDisk emptyDisk() {
    return new SimulatedDisk(MemoryProvider.withoutDirectory(Node.TABLES));
  }

  @Override
  public void start() {
    disk = emptyDisk();
    beginProcess(plan.shards());
    createNode(
        new Program(
            member.settings(self(), (int) starts()),
            Build.GATEWAY,
            ClusterThreshold.STANDARD,
            null,
            decoder,
            cause -> {
              throw new AssertionError(this + " has stopped itself", cause);
            }),
        disk,
        newIoThreads());
    node.start();
  }

  /** Without a lease, a real gateway leaves its clients' commands in their sockets. */
  @Override
  public boolean takesRequests() {
    return isRunning() && node.ring().ownership() != null && !node.ring().lacksLease();
  }

  /** What it must not have once all is quiet, in words; null for nothing. */
  String leftovers() {
    return Stream.of(NodeStore.ROWS, NodeStore.HINTS, NodeStore.RECORDS)
        .filter(table -> disk.count(table) > 0)
        .map(table -> "entries in " + table)
        .findFirst()
        .orElseGet(() -> NodeProbe.leftovers(node));
  }
}
