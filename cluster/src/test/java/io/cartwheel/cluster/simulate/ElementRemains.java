package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.collection.CollectionMetadata;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.RowChange;
import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the disks must come to hold of collections once all is well, though nobody asks for them.
 */
final class ElementRemains {
  private final Run run;
  private final ElementOracle oracle;

  ElementRemains(Run run, ElementOracle oracle) {
    this.run = run;
    this.oracle = oracle;
  }

  /**
   * What is not so yet, in words; or null.
   *
   * @throws Violation if an index is not that of its rows, for that must never be
   */
  String flaw() {
    for (String key : oracle.history.keys()) {
      List<Integer> owners = run.ownersOf(key);
      Replica first = new Replica(owners.get(0), key);
      for (int node = 0; node < run.nodes(); node++) {
        Replica replica = new Replica(node, key);
        String flaw =
            owners.contains(node)
                ? replica.flaw(first)
                : replica.isEmpty() ? null : "rows or pages, and is no owner";
        if (flaw != null) {
          return "of "
              + key
              + " n"
              + node
              + " has "
              + flaw
              + "; head "
              + replica.head
              + ", "
              + replica.rows.size()
              + " elements, pages "
              + replica.pages.keySet();
        }
      }
    }
    return null;
  }

  /** What one disk holds of one key. */
  private final class Replica {
    private final Key key;
    private final Row head;

    private final boolean isPacked;
    private final Map<EntryId, Row> rows = new LinkedHashMap<>();
    private final Map<Long, byte[]> pages = new TreeMap<>();

    Replica(int node, String name) {
      key = new Key(History.bytes(name));
      head = oracle.copies.row(node, key);
      oracle
          .copies
          .rows(node)
          .forEach((id, row) -> {
            if (id instanceof ElementId && Key.of(id).equals(key)) {
              rows.put(id, row);
            }
          });
      byte[] place = RowProbe.rowKey(key);
      isPacked = RowProbe.isPack(run.machines().get(node).disk.row(RowProbe.ROWS, place));
      run.machines()
          .get(node)
          .disk
          .rows(NodeStore.PAGES)
          .forEach((at, page) -> {
            if (Arrays.equals(at, 0, at.length - Long.BYTES, place, 0, place.length)) {
              pages.put(ByteBuffer.wrap(at).getLong(place.length), page);
            }
          });
    }

    boolean isEmpty() {
      return head.isEmpty() && rows.isEmpty() && pages.isEmpty();
    }

    private Map<EntryId, List<Sibling>> live() {
      Map<EntryId, List<Sibling>> live = new HashMap<>();
      rows.forEach(
          (id, row) -> live.compute(id, (any, none) -> Element.isIn(row) ? row.siblings() : null));
      live.put(key, head.liveCount(run.nowMillis()) > 0 ? head.siblings() : List.of());
      return live;
    }

    String flaw(Replica first) {
      if (rows.values().stream()
          .anyMatch(row -> !ElementSieve.sift(row, head.elements()).equals(row))) {
        return "rows below its floor";
      }
      if (!live().equals(first.live())) {
        return "other values than the first owner";
      }
      ElementIndex anew = emptyIndex();
      rows.forEach(
          (id, row) -> anew.tryFollow(List.of(new RowChange(id.element(), Row.EMPTY, row))));
      if (!CollectionMetadata.agrees(head, anew, run.nowMillis())) {
        return "a head at odds with its elements";
      }
      if (anew.nextExpiryMillis() <= run.nowMillis()) {
        return "expired elements";
      }
      if (run.plan().reaps()
          && (anew.dead() > 0 || (!isEmpty() && head.liveCount(run.nowMillis()) == 0))) {
        return "dead rows";
      }
      return isPacked ? null : flawOfIndex(anew);
    }

    private String flawOfIndex(ElementIndex anew) {
      if (pages.keySet().stream().anyMatch(number -> number < 0)) {
        return "a journal of its pages";
      }
      Map<Long, byte[]> unused = new TreeMap<>(pages);
      ElementIndex stored = emptyIndex();
      if (unused.remove(0L) != null) {
        ByteReader in = new ByteReader(pages.get(0L));
        in.readBoolean();
        stored =
            ElementIndex.read(
                in,
                Pages.over(number -> {
                  unused.remove(number);
                  return Page.of(number, pages.get(number));
                }));
      }
      if (!contents(stored).equals(contents(anew))) {
        throw new Violation(
            "an index of " + key + " is " + contents(stored) + ", its rows give " + contents(anew));
      }
      return unused.isEmpty() ? null : "pages that are not in its index";
    }
  }

  private static ElementIndex emptyIndex() {
    return new ElementIndex(new CountedTree(Pages.over(number -> null)));
  }

  private static List<Long> contents(ElementIndex index) {
    List<Long> contents = new ArrayList<>(List.of(index.dead(), index.tree().digest()));
    Arrays.stream(ElementKind.values()).map(index::count).forEach(contents::add);
    index.tree().items(0, index.tree().size()).forEach(item -> contents.add(item.hash()));
    return contents;
  }
}
