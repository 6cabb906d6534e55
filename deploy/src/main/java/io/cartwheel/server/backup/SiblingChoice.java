package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspace.Conflicts;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.version.HyperLogLogs;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.backup.KeyPart;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Decides which of a key's siblings a restore writes. It keeps all that the target can take, but
 * never brings a hidden one to light. Pure.
 *
 * @param source the keyspace that a written key has in the backup
 * @param target the keyspaces that apply while the keys are written
 * @param nowMillis the target's time
 */
record SiblingChoice(
    Function<Key, Keyspace> source, Keyspaces target, RestoreLimits limits, long nowMillis) {
  /** Returns the same group if it is to be written as it is. */
  RecordGroup of(RecordGroup group) {
    if (!group.hasSiblings()) {
      return group;
    }
    Key key = group.first().toKey();
    Keyspace keyspace = target.of(key);
    boolean wereShown = source.apply(key).conflicts() != Conflicts.NEWEST;
    if (keyspace.conflicts() != Conflicts.NEWEST) {
      if (!wereShown) {
        // The key's clients have never seen siblings, and may not be able to read them.
        return group.with(List.of(group.last()));
      }
      return fits(group) || group.hasExpired(nowMillis) ? group : group.with(liveOf(group));
    }
    RecordGroup all = wereShown ? united(group) : group;
    // Each write at a higher level replaces all values, so no hidden one can be stored there.
    return keyspace.consistency().isTransactional() || !fits(all)
        ? all.with(List.of(all.last()))
        : all;
  }

  /** Whether the target would refuse a group that it need not store anyway. */
  boolean isExpiredAndUnfit(RecordGroup chosen) {
    return chosen.hasExpired(nowMillis) && !fits(chosen);
  }

  /** Whether clients would see any of a group at this time. */
  boolean showsAnything(RecordGroup group, long millis) {
    KeyPart last = group.last();
    if (group.hasSiblings() && showsSiblings(group)) {
      return !group.hasExpired(millis);
    }
    return RecordGroup.isLive(last.expiryMillis(), millis)
        && (last.isValue()
            || last.elements().stream()
                .anyMatch(one -> RecordGroup.isLive(one.expiryMillis(), millis)));
  }

  private boolean showsSiblings(RecordGroup group) {
    return target.of(group.first().toKey()).conflicts() != Conflicts.NEWEST;
  }

  private boolean fits(RecordGroup group) {
    return limits.refusalOf(group.sizes()) == null;
  }

  private List<KeyPart> liveOf(RecordGroup group) {
    return group.parts().stream()
        .filter(part -> RecordGroup.isLive(part.expiryMillis(), nowMillis))
        .toList();
  }

  /**
   * Concurrent HyperLogLogs count as their union. The target shows only the newest, so that becomes
   * the union. The backup of a keyspace that hides siblings has it already.
   */
  private RecordGroup united(RecordGroup group) {
    List<KeyPart> live = liveOf(group);
    byte[] union =
        live.size() < 2 ? null : HyperLogLogs.unionOf(live.stream().map(KeyPart::value).toList());
    if (union == null) {
      return group;
    }
    List<KeyPart> siblings = new ArrayList<>(group.parts());
    siblings.set(
        siblings.size() - 1,
        new KeyPart(Sibling.STRING, false, true, group.last().expiryMillis(), union, List.of()));
    return group.with(siblings);
  }
}
