package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Update.Event;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.site.Site;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Several simulated clusters with a slow network between them. */
final class SimulatedSites implements AutoCloseable {
  static final long FLOOR_MILLIS = 2_000;

  final List<SimulatedCluster> all = new ArrayList<>();
  int partitions = 4;
  long waitingBytes = 64 << 20;
  Pack.Limits packing = Pack.Limits.DEFAULTS;
  long graceMillis = 1_000;
  int antiEntropyMillis = 60_000;
  long oneWayMillis = 40;

  /** 0 for the default. */
  int pageBytes;

  /** Sees each machine before its first start. */
  Consumer<Machine> onNew = machine -> {};

  VersionRange build = DataFormat.SUPPORTED;

  /** Which messages between sites are lost, and which arrive again much later. */
  Predicate<Message> isLost = message -> false;

  Predicate<Message> isDoubled = message -> false;

  /** Which messages within a site are lost, with the rest of their batch. */
  Predicate<Message> isLostLocally = message -> false;

  /** The same by the receiver's address. */
  BiPredicate<String, Message> isLostAt = (to, message) -> false;

  /** Sees what is sent between sites. */
  Consumer<Message> onCrossing = message -> {};

  private final Path directory;
  private final long seed;
  private final List<TestUpdate> updates = new ArrayList<>();

  SimulatedSites(Path directory, long seed) {
    this.directory = directory;
    this.seed = seed;
  }

  /** Starts a cluster with a site port, and the keyspace {@code queue:} beside the default one. */
  SimulatedCluster start(int size, int shards) {
    Keyspaces keyspaces =
        new Keyspaces(
            Stream.of("", "queue:")
                .map(prefix ->
                    new Keyspace(
                        prefix, 3, 2, 2, Keyspace.Conflicts.NEWEST, 0, Keyspace.Fsync.EVERYSEC))
                .toList());
    SimulatedCluster site =
        new SimulatedCluster(
            directory,
            seed,
            size,
            shards,
            keyspaces,
            all.isEmpty() ? null : all.get(all.size() - 1));
    site.siteName = "s" + all.size();
    site.partitions = partitions;
    site.limits =
        TestSettings.limits(1 << 20, 10, 100, graceMillis, 1_000, 1 << 20, 0, waitingBytes)
            .withPacking(packing);
    site.repair = TestSettings.repair(1 << 20, 3_600_000, antiEntropyMillis, FLOOR_MILLIS);
    site.repair = pageBytes == 0 ? site.repair : site.repair.withPageBytes(pageBytes);
    site.decoder =
        bytes ->
            bytes[0] == 0
                ? updates.get(ByteBuffer.wrap(bytes).getInt())
                : new TestUpdates().decode(bytes);
    all.add(site);
    site.network.setWeather(this::passage);
    machines(site).forEach(node -> node.build = build);
    machines(site).forEach(Machine::watchDiskSpace);
    machines(site).forEach(onNew);
    site.startAll();
    site.awaitLasting(
        () ->
            running(site)
                .allMatch(node -> node.node.ring().admin().upgrade().active() == build.newest()),
        "cluster version");
    return site;
  }

  private VirtualNetwork.Passage passage(String from, String to, Message message, long fairNanos) {
    if (from.endsWith(":16379")) {
      List<Message> parts =
          message instanceof Message.Batch batch ? batch.messages() : List.of(message);
      return new VirtualNetwork.Passage(
          parts.stream().anyMatch(isLostLocally.or(part -> isLostAt.test(to, part)))
              ? List.of()
              : List.of(fairNanos),
          false);
    }
    onCrossing.accept(message);
    long nanos = fairNanos + oneWayMillis * 1_000_000;
    return isDoubled.test(message)
        ? new VirtualNetwork.Passage(List.of(nanos, nanos + 5 * FLOOR_MILLIS * 1_000_000), true)
        : new VirtualNetwork.Passage(isLost.test(message) ? List.of() : List.of(nanos), false);
  }

  /** Starts a cluster, and unless it is the first, links it and waits until it is filled. */
  SimulatedCluster add(int size, int shards) {
    SimulatedCluster site = start(size, shards);
    if (all.size() > 1) {
      assertNull(invite(site));
      assertNull(join(site));
      awaitState(site, Site.State.ACTIVE);
    }
    return site;
  }

  String invite(SimulatedCluster site) {
    return site.call(
        done ->
            admin(all.get(0))
                .add(
                    site.siteName,
                    admin(site).status().id(),
                    List.of(site.machine(0).siteAddress()),
                    false,
                    done),
        "ADD");
  }

  String join(SimulatedCluster site) {
    return site.call(
        done -> admin(site).join(List.of(all.get(0).machine(0).siteAddress()), false, done),
        "JOIN");
  }

  static void awaitState(SimulatedCluster site, Site.State state) {
    site.awaitLasting(
        () ->
            running(site)
                .allMatch(node -> node.node.ring().admin().sites().status().state() == state),
        "state " + state);
  }

  static Stream<Machine> machines(SimulatedCluster site) {
    return IntStream.range(0, site.size()).mapToObj(site::machine);
  }

  static Stream<Machine> running(SimulatedCluster site) {
    return machines(site).filter(Machine::isRunning);
  }

  static SiteAdmin admin(SimulatedCluster site) {
    return running(site).findFirst().orElseThrow().node.ring().admin().sites();
  }

