package io.cartwheel.conformance.bench.failover;

import io.cartwheel.conformance.kit.RawClient;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client that finds the master as Sentinel's client specification says. It also asks for the
 * master four times a second, and so follows a failover about as soon as a subscriber would. No
 * library lets a client on one machine choose the source address of all its connections.
 */
final class SentinelClient implements AutoCloseable {
  private static final int DISCOVERY_TIMEOUT_MILLIS = 300;
  private static final int COMMAND_TIMEOUT_MILLIS = 1_000;
  private static final String WAIT_MILLIS = "500";
  private static final long ASK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final String VALUE = "x".repeat(100);

  private final Network network;
  private final int machine;
  private final boolean waitsForReplica;

  /** The machine whose Sentinel is asked; at first the client's own. */
  private int sentinelMachine;

  private @Nullable RawClient sentinel;
  private @Nullable RawClient master;
  private int masterPort;
  private long askedNanos;

  SentinelClient(ReplicaGroup group, int machine) {
    this.network = group.network;
    this.waitsForReplica = group.waitsForReplica();
    this.machine = machine;
    this.sentinelMachine = machine;
  }

  static int masterPort(RawClient sentinel) throws IOException {
    String reply = sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", ReplicaGroup.MASTER_NAME);
    if (!reply.startsWith("*2")) {
      throw new IOException("a Sentinel names no master: " + reply.strip());
    }
    return Integer.parseInt(RawClient.text(RawClient.elements(reply).get(1)));
  }

  /** Returns whether the write was acknowledged. */
  boolean trySet(String key) {
    try {
      RawClient server = followMaster();
      return server.ask("SET", key, VALUE).equals("+OK")
          && (!waitsForReplica || server.ask("WAIT", "1", WAIT_MILLIS).matches(":[1-9]"));
    } catch (IOException failed) {
      disconnectMaster();
      return false;
    }
  }

  private RawClient followMaster() throws IOException {
    if (master != null && System.nanoTime() - askedNanos < ASK_EVERY_NANOS) {
      return master;
    }
    int port = askSentinels();
    askedNanos = System.nanoTime();
    if (master == null || port != masterPort) {
      disconnectMaster();
      Socket socket = network.socket(machine, port, DISCOVERY_TIMEOUT_MILLIS);
      master = new RawClient(socket, port, DISCOVERY_TIMEOUT_MILLIS);
      masterPort = port;
      if (!master.ask("ROLE").contains(" master ")) {
        throw new IOException("the Sentinel's answer is out of date");
      }
      socket.setSoTimeout(COMMAND_TIMEOUT_MILLIS);
    }
    return master;
  }

  private int askSentinels() throws IOException {
    for (int asked = 0; asked < ReplicaGroup.MACHINES; asked++) {
      try {
        if (sentinel == null) {
          int port = network.publicSentinelPort(sentinelMachine);
          Socket socket = network.socket(machine, port, DISCOVERY_TIMEOUT_MILLIS);
          sentinel = new RawClient(socket, port, DISCOVERY_TIMEOUT_MILLIS);
        }
        return masterPort(sentinel);
      } catch (IOException failed) {
        closeQuietly(sentinel);
        sentinel = null;
        sentinelMachine = (sentinelMachine + 1) % ReplicaGroup.MACHINES;
      }
    }
    throw new IOException("no Sentinel names a master");
  }

  private void disconnectMaster() {
    closeQuietly(master);
    master = null;
  }

  @Override
  public void close() {
    disconnectMaster();
    closeQuietly(sentinel);
  }

  private static void closeQuietly(@Nullable RawClient connection) {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (IOException e) {
      // The connection is not used again.
    }
  }
}
