package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of a collection's time to live where its replicas have not all heard the same. */
class CollectionExpiryTest extends OneCollection {
  private static final long LIFE_MILLIS = 5_000;

  /** Every node walks over its rows within it. */
  private static final long PASS_MILLIS = 17_000;

  private void start(int size, int n, int quorum) {
    start(
        new SimulatedCluster(
            directory,
            1,
            size,
            1,
            new Keyspaces(List.of(SimulatedCluster.keyspace("", n, quorum, quorum)))));
  }

  @Test
  void persistBeyondACut_keepsAllElements_thoughTheOtherSideHasSeenThemExpire() {
    persistBeyondACut();

    heal();

    assertEquals("[meanwhile, old] for ever", read(0));
  }

  @Test
  void persistBeyondACut_winsOverAnExpireThatWasWrittenLater() {
    start(4, 3, 2);
    write(0, key -> addExpiring(key, 2 * PASS_MILLIS));
    cutBefore(2);
    write(2, key -> key.expireAt(Sibling.NO_EXPIRY));
    cluster.time.advanceMillis(100);
    write(0, key -> key.expireAt(key.execution().nowMillis() + 3 * PASS_MILLIS));

    heal();

    assertEquals("[old] for ever", read(0));
  }

  @Test
  void writeAfterTheDeadline_deletesWhatItsSideKnew_andNothingElse() {
    persistBeyondACut();

    write(0, key -> add(key, "new"));
    heal();

    assertEquals("[meanwhile, new] for ever", read(0));
  }

  @Test
  void addBeyondACut_doesNotUndoAFirstExpire() {
    expireBesideAnAdd(2 * PASS_MILLIS);
    heal();
    assertEquals("[meanwhile, old] expiring", read(0));
    cluster.time.advanceMillis(PASS_MILLIS);
    assertEquals("[]", read(0));
  }

  @Test
  void deadlineThatPassesDuringACut_takesWhatWasAddedBeyondIt() {
    expireBesideAnAdd(LIFE_MILLIS);
    cluster.time.advanceMillis(LIFE_MILLIS);
    heal();
    assertEquals("[]", read(0));
  }

  @Test
  void addAfterADeadlineThatItDoesNotKnow_foundsTheNextCollection() {
    expireBesideAnAdd(LIFE_MILLIS);
    cluster.time.advanceMillis(LIFE_MILLIS);
    write(2, key -> add(key, "new"));
    heal();
    assertEquals("[new] for ever", read(0));
  }

  @ParameterizedTest
  @ValueSource(classes = {Key.class, ElementId.class})
  void headAndElementsThatAreHandedOnApart_keepTheirExpiry(Class<?> late) {
    start(2, 1, 1);
    cutBefore(1);
    write(1, key -> addExpiring(key, 100 * PASS_MILLIS));
    cluster.network.heal();
    cluster.network.setWeather((from, to, message, nanos) ->
        new VirtualNetwork.Passage(
            message instanceof MergeMessages.Merge merge && late.isInstance(merge.entry())
                ? List.of()
                : List.of(nanos),
            false));
    cluster.time.advanceMillis(PASS_MILLIS);
    assertEquals(1, nodes.get(0).storedKeys().size());

    heal();

    assertEquals("[old] expiring", read(0));
  }

  private void persistBeyondACut() {
    start(4, 3, 2);
    write(0, key -> addExpiring(key, LIFE_MILLIS));
    cutBefore(2);
    write(2, key -> key.expireAt(Sibling.NO_EXPIRY));
    write(2, key -> add(key, "meanwhile"));
    cluster.time.advanceMillis(LIFE_MILLIS + PASS_MILLIS);
    assertEquals("[]", read(0));
  }

  private void expireBesideAnAdd(long lifeMillis) {
    start(4, 3, 2);
    write(0, key -> add(key, "old"));
    cutBefore(2);
    write(0, key -> key.expireAt(key.execution().nowMillis() + lifeMillis));
    write(2, key -> add(key, "meanwhile"));
  }

  private void cutBefore(int place) {
    cluster.time.advanceMillis(100);
    for (Machine one : nodes.subList(0, place)) {
      nodes
          .subList(place, nodes.size())
          .forEach(other -> cluster.network.cut(one.address(), other.address()));
    }
    cluster.time.advanceMillis(2_000);
  }

  private void heal() {
    cluster.network.heal();
    cluster.time.advanceMillis(PASS_MILLIS);
  }

  private static void add(Draft key, String name) {
    key.elements(ElementKind.MEMBER).put(new Element(TestUpdates.bytes(name), Element.NO_VALUE));
  }

  private static void addExpiring(Draft key, long lifeMillis) {
    add(key, "old");
    key.expireAt(key.execution().nowMillis() + lifeMillis);
  }

  private static String shown(Draft key) {
    Sibling head = key.reading().single();
    return key.elements(ElementKind.MEMBER).byName().names(0, Long.MAX_VALUE).stream()
            .map(TestUpdates::text)
            .sorted()
            .toList()
        + (head == null
            ? ""
            : head.expiryMillis() == Sibling.NO_EXPIRY ? " for ever" : " expiring");
  }

  private String read(int node) {
    return show(node, CollectionExpiryTest::shown);
  }
}
