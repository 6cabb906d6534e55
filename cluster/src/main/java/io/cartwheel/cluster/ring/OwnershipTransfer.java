package io.cartwheel.cluster.ring;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The next step of a partition from the owners that it has to those that it is to have. One node
 * takes the place of one other at a time: then every quorum of before and every quorum of after
 * have a node in common, as long as the taker has all that the giver had.
 *
 * @param giver who makes the step
 * @param taker who needs the giver's rows first; null if nobody does
 * @param owners after the step, in order
 */
public record OwnershipTransfer(NodeName giver, @Nullable NodeName taker, List<NodeName> owners) {
  /**
   * The next step, or null if there is none.
   *
   * @param isKept whether a keyspace has so many copies: its rows are at so many of the first
   *     owners
   */
  public static @Nullable OwnershipTransfer next(
      List<NodeName> present, List<NodeName> wanted, IntPredicate isKept) {
    if (present.equals(wanted)) {
      return null;
    }
    List<NodeName> leaving = without(present, wanted);
    List<NodeName> coming = without(wanted, present);
    if (!leaving.isEmpty() && !coming.isEmpty()) {
      List<NodeName> owners = new ArrayList<>(present);
      owners.set(present.indexOf(leaving.get(0)), coming.get(0));
      return new OwnershipTransfer(leaving.get(0), coming.get(0), owners);
    }
    if (!leaving.isEmpty()) {
      NodeName giver = leaving.get(leaving.size() - 1);
      List<NodeName> rest = without(present, List.of(giver));
      // Those after it move up, perhaps to where a keyspace with fewer copies has its rows.
      boolean isLast = present.get(present.size() - 1).equals(giver);
      return isLast || bringsNobody(present, rest, isKept)
          ? new OwnershipTransfer(giver, null, rest)
          : swap(present, present.indexOf(giver));
    }
    if (!coming.isEmpty()) {
      List<NodeName> owners = new ArrayList<>(present);
      owners.add(coming.get(0));
      return new OwnershipTransfer(present.get(0), coming.get(0), owners);
    }
    if (bringsNobody(present, wanted, isKept)) {
      return new OwnershipTransfer(present.get(0), null, wanted);
    }
    int place = 0;
    while (present.get(place).equals(wanted.get(place))) {
      place++;
    }
    return swap(present, present.indexOf(wanted.get(place)) - 1);
  }

  /** The owner at this place and the next one change places. */
  private static OwnershipTransfer swap(List<NodeName> present, int place) {
    List<NodeName> owners = new ArrayList<>(present);
    owners.set(place, present.get(place + 1));
    owners.set(place + 1, present.get(place));
    return new OwnershipTransfer(present.get(place), present.get(place + 1), owners);
  }

  /** The step that is under way, or else the next one to the owners that are wanted; or null. */
  public static @Nullable OwnershipTransfer due(PartitionTable.Entry entry, IntPredicate isKept) {
    return entry.isSettled()
        ? next(entry.committed(), entry.placing().wanted(), isKept)
        : of(entry);
  }

  /**
   * Who makes the step: the giver, or if that is gone the first owner that is left. If all owners
   * are gone, the first future one takes the partition, empty.
   *
   * @return null if none is left
   */
  public @Nullable NodeName maker(PartitionTable.Entry entry, Predicate<NodeName> isGone) {
    if (!isGone.test(giver)) {
      return giver;
    }
    return Stream.concat(entry.committed().stream(), entry.placing().wanted().stream())
        .filter(isGone.negate())
        .findFirst()
        .orElse(null);
  }

  /** The entry once the taker is named as a future owner. */
  public PartitionTable.Entry announced(PartitionTable.Entry entry) {
    return entry.next(entry.committed(), owners);
  }

  /** The entry once it is clear that this step will not be made. */
  public PartitionTable.Entry cancelled(PartitionTable.Entry entry) {
    return entry.next(entry.committed(), entry.committed());
  }

  /** The entry once the step is made. */
  public PartitionTable.Entry made(PartitionTable.Entry entry) {
    return entry.next(owners, owners);
  }

  /** The step that leads from an entry's owners to its target; null if nothing moves. */
  static @Nullable OwnershipTransfer of(PartitionTable.Entry entry) {
    List<NodeName> present = entry.committed();
    List<NodeName> target = entry.target();
    if (target.size() > present.size()) {
      return new OwnershipTransfer(present.get(0), target.get(target.size() - 1), target);
    }
    for (int i = 0; i < target.size(); i++) {
      if (!present.get(i).equals(target.get(i))) {
        return new OwnershipTransfer(present.get(i), target.get(i), target);
      }
    }
    return null;
  }

  private static List<NodeName> without(List<NodeName> names, List<NodeName> others) {
    List<NodeName> left = new ArrayList<>(names);
    left.removeAll(others);
    return left;
  }

  /** Whether no keyspace of fewer copies has its rows at a node that did not have them before. */
  private static boolean bringsNobody(
      List<NodeName> before, List<NodeName> after, IntPredicate isKept) {
    for (int copies = 1; copies <= after.size(); copies++) {
      if (isKept.test(copies) && !before.subList(0, copies).containsAll(after.subList(0, copies))) {
        return false;
      }
    }
    return true;
  }
}
