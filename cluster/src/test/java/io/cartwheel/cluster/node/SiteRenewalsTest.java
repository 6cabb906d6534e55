package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedSites.cut;
import static io.cartwheel.cluster.node.SimulatedSites.increment;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.version.HyperLogLogs;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sessions and rate limiters, written at two sites that do not hear of each other meanwhile. */
class SiteRenewalsTest extends TwoSites {
  private void share(String value) {
    link(1);
    east.set(0, "k", value);
    sites.sync();
    cut(east, west);
  }

  /** Runs as EXPIRE does, on the key's own row; 0 for PERSIST. */
  private void expire(SimulatedCluster site, long inMillis) {
    pass(5);
    TestUpdate expire =
        new TestUpdate() {
          @Override
          public Decision decide(List<Reading> current, long nowMillis) {
            return new Decision(
                List.of(
                    Update.Change.expiring(
                        current.get(0).single(),
                        inMillis == 0 ? Sibling.NO_EXPIRY : nowMillis + inMillis)),
                new byte[0]);
          }

          @Override
          public byte[] encode() {
            throw new AssertionError("a single node forwards nothing");
          }
        };
    assertNull(
        site.write(
                0, "k", ForwardMessages.Write.Kind.READ_MODIFY_WRITE, expire, VersionVector.EMPTY)
            .failure());
    pass(5);
  }

  @Test
  void logout_isNotUndoneByLaterRenewals() {
    share("alice");
    sites.write(east, "k", Draft::delete);
    expire(west, 60_000);
    expire(west, 90_000);
    reunite();
    assertEverywhere("k");
  }

  @ParameterizedTest
  @CsvSource({"alice, bob", "42, 43"})
  void set_isNotUndoneByALaterRenewal(String before, String after) {
    share(before);
    east.set(0, "k", after);
    expire(east, 30_000);
    expire(west, 60_000);
    reunite();
    assertEverywhere("k", after);
  }

  @Test
  void sessionInAHash_staysDeletedOrReplaced() {
    link(1);
    List<String> keys = List.of("deleted", "replaced");
    keys.forEach(key -> sites.write(east, key, SimulatedSites.put(1)));
    sites.sync();
    cut(east, west);
    sites.write(east, "deleted", Draft::delete);
    east.set(0, "replaced", "v");
    pass(5);
    keys.forEach(
        key -> sites.write(west, key, hash -> hash.expireAt(west.time.wallMillis() + 60_000)));
    sites.heal();
    west.awaitLasting(
        () -> keys.stream().allMatch(key -> west.machine(0).row(key).count() == 2), "both heads");
    assertEquals(List.of(), west.values(0, "deleted"));
    assertEquals(List.of("v"), west.values(0, "replaced"));
    reunite();

    assertEquals(Draft.NONE, sites.show(west, "deleted", Draft::type));
    pass(2_000);
    assertEverywhere("deleted");
    assertEverywhere("replaced", "v");
  }

  @Test
  void sessionInADocument_staysDeletedOrReplaced() {
    link(1);
    sites.write(east, "k", document("1"));
    sites.sync();
    cut(east, west);
    sites.write(east, "k", document("2"));
    expire(west, 60_000);
    reunite();
    assertEverywhere("k", "2");

    cut(east, west);
    sites.write(east, "k", Draft::delete);
    expire(west, 60_000);
    reunite();
    assertEverywhere("k");
  }

  private static Consumer<Draft> document(String text) {
    return key -> key.set(TestUpdates.bytes(text), Sibling.JSON, Sibling.NO_EXPIRY);
  }

  @Test
  void loginAfterALogout_staysWhenItIsRenewed() {
    share("alice");
    sites.write(east, "k", Draft::delete);
    pass(5);
    west.set(0, "k", "bob");
    expire(west, 60_000);
    reunite();
    assertEverywhere("k", "bob");
  }

  @Test
  void longerOfTwoRenewals_stands() {
    share("alice");
    expire(east, 60_000);
    expire(west, 100);
    pass(3_000);
    reunite();
    assertEverywhere("k", "alice");
  }

  @Test
  void firstExpire_survivesConcurrentIncrements() {
    link(1);
    cut(east, west);
    sites.write(east, "k", increment(1));
    expire(east, 3_000);
    sites.write(east, "k", increment(1));
    sites.write(west, "k", increment(1));
    reunite();
    assertEverywhere("k", "3");

    pass(3_000);
    assertEverywhere("k");
    pass(3_000);
    sites.write(west, "k", increment(1));
    sites.sync();
    assertEverywhere("k", "1");
  }

  @Test
  void counterBornAfterTheDeadline_doesNotTakeIt() {
    link(1);
    cut(east, west);
    sites.write(east, "k", increment(5));
    expire(east, 100);
    pass(200);
    sites.write(west, "k", increment(1));
    reunite();
    assertEverywhere("k", "1");
  }

  @Test
  void laterPersist_stands() {
    share("1");
    expire(east, 3_000);
    expire(west, 2_000);
    expire(west, 0);
    sites.write(west, "k", increment(1));
    reunite();
    pass(4_000);
    assertEverywhere("k", "2");
  }

  @Test
  void unlinkedCluster_marksNothing() {
    east = sites.add(1, 1);
    sites.write(east, "k", increment(1));
    assertNull(east.machine(0).row("k").sibling(0).derivation());
    expire(east, 1_000);
    assertNull(east.machine(0).row("k").sibling(0).derivation());
  }

  @Test
  void hyperLogLogs_areUnited_andARenewalKeepsTheUnion() {
    link(1);
    cut(east, west);
    byte[] header = Arrays.copyOf(TestUpdates.bytes("HYLL"), HyperLogLogs.HEADER_BYTES);
    for (int i = 0; i < 2; i++) {
      byte[] ranks = new byte[HyperLogLogs.REGISTERS];
      ranks[i] = 7;
      ranks[2] = (byte) (50 - i);
      sites.write(
          sites.all.get(i),
          "k",
          key -> key.set(HyperLogLogs.dense(header, ranks), Sibling.STRING, Sibling.NO_EXPIRY));
      expire(sites.all.get(i), 60_000);
    }
    reunite();
    expire(west, 90_000);
    sites.sync();
    byte[] ranks = HyperLogLogs.ranks(east.get(0, "k", 0).value().single().value());
    assertArrayEquals(new byte[] {7, 7, 50, 0}, Arrays.copyOf(ranks, 4));
  }
}
