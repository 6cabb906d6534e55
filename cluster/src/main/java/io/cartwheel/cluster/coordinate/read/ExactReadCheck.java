package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.collection.StoredKey;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.ReadMessages.ElementsChecked;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether this node's copies of strict keys show whole transactions. Repair brings a
 * transaction's rows one by one, so a copy can show a part of it. But each committed transaction
 * has locked this node or one of the owners that a read asks, and an unlocked one of those has all
 * its rows. On the shard's loop only.
 */
@NullMarked
final class ExactReadCheck {
  /** All that a key holds. */
  private record Contents(Row head, long digest) {
    boolean isSameAs(Row otherHead, long otherDigest) {
      return digest == otherDigest
          && head.sameDots(otherHead)
          && head.elements().equals(otherHead.elements());
    }
  }

  private final RequestShard shard;
  private final PinnedKeys held;

  /** What each key held when it was last seen unlocked; null where that is not known. */
  private final @Nullable Contents[] unlocked;

  /** Whether all were seen so before this round's questions. */
  private boolean precedesAnswers;

  private List<ElementsChecked> answers = List.of();

  ExactReadCheck(RequestShard shard, PinnedKeys held) {
    this.shard = shard;
    this.held = held;
    this.unlocked = new Contents[held.replicas().size()];
  }

  /** The other owners are about to be asked. */
  void onRound() {
    precedesAnswers = true;
    answers = List.of();
    for (int k = 0; k < unlocked.length; k++) {
      precedesAnswers &= noteIfUnlocked(k);
    }
    if (unlocked.length == 1 && isLocked(0)) {
      // On a hot key, the next transaction has the lock again before the answers are here.
      shard.awaitUnlock(held.get(0).key(), this::onUnlocked, () -> {});
    }
  }

  private void onUnlocked() {
    if (!held.isReleased() && !precedesAnswers) {
      noteIfUnlocked(0);
    }
  }

  void onAnswers(List<ElementsChecked> told) {
    answers = told;
  }

  /** Whether this node's copies, repaired up to this round's answers, show whole transactions. */
  boolean areWhole() {
    boolean areUnchanged = true;
    for (int k = 0; k < unlocked.length; k++) {
      Contents before = unlocked[k];
      Contents now = contentsOf(k);
      areUnchanged &= before != null && now != null && before.isSameAs(now.head, now.digest);
    }
    if (areUnchanged && precedesAnswers) {
      return true;
    }
    // Equal copies need no order in time, but those of several keys could be of different moments.
    precedesAnswers = false;
    if (unlocked.length > 1 || !(areUnchanged || noteIfUnlocked(0))) {
      return false;
    }
    Contents own = Objects.requireNonNull(unlocked[0]);
    return answers.stream().allMatch(told -> own.isSameAs(told.head(), told.state().digest()));
  }

  private boolean isLocked(int k) {
    return shard.locks().get(held.get(k).key()) != null;
  }

  private boolean noteIfUnlocked(int k) {
    Contents now = isLocked(k) ? null : contentsOf(k);
    if (now != null) {
      unlocked[k] = now;
    }
    return now != null;
  }

  private @Nullable Contents contentsOf(int k) {
    LocalElements.Held key = held.get(k);
    try {
      StoredRow head = key.find(key.key(), StoredKey.Use.READ);
      return head == null ? null : new Contents(head.row(), key.index().digest());
    } catch (CacheMiss miss) {
      return null;
    }
  }
}
