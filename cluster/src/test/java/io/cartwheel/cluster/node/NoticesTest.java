package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.kit.TestUpdates.bytes;
import static io.cartwheel.cluster.kit.TestUpdates.key;
import static io.cartwheel.cluster.kit.TestUpdates.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages, events and changes between whole nodes, under virtual time. */
@Tag("slow")
class NoticesTest {
  private static final long ALL_EVENTS = -1;

  @TempDir Path directory;
  private SimulatedCluster cluster;

  /** What the first node has heard. */
  private final List<String> heard = new ArrayList<>();

  private int maxHeard = Integer.MAX_VALUE;

  private final class Ear implements ClusterBus.Listener {
    @Override
    public boolean admitsMessage() {
      return heard.size() < maxHeard;
    }

    @Override
    public int onPublished(byte[] channel, byte[] payload, boolean sharded) {
      heard.add(text(payload));
      return 2;
    }

    @Override
    public void onEvent(EntryId key, int event, boolean isOwn) {
      heard.add(key + " " + List.of("expired", "written", "deleted").get(event));
    }

    @Override
    public void onChanged(EntryId key, RequestId writer) {
      heard.add(key + " changed");
    }
  }

  private void start(long waitingBytes) {
    cluster = new SimulatedCluster(directory, 1, 4, 2);
    cluster.limits =
        TestSettings.limits(1 << 10, 10, 100, 86_400_000L, 5_000, 1 << 20, 0, waitingBytes);
    cluster.startAll();
    cluster.time.advanceMillis(2_000);
    at(0).listen(new Ear());
  }

  private void start() {
    start(256 << 20);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private ClusterBus at(int node) {
    return cluster.machine(node).node.notices();
  }

  private void want(long events, String... prefixes) {
    cluster.call(
        done ->
            at(0)
                .want(
                    events,
                    Stream.of(prefixes).map(TestUpdates::bytes).toList(),
                    () -> done.accept(true)),
        "interest");
  }

  private void track(String key) {
    cluster.call(
        done -> at(0).track(key(key), Long.MAX_VALUE, () -> done.accept(true)), "tracking");
  }

  private void write(String key, TestUpdate update) {
    cluster.write(1, key, Kind.PLAIN, update, VersionVector.EMPTY);
  }

  private void setFor(String key, long millis) {
    write(key, TestUpdates.setUntil(cluster.time.wallMillis() + millis, "v"));
  }

  private void assertHeard(long withinMillis, String... expected) {
    cluster.time.advanceMillis(withinMillis);
    assertEquals(List.of(expected), heard);
    heard.clear();
  }

  @Test
  void messages_arriveOnceAndInOrder_thoughTheNetworkLosesAndDoubles() {
    start();
    cluster.network.worsen(0.1, 0.3, 100);
    List<Long> counts = new ArrayList<>();
    List<String> sent = IntStream.range(0, 1_000).mapToObj(Integer::toString).toList();
    for (String payload : sent) {
      at(1).publish(bytes("c"), bytes(payload), false, counts::add);
      cluster.time.advanceMillis(3);
    }
    cluster.await(() -> counts.size() == sent.size(), "answers");
    assertEquals(sent, heard);
    assertEquals(Collections.nCopies(sent.size(), 2L), counts);
  }

  @Test
  void publishers_waitForANodeWhoseSubscribersAreBehind_andLoseNothing() {
    start();
    cluster.network.worsen(0.02, 0.3, 20);
    maxHeard = 1;
    List<Long> counts = new ArrayList<>();
    Stream.of("a", "b", "c")
        .forEach(payload -> at(1).publish(bytes("c"), bytes(payload), false, counts::add));

    cluster.time.advanceMillis(20_000);
    assertEquals(List.of("a"), heard);
    assertTrue(counts.size() <= 1, counts.toString());
    maxHeard = Integer.MAX_VALUE;

    assertHeard(2_000, "a", "b", "c");
    assertEquals(List.of(2L, 2L, 2L), counts);
  }

  @Test
  void publishers_waitNeitherForASilentNodeNorForOneThatIsHeldUp() {
    start();
    cluster.silence(2);
    cluster.machine(3).holdShards(600_000);
    long reached =
        cluster.<Long>call(
            done -> at(1).publish(bytes("c"), bytes("m"), false, done::accept), "PUBLISH");
    assertEquals(2, reached);
  }

  @Test
  void whileNobodyWantsAnything_nothingIsSent() {
    start();
    cluster.onMessage = message -> assertFalse(message instanceof EventMessages.Notify);
    want(0);
    cluster.machine(2).kill();
    cluster.machine(2).start();
    setFor("k", 10);
    assertHeard(2_000);
  }

  @Test
  void events_comeOnceFromEveryCoordinator_alsoAfterItsRestartOrACut() {
    start();
    want(ALL_EVENTS);
    cluster.machine(2).kill();
    cluster.network.cut(cluster.machine(0).address(), cluster.machine(3).address());
    cluster.time.advanceMillis(2_000);
    cluster.machine(2).start();
    cluster.network.heal();
    cluster.time.advanceMillis(5_000);
    for (int i = 0; i < 30; i++) {
      write("k" + i, TestUpdates.set("v"));
      write("k" + i, TestUpdates.delete());
      write("k" + i, TestUpdates.delete());
      assertHeard(20, "k" + i + " written", "k" + i + " deleted");
    }
  }

  @Test
  void expiry_isToldOnceAndAtOnce_alsoIfTheKeyIsOlderThanTheInterest() {
    start();
    setFor("old", 700);
    want(1L << ClusterBus.EXPIRED);
    setFor("new", 1_000);
    setFor("saved", 1_000);
    write("saved", TestUpdates.set("for good"));
    assertHeard(600);
    assertHeard(300, "old expired");
    assertHeard(300, "new expired");
    assertHeard(60_000);
  }

  @Test
  void trackedKey_isToldOfOnce_whenItChangesOrExpires() {
    start();
    track("k");
    write("k", TestUpdates.set("1"));
    assertHeard(10, "k changed");
    setFor("k", 1_000);
    track("k");
    assertHeard(900);
    assertHeard(200, "k changed");
  }

  @Test
  void prefix_isToldOfEveryChangeOnce_untilItIsWantedNoMore() {
    start();
    want(0, "a:");
    for (String key : List.of("a:1", "b:1", "a:1")) {
      write(key, TestUpdates.set("v"));
    }
    assertHeard(200, "a:1 changed", "a:1 changed");
    want(0);
    write("a:1", TestUpdates.set("v"));
    assertHeard(200);
  }

  @Test
  void ownersWithoutRoom_invalidateTheOldestKeys() {
    start(1 << 20);
    IntStream.range(0, 4_000).forEach(i -> track("k" + i));
    cluster.time.advanceMillis(200);
    assertTrue(heard.contains("k0 changed"));
    assertFalse(heard.contains("k3999 changed"));
  }
}
