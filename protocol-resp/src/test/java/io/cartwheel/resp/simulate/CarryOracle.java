package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.Carrier;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.rdb.EntryId;
import io.cartwheel.resp.simulate.Copies.Copy;
import io.cartwheel.resp.simulate.KeyView.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Demands that every state which a run leaves can be copied: clients see the same in each copy as
 * in the original, except as a {@link CopyExcuse} admits. A renamed key must be gone.
 *
 * <p>Only a read tells what a consumer group is owed, and that read merges the group's concurrent
 * versions. So the originals are read after all copies are made, and a stream is either read or
 * renamed. The renamed stream then stands in for the original.
 */
@NullMarked
final class CarryOracle {
  private final Simulation source;

  private CarryOracle(Simulation source) {
    this.source = source;
  }

  /** Whether the run has network partitions or changes of level. */
  static boolean appliesTo(Setup setup) {
    return setup.hasAny(
        Fault.CUT, Fault.ONE_WAY, Fault.LOST_CONFIRMATIONS, Fault.SITE_CUT, Fault.LEVEL);
  }

  /** Once the cluster has recovered, and the workloads have judged. It takes their keys away. */
  static void check(Simulation source, Copies procedures) {
    new CarryOracle(source).check(procedures);
  }

  private void check(Copies procedures) {
    // That hides the siblings that a partition has left.
    if (!source.isTransactional() && source.sites.size() == 1 && source.random.nextInt(3) == 0) {
      source.setLevel(ConflictWorkload.PREFIX, Consistency.TRANSACTIONAL);
    }
    List<Place> keys = KeyView.keysOf(source);
    List<Copy> copies = new ArrayList<>(procedures.make(source, keys));
    SortedMap<Place, KeyView> originals = KeyView.peek(source, keys);
    SortedMap<Place, KeyView> read = new TreeMap<>(originals);
    if (procedures.isDeterministic()) {
      read.values().removeIf(view -> !view.is("stream") || source.random.nextBoolean());
    }
    KeyView.deliver(source, read);

    SortedMap<Place, KeyView> renamed = new TreeMap<>(originals);
    renamed.keySet().removeAll(read.keySet());
    Copy renaming = CommandCopies.rename(source, List.copyOf(renamed.keySet()));
    renaming
        .views()
        .forEach((key, view) -> view.aspects.forEach(originals.get(key).aspects::putIfAbsent));
    compare(renamed, renaming);
    checkGone(renaming.views().keySet());
    copies.forEach(copy -> compare(originals, copy));
  }

  private void checkGone(Set<Place> renamed) {
    KeyView.peek(source, renamed)
        .forEach((key, left) -> {
          throw new AssertionError("RENAME or MOVE leaves " + left.aspects + " at " + key);
        });
  }

  private void compare(Map<Place, KeyView> originals, Copy copy) {
    long nowMillis = Math.max(copy.nowMillis(), KeyView.nowMillis(source));
    Set<Place> keys = new TreeSet<>(originals.keySet());
    keys.addAll(copy.views().keySet());
    for (Place key : keys) {
      KeyView original = originals.get(key);
      KeyView copied = copy.views().get(key);
      if (!hasExpired(original, nowMillis) && !hasExpired(copied, nowMillis)) {
        new Comparison(copy, key).check(original, copied);
        source.count("keys carried by " + copy.procedure());
      }
    }
  }

  private static boolean hasExpired(@Nullable KeyView view, long nowMillis) {
    return view != null && view.expiresBy(nowMillis);
  }

  /** Of one key with one of its copies. */
  private final class Comparison {
    private final Copy copy;
    private final Place key;
    private final List<Carrier.Problem> problems;

    /** Those that an excuse has accounted for. */
    private final List<Carrier.Problem> excused = new ArrayList<>();

    Comparison(Copy copy, Place key) {
      this.copy = copy;
      this.key = key;
      this.problems =
          copy.problems().stream()
              .filter(problem -> key.equals(new Place(problem.database(), problem.key())))
              .toList();
    }

