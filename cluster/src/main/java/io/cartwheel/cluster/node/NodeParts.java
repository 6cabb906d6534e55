package io.cartwheel.cluster.node;

import io.cartwheel.cluster.coordinate.ServingCoordinator;
import io.cartwheel.cluster.membership.health.HeldForOthers;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shards;
import java.util.function.LongSupplier;

/**
 * A node's parts as its role has assembled them. The events are for the parts that only a member
 * has, so they do nothing by default. They come on the control loop, unless a method says
 * otherwise.
 */
public interface NodeParts {
  /** Assembles the parts of one role. */
  @FunctionalInterface
  interface Wiring {
    NodeParts assemble(NodeContext context);
  }

  /**
   * What both roles have.
   *
   * @param gate before the coordinators
   * @param forClients leads to the gate
   * @param shards with all services, and so with the table of the messages that the role answers
   */
  record Common(
      RequestServices requests,
      AdminServices admin,
      ServingCoordinator gate,
      Coordinator forClients,
      Shards shards,
      HeldForOthers held) {}

  Common common();

  void onDiskMessage(NodeName from, Control.OfDisk message);

  void onBackupMessage(NodeName from, Control.OfBackup message);

  default void onConnected(NodeName peer) {}

  default void onDisconnected(NodeName peer) {}

  default void onUnreachable(NodeName peer) {}

  default void onRing() {}

  /**
   * Takes over what the last process has left, before any peer is let in; on the starting thread.
   */
  default void recover() {}

  /**
   * Starts the role's own parts; on the starting thread.
   *
   * @param startMembership to be run on the control loop
   */
  void start(Runnable startMembership);

  /** The node takes no more requests of clients; from any thread. */
  default void onStopping() {}

  /** Runs the task once the peers' requests are answered; from any thread. */
  default void whenAnswered(Runnable task) {
    task.run();
  }

  /** Drops the links to other sites; from any thread but a loop's. */
  default void disconnect() {}

  /**
   * Stores what spares the next start a scan; the task runs on an I/O thread, as this call does.
   */
  default void save(Runnable saved) {
    saved.run();
  }

  /** A number that changes while {@link #save} advances; from any thread. */
  default long saveProgress() {
    return 0;
  }

  /** Stops all further commits. Any thread may call it. */
  default void halt() {}

  /** Runs the action on an I/O thread once no salvaged rows are missing. */
  default void whenRefilled(Runnable action) {}

  /** Sets who knows how many bytes per second the node may fetch; from any thread. */
  default void limitTransfers(LongSupplier bytesPerSecond) {}

  /** Turns recovery points on; at most once, from any thread. */
  default void keepRecoveryPoints(int maxPauseMillis) {}
}
