package io.cartwheel.server.console;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Who owns what, for the drawing. All lists are empty until the ring has formed.
 *
 * @param owners of each partition, as indexes into {@code nodes}
 * @param moving the partitions that are to get other owners
 */
record RingMap(List<String> nodes, List<List<Integer>> owners, List<Integer> moving) {
  static RingMap of(RingView ring) {
    Ownership ownership = ring.ownership();
    Map<String, Integer> indexes = new LinkedHashMap<>();
    List<List<Integer>> owners = new ArrayList<>();
    List<Integer> moving = new ArrayList<>();
    for (int partition = 0; ownership != null && partition < ownership.partitions(); partition++) {
      Owners of = ownership.of(partition);
      owners.add(
          of.committed().stream()
              .map(name -> indexes.computeIfAbsent(name.value(), added -> indexes.size()))
              .toList());
      if (!of.committed().equals(of.wanted())) {
        moving.add(partition);
      }
    }
    return new RingMap(List.copyOf(indexes.keySet()), owners, moving);
  }
}