    void check(@Nullable KeyView original, @Nullable KeyView copied) {
      if (original == null) {
        throw failure("exists only as a copy");
      } else if (copied == null) {
        checkLeftOut(original);
      } else {
        Set<String> aspects = new TreeSet<>(original.aspects.keySet());
        aspects.addAll(copied.aspects.keySet());
        // A wrong type explains all other differences.
        check(KeyView.TYPE, original, copied);
        aspects.forEach(aspect -> check(aspect, original, copied));
      }
      if (!excused.containsAll(problems)) {
        throw failure("is reported without a reason");
      }
    }

    private void checkLeftOut(KeyView original) {
      boolean hasSiblings = !original.aspects.getOrDefault(KeyView.SIBLINGS, List.of()).isEmpty();
      if (!hasSiblings
          || !(excuses(CopyExcuse.SIBLINGS_REFUSED, "-CONFLICT", "")
              || excuses(CopyExcuse.SIBLINGS_NOT_EXPORTED, "siblings", ""))) {
        throw failure("is missing; it was " + original.aspects);
      }
    }

    private void check(String aspect, KeyView original, KeyView copied) {
      List<String> wanted = original.aspects.getOrDefault(aspect, List.of());
      List<String> found = copied.aspects.getOrDefault(aspect, List.of());
      if (wanted.equals(found)) {
        return;
      }
      List<String> missing = new ArrayList<>(wanted);
      List<String> extra = new ArrayList<>(found);
      found.forEach(missing::remove);
      wanted.forEach(extra::remove);
      if (!copy.usesRedisFormats()
          || (missing.isEmpty() && extra.isEmpty())
          || !missing.stream().allMatch(line -> mayLack(aspect, line, copied))
          || !(extra.isEmpty() || mayRepeat(aspect, wanted, extra))) {
        throw failure("differs in '" + aspect + "': it lacks " + missing + ", and has " + extra);
      }
    }

    private boolean mayLack(String aspect, String line, KeyView copied) {
      List<String> entries = copied.aspects.getOrDefault(KeyView.ENTRIES, List.of());
      boolean hasId = entries.stream().anyMatch(entry -> idOf(entry).equals(idOf(line)));
      if (aspect.startsWith(KeyView.PENDING)) {
        return !hasId && excuses(CopyExcuse.PENDING_WITHOUT_ENTRY, "incomplete", "pending entries");
      }
      return (aspect.equals(KeyView.ENTRIES)
              || (aspect.startsWith(KeyView.OWED) && !entries.contains(line)))
          && hasId
          && excuses(CopyExcuse.ENTRY_REPORTED_MISSING, "incomplete", " ID " + idOf(line) + ",");
    }

    /** A group begins again at the first entry that it is owed, and no earlier. */
    private boolean mayRepeat(String aspect, List<String> owed, List<String> again) {
      boolean may =
          aspect.startsWith(KeyView.OWED)
              && again.stream()
                  .allMatch(line -> owed.stream().anyMatch(one -> !isAfter(one, line)));
      if (may) {
        source.count(CopyExcuse.DELIVERED_AGAIN.name());
      }
      return may;
    }

    private boolean excuses(CopyExcuse excuse, String reason, String inDetail) {
      List<Carrier.Problem> fitting =
          problems.stream()
              .filter(one -> one.reason().equals(reason) && one.detail().contains(inDetail))
              .toList();
      if (!fitting.isEmpty()) {
        excused.addAll(fitting);
        source.count(excuse.name());
      }
      return !fitting.isEmpty();
    }

    private AssertionError failure(String what) {
      return new AssertionError(
          "after %s, %s %s%s"
              .formatted(copy.procedure(), key, what, problems.isEmpty() ? "" : "; " + problems));
    }
  }

  private static String idOf(String line) {
    return line.split(" ", 2)[0];
  }

  private static boolean isAfter(String line, String other) {
    return EntryId.parse(idOf(line)).compareTo(EntryId.parse(idOf(other))) > 0;
  }
}