  static void setOption(
      SimulatedCluster site, String prefix, String name, String value, Consumer<String> done) {
    KeyspaceOptions options = KeyspaceOptions.DEFAULTS.with(Map.of(name, value));
    running(site)
        .findFirst()
        .orElseThrow()
        .node
        .ring()
        .admin()
        .keyspaces()
        .change(
            all ->
                all.with(all.at(Database.ALL, prefix).atLevel(options.consistency()).with(options)),
            false,
            done);
  }

  static void cut(SimulatedCluster one, SimulatedCluster other) {
    machines(one)
        .forEach(
            a -> machines(other).forEach(b -> one.network.cut(a.siteAddress(), b.siteAddress())));
  }

  /** Returns what ends the fault. */
  Runnable impair(
      SimulatedCluster site, Machine victim, LastingFault fault, SplittableRandom random) {
    List<Machine> peers = machines(site).filter(node -> node != victim).toList();
    List<Machine> remote =
        all.stream().filter(other -> other != site).flatMap(SimulatedSites::machines).toList();
    return fault.begin(new LastingFault.Target(victim, peers, remote), site.network, random);
  }

  void heal() {
    all.get(0).network.heal();
    all.get(0).network.setWeather(this::passage);
    isLostLocally = message -> false;
    isLostAt = (to, message) -> false;
    isLost = message -> false;
    isDoubled = message -> false;
  }

  static int await(SimulatedCluster site, int count, long millis) {
    return site.<Integer>call(done -> admin(site).await(count, millis, done::accept), "WAIT");
  }

  /** Waits until every site has the writes of every other. */
  void sync() {
    for (SimulatedCluster site : all) {
      assertEquals(
          all.size() - 1,
          await(site, all.size() - 1, 50_000),
          () -> admin(site).status().toString());
    }
  }

  long count(String metric) {
    return all.stream()
        .flatMap(SimulatedSites::running)
        .mapToLong(node -> node.count(metric))
        .sum();
  }

  /** An update that runs on the drafts of its keys. */
  TestUpdate update(Consumer<Draft> command) {
    byte[] number = OneCollection.name(updates.size());
    TestUpdate update =
        new TestUpdate.OfElements() {
          @Override
          public byte[] run(List<Draft> keys, List<Event> events) {
            keys.forEach(command);
            return number;
          }

          @Override
          public byte[] encode() {
            return number;
          }
        };
    updates.add(update);
    return update;
  }

  /** Keys of different slots make it a transaction. */
  void begin(
      Machine at, List<String> keys, Consumer<Draft> command, Consumer<Result<byte[]>> done) {
    at.node
        .coordinator()
        .write(
            new WriteRequest<>(
                keys.stream().map(TestUpdates::key).toList(),
                ForwardMessages.Write.Kind.READ_MODIFY_WRITE,
                update(command),
                VersionVector.EMPTY,
                0),
            done);
  }

  /** Runs as EXPIRE of a string does; nobody hears of its end. */
  void beginExpire(Machine at, String key, long inMillis) {
    byte[] number = OneCollection.name(updates.size());
    TestUpdate expire =
        new TestUpdate() {
          @Override
          public Decision decide(List<Reading> current, long nowMillis) {
            Reading read = current.get(0);
            return new Decision(
                List.of(
                    read.exists()
                        ? Change.expiring(read.single(), nowMillis + inMillis)
                        : Change.NONE),
                number);
          }

          @Override
          public byte[] encode() {
            return number;
          }
        };
    updates.add(expire);
    at.node
        .coordinator()
        .write(
            new WriteRequest<>(
                List.of(TestUpdates.key(key)),
                ForwardMessages.Write.Kind.READ_MODIFY_WRITE,
                expire,
                VersionVector.EMPTY,
                0),
            result -> {});
  }

  void write(SimulatedCluster site, String key, Consumer<Draft> command) {
    assertNull(
        site.<Result<byte[]>>call(
                done -> begin(site.machine(0), List.of(key), command, done), "write")
            .failure());
  }

  <T> T show(SimulatedCluster site, String key, Function<Draft, T> query) {
    AtomicReference<T> found = new AtomicReference<>();
    QueryRequest<byte[]> request =
        new QueryRequest<>(
            List.of(TestUpdates.key(key)),
            update(draft -> found.set(query.apply(draft))),
            QueryRequest.COORDINATOR);
    assertNull(
        site.<Result<byte[]>>call(
                done -> site.machine(0).node.coordinator().query(request, done), "query")
            .failure());
    return found.get();
  }

  static Consumer<Draft> put(int field) {
    return key ->
        OneCollection.fields(key).put(new Element(OneCollection.name(field), new byte[1]));
  }

  static Consumer<Draft> remove(int field) {
    return key -> OneCollection.fields(key).remove(OneCollection.name(field));
  }

  static Consumer<Draft> increment(long amount) {
    return key ->
        key.increment(
            TestUpdates.bytes(Long.toString(number(key) + amount)),
            key.reading().exists() ? key.reading().single().expiryMillis() : Sibling.NO_EXPIRY);
  }

  static long number(Draft key) {
    return key.reading().exists()
        ? Long.parseLong(TestUpdates.text(key.reading().single().value()))
        : 0;
  }

  @Override
  public void close() {
    all.forEach(SimulatedCluster::close);
  }
}
