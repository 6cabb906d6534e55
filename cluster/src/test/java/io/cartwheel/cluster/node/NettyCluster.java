package io.cartwheel.cluster.node;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.kit.PlainPeers;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.node.member.MemberParts;
import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.MachineIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.Table;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Whole nodes on real sockets, threads and RocksDB, in this process. Slow, and no seed repeats it:
 * for what a {@link SimulatedCluster} cannot show.
 */
final class NettyCluster implements AutoCloseable {
  static final int SIZE = 3;
  static final String SECRET = "open sesame";
  private static final long DEADLINE_SECONDS = 30;

  private final Path directory;
  private final List<Throwable> broken = new CopyOnWriteArrayList<>();
  final List<String> addresses;

  /** Null where none runs. */
  final NettyNode[] nodes = new NettyNode[SIZE];

  /** Of the nodes that were opened last. */
  final StorageEngine[] engines = new StorageEngine[SIZE];

  final MetricRegistry[] metrics = new MetricRegistry[SIZE];

  /** Those of all nodes that are opened from now on. */
  NodeSettings.Limits limits = TestSettings.LIMITS;

  NodeSettings.Timeouts timeouts = TestSettings.TIMEOUTS;
  Map<String, String> engineSettings = Map.of();
  List<String> seeds;

  /**
   * @param directory for the disks
   */
  NettyCluster(Path directory) throws IOException {
    this.directory = directory;
    this.addresses = freeAddresses();
    this.seeds = addresses;
  }

  private static List<String> freeAddresses() throws IOException {
    List<String> addresses = new ArrayList<>();
    List<ServerSocket> held = new ArrayList<>();
    for (int i = 0; i < SIZE; i++) {
      ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
      held.add(socket);
      addresses.add("127.0.0.1:" + socket.getLocalPort());
    }
    for (ServerSocket socket : held) {
      socket.close();
    }
    return addresses;
  }

  int port(int i) {
    String address = addresses.get(i);
    return Integer.parseInt(address.substring(address.indexOf(':') + 1));
  }

  /** Opens the disk of a node under this name; whoever has another secret is not let in. */
  void open(int i, String name, String secret) {
    String address = addresses.get(i);
    metrics[i] = new MetricRegistry();
    nodes[i] =
        NettyNode.open(
            MemberParts::new,
            new NodeSettings(
                "sockets",
                32,
                FileKeyspaces.of(
                    new Keyspaces(
                        List.of(
                            SimulatedCluster.keyspace("", 3, 2, 2),
                            SimulatedCluster.keyspace("one:", 3, 2, 1)))),
                new NodeSettings.Self(
                    new NodeName(name),
                    "",
                    1,
                    address,
                    address,
                    address,
                    Member.TlsAddresses.NONE,
                    MachineIdentity.UNKNOWN),
                new NodeSettings.Peering(
                    List.of("127.0.0.1"), port(i), seeds, false, PlainPeers.security(secret)),
                timeouts,
                limits,
                TestSettings.REPAIR),
            tables -> openEngine(i, tables),
            new TestUpdates(),
            new NettyNode.Host(
                2,
                Io.best(),
                DiskSpace.AMPLE,
                new SplittableRandom(System.nanoTime() + i),
                metrics[i],
                broken::add,
                Build.UNMARKED,
                Unbounded.memory(),
                null));
  }

  private StorageEngine openEngine(int i, List<Table> tables) {
    engines[i] = StorageEngines.open("rocksdb", directory.resolve("n" + i), tables, engineSettings);
    return engines[i];
  }

  void start(int i) {
    open(i, "n" + i, SECRET);
    nodes[i].start();
  }

  void stop(int i) {
    nodes[i].close();
    nodes[i] = null;
  }

  /** Returns once all see each other. */
  void startAll() {
    for (int i = 0; i < SIZE; i++) {
      start(i);
    }
    for (NettyNode node : nodes) {
      await(() -> node.ring().ownership() != null, "formation");
    }
    await(this::allSeeEachOther, "connections");
  }

  boolean allSeeEachOther() {
    for (int i = 0; i < SIZE; i++) {
      if (reachable(i) < SIZE) {
        return false;
      }
    }
    return true;
  }

  /** How many nodes this one sees, itself among them. */
  long reachable(int i) {
    return nodes[i].ring().members().stream().filter(RingView.Peer::reachable).count();
  }

  static void await(BooleanSupplier condition, String what) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError("no " + what);
      }
      LockSupport.parkNanos(1_000_000);
    }
  }

  private static <T> T call(Consumer<Consumer<T>> begin) {
    CompletableFuture<T> result = new CompletableFuture<>();
    begin.accept(result::complete);
    try {
      return result.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  Result<byte[]> set(int at, String key, String value) {
    return call(done -> write(at, key, Kind.PLAIN, value, done));
  }

  /** Sets a value of which the writer says that he has seen no other. */
  Result<byte[]> setBeside(int at, String key, String value) {
    return call(done -> write(at, key, Kind.CONTEXT, value, done));
  }

  /** Does not wait. */
  void write(int at, String key, Kind kind, String value, Consumer<Result<byte[]>> done) {
    WriteRequest<byte[]> request =
        new WriteRequest<>(
            List.of(TestUpdates.key(key)), kind, TestUpdates.set(value), VersionVector.EMPTY, 0);
    nodes[at].coordinator().write(request, done);
  }

  Result<Reading> get(int at, String key) {
    GetRequest request = new GetRequest(TestUpdates.key(key), 0);
    return call(done -> nodes[at].coordinator().get(request, done));
  }

  /** The values that a reader sees, in their order. */
  List<String> values(int at, String key) {
    Result<Reading> result = get(at, key);
    if (result.failure() != null) {
      throw new AssertionError("get " + key + " at " + at + ": " + result.failure());
    }
    return result.value().live().stream().map(s -> TestUpdates.text(s.value())).toList();
  }

  /** Fails if a node has broken. */
  @Override
  public void close() {
    for (NettyNode node : nodes) {
      if (node != null) {
        node.close();
      }
    }
    if (!broken.isEmpty()) {
      throw new AssertionError("nodes broke: " + broken, broken.get(0));
    }
  }
}
