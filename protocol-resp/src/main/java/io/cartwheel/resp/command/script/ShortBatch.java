package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.plan.AtomicStep;
import io.cartwheel.resp.command.transaction.TransactionUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Consecutive short scripts of one connection on keys of one slot. They are one step at the
 * coordinator, like a MULTI, so they keep their order and share a read-check, a commit and the
 * messages. On the connection's loop.
 */
final class ShortBatch {
  private static final int MAX_SCRIPTS = 32;
  private static final int MAX_BYTES = 64 << 10;

  private final List<Evaluation> scripts = new ArrayList<>();
  private long bytes;

  /** Of a script that is to try the short path. */
  ShortBatch(Evaluation first) {
    scripts.add(first);
    bytes = sizeOf(first);
  }

  List<Evaluation> scripts() {
    return scripts;
  }

  /** Adds the next such script, if it can go along. */
  boolean tryAdd(Evaluation next) {
    Evaluation first = scripts.get(0);
    if (!isBatchable(first)
        || !isBatchable(next)
        || !SingleStep.shareCoordinator(next.write.keys().get(0), first.write.keys().get(0))
        || scripts.size() == MAX_SCRIPTS
        || bytes + sizeOf(next) > MAX_BYTES) {
      return false;
    }
    scripts.add(next);
    bytes += sizeOf(next);
    return true;
  }

  private static long sizeOf(Evaluation script) {
    return script.sizeBytes() + script.update.preferringDigest().call().source().body().length;
  }

  /** A script that only reads needs no write quorum, which a batch would ask for. */
  private static boolean isBatchable(Evaluation script) {
    return !script.runsAlone && !script.write.keys().isEmpty() && !script.update.isQuery();
  }

  /**
   * @param then gets the {@code Sequence} of their results; after any other result but a failure,
   *     none of them has changed anything
   */
  void run(Consumer<UpdateResult> then) {
    Map<Key, Integer> indices = new LinkedHashMap<>();
    List<AtomicStep> steps = new ArrayList<>(scripts.size());
    for (Evaluation script : scripts) {
      int[] own =
          script.write.keys().stream()
              .mapToInt(key -> indices.computeIfAbsent(key, absent -> indices.size()))
              .toArray();
      steps.add(new AtomicStep.Write(own, script.update.preferringDigest()));
    }
    Evaluation first = scripts.get(0);
    first.send(
        new TransactionUpdate(steps, SingleStep.maxValueBytes(first.call.maxValueSizeBytes())),
        List.copyOf(indices.keySet()),
        then);
  }
}
