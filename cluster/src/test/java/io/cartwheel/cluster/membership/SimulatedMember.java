package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.MachineClock;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.membership.health.HeldForOthers;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.membership.stored.DirectoryOwner;
import io.cartwheel.cluster.membership.stored.Restore;
import io.cartwheel.cluster.membership.stored.VersionStore;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.MachineIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.SharedSettings;
import io.cartwheel.cluster.transport.Network;
import io.cartwheel.cluster.transport.Transport;
import io.cartwheel.cluster.version.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** One node reduced to its membership, in virtual time, with a memory that survives its process. */
public final class SimulatedMember {
  static final int PARTITIONS = 16;
  static final int COPIES = 3;
  public static final Keyspaces KEYSPACES =
      new Keyspaces(
          List.of(
              new Keyspace("", COPIES, 2, 2, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.NO)));
  static final long GRACE_MILLIS = 60_000;

  /** A disk. */
  static final class MapMemory implements Memory {
    final Map<String, byte[]> values = new TreeMap<>();
    long dataId;
    OptionalLong checkpointMillis = OptionalLong.empty();

    MapMemory(long dataId) {
      this.dataId = dataId;
    }

    /** The same files in another place. */
    MapMemory copy() {
      MapMemory copy = new MapMemory(dataId);
      copy.values.putAll(values);
      copy.checkpointMillis = checkpointMillis;
      return copy;
    }

    @Override
    public byte[] get(String name) {
      return values.get(name);
    }

    @Override
    public void put(String name, byte[] value) {
      values.put(name, value);
    }
  }

  private final SimulatedTime time;
  private final VirtualNetwork network;
  final MachineClock clock;
  final String name;
  String address;
  List<String> seeds;
  String clusterName = "test";
  boolean rejoin;

  MapMemory memory;
  Membership membership;
  final List<String> events = new ArrayList<>();
  private FakeEventLoop loop;

  SimulatedMember(
      SimulatedTime time, VirtualNetwork network, String name, String address, List<String> seeds) {
    this.time = time;
    this.clock = new MachineClock(time);
    this.network = network;
    this.name = name;
    this.address = address;
    this.seeds = seeds;
    loseDisk();
  }

  void start() {
    loop = time.newLoop();
    NodeName nodeName = new NodeName(name);
    VersionStore versions = new VersionStore(memory, Build.UNMARKED);
    HybridClock hybrid = HybridClock.unset(clock);
    Restore restore =
        new Restore(
            new Restore.Settings(memory.checkpointMillis, rejoin),
            GRACE_MILLIS,
            memory,
            hybrid.expiry());
    restore.claim(new DirectoryOwner(clusterName, nodeName), () -> time.newRandom().nextLong());
    versions.claim();
    memory.checkpointMillis = OptionalLong.empty();
    Member self =
        new Member(
            nodeName, restore.dataId(memory.dataId), address, address + "0", address + "1", "", 1);
    Membership started =
        new Membership(
            new MemberRole(),
            new MembershipSettings(
                seeds,
                false,
                PARTITIONS,
                FileKeyspaces.of(KEYSPACES),
                200,
                1_000,
                5_000,
                30_000,
                SharedSettings.UNSPECIFIED,
                MachineIdentity.UNKNOWN),
            self,
            memory,
            restore,
            loop,
            new MembershipPorts(
                clock,
                hybrid,
                () -> false,
                Runnable::run,
                versions,
                ahead -> {
                  throw ahead;
                }));
    membership = started;
    Network.Links links =
        network.forProcess(loop, List.of(loop)).open(self, hybrid, wiring(started), started.gate());
    loop.execute(() -> started.events().start(links, listener(), HeldForOthers.NOTHING));
  }

  void kill() {
    loop.stop();
    network.kill(address);
    membership = null;
  }

  void loseDisk() {
    memory = new MapMemory(time.newRandom().nextLong());
  }

  MapMemory checkpoint() {
    MapMemory copy = memory.copy();
    copy.checkpointMillis = OptionalLong.of(time.wallMillis());
    return copy;
  }

  long clusterId() {
    return membership.gate().identity().id();
  }

  boolean isRunning() {
    return membership != null;
  }

  PartitionTable table() {
    return membership.view().table();
  }

  String reason() {
    return membership.view().notReadyReason();
  }

  List<String> reachable() {
    return membership.view().reachable().inOrder().stream().map(NodeName::value).toList();
  }

  void onLoop(Runnable task) {
    loop.execute(task);
    time.settle();
  }

  private MembershipListener listener() {
    return new MembershipListener() {
      @Override
      public void onRing() {
        events.add("ring");
      }

      @Override
      public void onReachability(NodeName peer, boolean reachable) {
        events.add(peer + (reachable ? " up" : " down"));
      }

      @Override
      public void onHadUsDown(NodeName peer) {
        events.add(peer + " had us down");
      }

      @Override
      public void onForgotten(NodeName gateway) {}

      @Override
      public void onGateway(NodeName gateway, boolean reachable) {}

      @Override
      public void onTick() {}

      @Override
      public void onLeaveDue() {
        membership.events().completeLeave(_ -> {});
      }
    };
  }

  private static Transport.Listener wiring(Membership membership) {
    return new Transport.Listener() {
      @Override
      public void onMessage(int shard, NodeName from, Message message) {
        membership.liveness().onHeard(from);
        membership.events().onMessage(from, (Control) message);
      }

      @Override
      public void onResolved(String name, List<String> addresses) {
        membership.events().onResolved(name, addresses);
      }

      @Override
      public void onAnswered(String address, Member who) {
        membership.events().onAnswered(address, who);
      }

      @Override
      public void onConnected(Member peer) {
        membership.events().onConnected(peer);
      }

      @Override
      public void onDisconnected(NodeName peer) {
        membership.events().onDisconnected(peer);
      }
    };
  }
}
