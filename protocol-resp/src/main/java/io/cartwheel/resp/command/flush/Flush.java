package io.cartwheel.resp.command.flush;

import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.protocol.Reply;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One command's pass over its partitions: which are left, and what its client is told. */
final class Flush {
  /** If this many partitions have failed the whole cluster is failing: the others are not tried. */
  private static final int HOPELESS = 16;

  private final Pass pass;
  private final WriteLedger ledger;
  private final Consumer<Reply> done;
  private final int partitions;

  /** The partitions in which no walk has begun since the command arrived. */
  private final BitSet unbegun = new BitSet();

  private int underWay;
  private int flushed;
  private int failed;
  private @Nullable String refusal;
  private boolean isStopped;

  Flush(Pass pass, PartitionSet scope, WriteLedger ledger, Consumer<Reply> done) {
    this.pass = pass;
    this.ledger = ledger;
    this.done = done;
    scope.list(pass.ringPartitions()).forEach(unbegun::set);
    this.partitions = unbegun.cardinality();
  }

  WriteLedger ledger() {
    return ledger;
  }

  /** The first partition that it needs and that is not among {@code taken}, or -1. */
  int nextBesides(BitSet taken) {
    int next = unbegun.nextSetBit(0);
    while (next >= 0 && taken.get(next)) {
      next = unbegun.nextSetBit(next + 1);
    }
    return next;
  }

  void addUnbegunTo(BitSet all) {
    all.or(unbegun);
  }

  boolean needs(int partition) {
    return unbegun.get(partition);
  }

  void onBegun(int partition) {
    unbegun.clear(partition);
    underWay++;
  }

  void onEnded(PartitionFlush.Outcome outcome) {
    underWay--;
    if (outcome.isComplete()) {
      flushed++;
    } else {
      failed++;
    }
    refusal = refusal != null ? refusal : outcome.refusal();
    if (failed >= HOPELESS || refusal != null) {
      unbegun.clear();
    }
  }

  void stop() {
    isStopped = true;
    unbegun.clear();
  }

  boolean isOver() {
    return underWay == 0 && unbegun.isEmpty();
  }

  Reply reply() {
    if (isStopped) {
      return Reply.err(
          "the flush was ended by RING FLUSH STOP; the keys that it has deleted stay deleted");
    } else if (refusal != null) {
      return new Reply.Error(refusal);
    }
    return flushed == partitions
        ? Reply.OK
        : new Reply.Error(
            "NOQUORUM "
                + (pass.deletes() ? partitions - flushed : partitions)
                + " of "
                + partitions
                + " partitions are left to flush; repeat the command when more nodes are"
                + " reachable");
  }

  void answer() {
    done.accept(reply());
  }
}
