package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.message.Control.TellRing;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What a node knows of the ring at one moment; finds what of it others do not know. Immutable.
 *
 * @param origin the cluster's id
 * @param seats of all nodes, in order of their names
 */
record RingKnowledge(long origin, List<MemberState> seats, PartitionTable table) {

  TellRing all() {
    return where(_ -> true, _ -> true);
  }

  /** What was not known before, or not so. */
  TellRing since(RingKnowledge before) {
    Map<NodeName, MemberState> then = byName(before.seats);
    BitSet changed = table.changedSince(before.table);
    return where(seat -> !seat.equals(then.get(seat.name())), changed::get);
  }

  /**
   * What may be different at a node that has other hashes.
   *
   * @param digest of this
   * @param theirs as {@link RingDigest#blocks}
   */
  TellRing unlike(RingDigest digest, List<Long> theirs) {
    return where(
        seat -> digest.differs(theirs, RingDigest.blockOf(seat.name())),
        partition -> digest.differs(theirs, RingDigest.blockOf(partition, table.partitions())));
  }

  /** What this tells better than somebody else, once that has been merged. */
  TellRing betterThan(TellRing told) {
    Map<NodeName, MemberState> theirs = byName(told.seats());
    return where(
        seat -> {
          MemberState there = theirs.get(seat.name());
          return there != null && !seat.saysTheSame(there);
        },
        partition -> {
          PartitionTable.Entry there = told.entries().get(partition);
          return there != null && !there.equals(table.entry(partition));
        });
  }

  private TellRing where(Predicate<MemberState> such, IntPredicate partitions) {
    SortedMap<Integer, PartitionTable.Entry> entries = new TreeMap<>();
    for (int p = 0; p < table.partitions(); p++) {
      if (partitions.test(p)) {
        entries.put(p, table.entry(p));
      }
    }
    List<MemberState> some = new ArrayList<>(seats);
    some.removeIf(such.negate());
    return new TellRing(origin, some, entries);
  }

  private static Map<NodeName, MemberState> byName(List<MemberState> seats) {
    return seats.stream().collect(Collectors.toMap(MemberState::name, Function.identity()));
  }
}
