package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.OneCollection.fields;
import static io.cartwheel.cluster.node.OneCollection.name;
import static io.cartwheel.cluster.node.SimulatedSites.cut;
import static io.cartwheel.cluster.node.SimulatedSites.increment;
import static io.cartwheel.cluster.node.SimulatedSites.put;
import static io.cartwheel.cluster.node.SimulatedSites.remove;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Resets of counters, logouts, hidden values and caches, at sites of one and of three nodes. */
@Tag("slow")
class SiteMergesTest extends TwoSites {
  private static Consumer<Draft> renewField(long millis) {
    return key ->
        fields(key).expireAt(fields(key).get(name(1)), key.execution().nowMillis() + millis);
  }

  private void assertFields(String key, long count) {
    sites.all.forEach(site ->
        assertEquals(count, (long) sites.show(site, key, hash -> fields(hash).size()), key));
  }

  private void change(SimulatedCluster site, UnaryOperator<Keyspace> edit) {
    KeyspaceAdmin admin = site.machine(0).node.ring().admin().keyspaces();
    assertNull(
        site.<String>call(
            done ->
                admin.change(
                    all -> all.with(edit.apply(all.at(Database.ALL, "queue:"))), false, done),
            "KEYSPACE"));
    pass(5_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void laterSet_stands_andBusySitesCountOnIt(int nodes) {
    link(nodes);
    west.set(0, "k", "0");
    pass(2);
    east.set(0, "k", "1000");
    long onTop = 0;
    for (int i = 0; i < 30; i++) {
      for (SimulatedCluster site : sites.all) {
        long[] read = new long[1];
        sites.write(site, "k", increment(1).andThen(key -> read[0] = SimulatedSites.number(key)));
        onTop += read[0] > 1000 ? 1 : 0;
      }
      pass(10);
    }
    sites.sync();
    assertTrue(onTop > 50, onTop + " increments saw the SET");
    assertEverywhere("k", Long.toString(1000 + onTop));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void logout_standsWhereTheCopyHadExpired(int nodes) {
    link(nodes);
    long deadline = east.time.wallMillis() + 3_000;
    byte[] user = TestUpdates.bytes("ada");
    sites.write(east, "text", key -> key.set(user, Sibling.STRING, deadline));
    sites.write(east, "hash", put(1).andThen(key -> key.expireAt(deadline)));
    sites.sync();
    cut(east, west);
    sites.write(west, "text", key -> key.increment(user, deadline + 600_000));
    sites.write(west, "hash", key -> key.expireAt(deadline + 600_000));
    pass(10_000);
    sites.write(east, "text", Draft::deleteHidden);
    sites.write(east, "hash", Draft::deleteHidden);
    reunite();
    assertEverywhere("text");
    assertFields("hash", 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void renewalOfAField_yieldsOnlyToARemovalThatSawItsValue(int nodes) {
    link(nodes);
    List<String> gone = List.of("removed", "deleted", "expired, removed", "expired, deleted");
    List<String> kept = List.of("expired", "set again");
    List<String> all = Stream.concat(gone.stream(), kept.stream()).toList();
    all.forEach(key -> sites.write(east, key, put(1).andThen(renewField(3_000))));
    sites.sync();
    cut(east, west);
    sites.write(west, "set again", put(1));
    all.forEach(key -> sites.write(west, key, renewField(600_000)));
    sites.write(east, "removed", remove(1));
    sites.write(east, "set again", remove(1));
    sites.write(east, "deleted", Draft::delete);
    pass(6_000);
    sites.write(east, "expired, removed", remove(1));
    sites.write(east, "expired, deleted", Draft::deleteHidden);
    reunite();
    gone.forEach(key -> assertFields(key, 0));
    kept.forEach(key -> assertFields(key, 1));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void transaction_removesAnExpiredElementOfALargeKey(int nodes) {
    sites.packing = Pack.Limits.NONE;
    link(nodes);
    long deadline = east.time.wallMillis() + 3_000;
    Consumer<Draft> fill = key -> IntStream.range(0, 500).forEach(i -> put(i).accept(key));
    sites.write(east, "field", fill.andThen(renewField(3_000)));
    sites.write(east, "key", fill.andThen(key -> key.expireAt(deadline)));
    sites.sync();
    cut(east, west);
    sites.write(west, "field", renewField(600_000));
    sites.write(west, "key", key -> key.expireAt(deadline + 600_000));
    pass(6_000);

    List<String> keys = List.of("field", "key");
    assertNull(
        east.<Result<byte[]>>call(
                done -> sites.begin(east.machine(0), keys, remove(1), done), "HDEL")
            .failure());

    reunite();
    keys.forEach(key -> assertNull(sites.show(west, key, hash -> fields(hash).get(name(1))), key));
    assertFields("field", 499);
  }

  @Test
  void transaction_removesAFieldOfAnEmptiedHash() {
    sites.packing = Pack.Limits.NONE;
    link(3);
    List<String> keys = IntStream.range(0, 8).mapToObj(i -> "hash" + i).toList();
    for (String key : keys) {
      sites.write(east, key, put(1));
      sites.write(east, key, remove(1));
    }
    long beganMillis = east.time.wallMillis();

    assertNull(
        east.<Result<byte[]>>call(
                done -> sites.begin(east.machine(0), keys, remove(1).andThen(put(2)), done), "HDEL")
            .failure());

    long tookMillis = east.time.wallMillis() - beganMillis;
    assertTrue(tookMillis < 500, "it has waited for the tombstones' purge: " + tookMillis + " ms");
    sites.sync();
    keys.forEach(key -> assertFields(key, 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void renewal_yieldsToADelete_alsoIfItsValueWasOverwrittenFirst(boolean isPacked) {
    sites.packing = isPacked ? Pack.Limits.DEFAULTS : Pack.Limits.NONE;
    link(3);
    sites.isLost = message -> message instanceof SiteMessages.Report;
    sites.write(west, "k", put(1));
    pass(100);
    assertFields("k", 1);
    cut(east, west);
    sites.write(west, "k", renewField(600_000));
    sites.write(east, "k", put(1));
    sites.write(east, "k", put(1));
    sites.write(east, "k", Draft::delete);
    reunite();
    assertFields("k", 0);
  }

  @Test
  void renewalThatOnlyOneSiteFindsVoid_goesAtBoth() {
    link(1);
    sites.write(east, "k", put(1));
    sites.sync();
    sites.write(east, "k", remove(1));
    pass(20);
    sites.write(east, "k", put(1));
    pass(5);
    sites.write(west, "k", renewField(60_000));
    pass(500);
    sites.all.forEach(site ->
        assertEquals(
            Sibling.NO_EXPIRY,
            sites.show(site, "k", key -> fields(key).get(name(1))).expiryMillis()));
  }

  private long keyCount() {
    return east.<Result<Long>>call(
            done -> east.machine(0).node.coordinator().count(0, PartitionSet.ALL, done), "DBSIZE")
        .value();
  }

  private int scanned(ScanRequest request) {
    return east.<Result<ScanPage>>call(
            done -> east.machine(0).node.coordinator().scan(request, done), "SCAN")
        .value()
        .keys()
        .size();
  }

  private void show(Keyspace.Conflicts conflicts) {
    change(
        east,
        old -> new Keyspace(old.prefix(), old.n(), old.r(), old.w(), conflicts, 0, old.fsync()));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void valueThatLostToADelete_isNotCounted_andAFlushFindsIt(int nodes) {
    link(nodes);
    east.set(0, "queue:k", "old");
    sites.sync();
    cut(east, west);
    west.set(0, "queue:k", "new");
    pass(5);
    sites.write(east, "queue:k", Draft::delete);
    reunite();
    assertEquals(0, keyCount());
    show(Keyspace.Conflicts.SIBLINGS);
    assertEquals(1, keyCount());
    show(Keyspace.Conflicts.NEWEST);
    assertEquals(0, keyCount());

    ScanRequest scan = new ScanRequest(0, 0, 0, 10, 53, true, PartitionSet.ALL);
    assertEquals(0, scanned(scan));
    assertEquals(1, scanned(scan.withHidden()));
    sites.write(east, "queue:k", Draft::deleteHidden);
    sites.sync();
    assertEquals(0, west.machine(0).row("queue:k").liveCount(0));
    assertEquals(0, keyCount());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void readsAtOneSite_protectACachedKeyAtAll(int nodes) {
    link(nodes);
    sites.all.forEach(site ->
        change(
            site,
            old ->
                old.with(KeyspaceOptions.DEFAULTS.with(Map.of(KeyspaceOptions.MAX_SIZE, "1mb")))));
    east.set(0, "queue:hot", "v");
    for (int i = 0; i < 120; i++) {
      west.set(0, "queue:" + i, "x".repeat(20_000));
      assertEquals(List.of("v"), east.values(nodes - 1, "queue:hot"));
      pass(10);
    }
    assertEverywhere("queue:0");
  }
}
