package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.transaction.BatchBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which commands are repeated when their batch may or may not have committed.
 *
 * <p>A retry keeps the time of the batch, so a SET or DEL spares all that was written since. That
 * would include the retry of an earlier command on its key. Several SETs of a key therefore share
 * one retry, which writes the last value. Any other earlier write of that key stays in doubt.
 */
final class BatchInDoubt {
  /** The overwrites that always answer OK. */
  private static final Set<String> SETS = Set.of("set", "setex", "psetex", "mset");

  private BatchInDoubt() {}

  /**
   * Gives each write of the batch a retry or an error. A retry must not undo a later write that
   * stays in doubt. A read runs again unless it could see a later write.
   */
  static void resolve(
      Failure.NoQuorum doubt,
      List<BatchMember> members,
      List<BatchBuilder.Part> parts,
      boolean hasUndeclaredKeys) {
    Failure ofRead =
        new Failure.NoQuorum(doubt.answered(), doubt.needed(), doubt.waitedMillis(), false);
    WrittenKeys later = new WrittenKeys();
    WrittenKeys laterInDoubt = new WrittenKeys();
    List<PendingCall> replacing = new ArrayList<>();
    for (int i = members.size() - 1; i >= 0; i--) {
      PendingCall call = members.get(i).call();
      BatchBuilder.Part part = parts.get(i);
      boolean mayUseAnyKey = call.order() == Order.SCRIPT && hasUndeclaredKeys;
      if (part.mayWrite()) {
        // The higher levels execute even an overwrite at most once.
        boolean mayRetry =
            part.onlyOverwrites()
                && doubt.executedTime() != 0
                && !call.precedence.isOrdered()
                && !laterInDoubt.mayInclude(call.keys(), false);
        call.solo = mayRetry ? retryOf(members.get(i), doubt, replacing) : null;
        if (call.solo == null) {
          call.solo = SoloRun.refusal(Failures.reply(doubt));
          laterInDoubt.add(call.keys(), mayUseAnyKey);
        } else if (part.replacesKeys()) {
          replacing.add(call);
        }
        later.add(call.keys(), mayUseAnyKey);
      } else if (part.hasSteps() && later.mayInclude(call.keys(), mayUseAnyKey)) {
        call.solo = SoloRun.refusal(Failures.reply(ofRead));
      }
    }
  }

  /**
   * @param replacing the later commands that overwrite whole keys, and are retried
   */
  private static @Nullable SoloRun retryOf(
      BatchMember member, Failure.NoQuorum doubt, List<PendingCall> replacing) {
    PendingCall call = member.call();
    for (PendingCall later : replacing) {
      if (!Collections.disjoint(later.keys(), call.keys())) {
        boolean isSameSet =
            SETS.contains(call.name())
                && SETS.contains(later.name())
                && call.keys().equals(later.keys());
        return isSameSet ? later.solo : null;
      }
    }
    return SoloRun.retry(member.plans().get(0), doubt);
  }

  /** The keys of some writes. Those of a script may be any. */
  private static final class WrittenKeys {
    private final Set<Key> known = new HashSet<>();
    private boolean hasUnknown;

    void add(List<Key> keys, boolean andUnknown) {
      known.addAll(keys);
      hasUnknown |= andUnknown;
    }

    boolean mayInclude(List<Key> keys, boolean orUnknown) {
      return hasUnknown || (orUnknown ? !known.isEmpty() : !Collections.disjoint(known, keys));
    }
  }
}
