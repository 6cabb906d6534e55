package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Occasion;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.collection.tree.NotAtHand;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.PendingWrite.Stage;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.request.Notices;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.shard.OwnElements;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The step in which a coordinator runs requests on drafts of their keys, one after the other, and
 * stages what they make. All of that goes to each replica in one message.
 */
final class DraftStep {
  /** After so many elements, or bytes, the loop's other work has its turn. */
  private static final int WORK = 16_384;

  private static final int BYTES = 256 << 10;

  private static final Logger log = LoggerFactory.getLogger(DraftStep.class);

  private final RequestShard shard;
  private final PutRow[] rows;
  private final List<OwnElements.Held> keys;
  private final long nowMillis;
  private final Occasion.Coordinator coordinator;

  /** A row of the key at a place, as it was before the step and is now. */
  private record Changed(int key, Row before, Row after) {}

  private final Map<EntryId, Changed> changed = new LinkedHashMap<>();
  private final List<Runnable> verdicts = new ArrayList<>(0);
  private long work;
  private long bytes;

  /** Whether a request has missed only what others had: so would the next, as pops do. */
  private boolean wantTheSame;

  DraftStep(RequestShard shard, PutRow[] rows, List<OwnElements.Held> keys, long nowMillis) {
    this.shard = shard;
    this.rows = rows;
    this.keys = keys;
    this.nowMillis = nowMillis;
    long maxBytes = new Stamping.Limits(0, shard.settings().rowLimitBytes()).writeBytes() - BYTES;
    this.coordinator =
        new Occasion.Coordinator(
            shard.minter(),
            shard.hybrid(),
            rows[0].owners().preferenceList().indexOf(shard.self()),
            maxBytes);
  }

  /** Returns those that have to wait for another step; the others are on their way. */
  List<PendingWrite> run(List<PendingWrite> writes, Turns turns) {
    List<PendingWrite> done = new ArrayList<>(writes.size());
    List<PendingWrite> left = new ArrayList<>(0);
    long readTime = shard.hybrid().now();
    for (PendingWrite write : writes) {
      (work < WORK && bytes < BYTES && !wantTheSame && tryRun(write) ? done : left).add(write);
    }
    if (!done.isEmpty()) {
      StampedRows all = new StampedRows(shard.ring(), readTime);
      changed.forEach((id, row) -> rows[row.key].onStamped(id, row.before, row.after, all));
      StampedWrites next =
          new StampedWrites(shard, turns, new WriteGroup(done), rows, shard.time().machineNanos());
      next.onStamped(all);
      List<EntryId> ids =
          changed.isEmpty() ? List.of(keys.get(0).key()) : List.copyOf(changed.keySet());
      keys.get(0).whenStored(ids, PutRow.durability(rows), next::onStoredHere);
      next.begin(verdicts);
    }
    return left;
  }

  private boolean tryRun(PendingWrite write) {
    Occasion occasion =
        new Occasion(coordinator, write.write().request(), nowMillis, shard.events().lines());
    int missedBefore = keys.get(0).missing();
    try {
      refuse(write, execute(write, occasion));
    } catch (StepTooLarge tooMuch) {
      refuse(write, Ended.refused(Outcome.TOO_LARGE));
    } catch (NotAtHand missing) {
      if (!occasion.isOverdue()) {
        wantTheSame = keys.get(0).missing() == missedBefore;
        return false;
      }
      refuse(write, Ended.refused(Outcome.BUSY));
    } finally {
      work += occasion.work();
    }
    return true;
  }

  private void refuse(PendingWrite write, @Nullable Ended how) {
    if (how != null) {
      verdicts.add(() -> write.end(how));
    }
  }

  /** Returns why it is refused, or null. */
  private @Nullable Ended execute(PendingWrite write, Occasion occasion) {
    if (write.isLate(shard.time().exactMachineNanos(), shard.hybrid())) {
      return Ended.refused(Outcome.LATE);
    }
    List<Draft> drafts = drafts(occasion);
    List<Update.Event> events = write.events == null ? null : new ArrayList<>();
    for (int k = 0; k < keys.size(); k++) {
      Draft draft = drafts.get(k);
      if (draft.isWrittenBy(occasion.request())) {
        return Ended.noQuorum(0, rows[0].needed(write));
      }
      if (write.update() instanceof Settling) {
        draft.removeExpired();
      } else if (!draft.isSettled()) {
        keys.get(k).onUnsettled();
      }
      if (events != null && draft.expiredElements() > 0 && !write.isQuery()) {
        events.add(new Update.Event(k, Notices.ELEMENTS_EXPIRED));
        if (draft.type() == Draft.NONE && !draft.isOverdue()) {
          events.add(new Update.Event(k, Notices.DELETED));
        }
      }
    }
    byte[] reply = replyOf(write.update(), drafts, events);
    if (reply == null) {
      return Ended.refused(Outcome.DEFECT);
    }
    List<List<Draft.Made>> made = new ArrayList<>(drafts.size());
    for (Draft draft : drafts) {
      made.add(write.isQuery() ? List.of() : draft.finish());
    }
    Ended refusal = refusal(write, made, reply);
    if (refusal == null) {
      occasion.onAccepted();
      write.stage = stage(made) ? Stage.STAMPED : Stage.UNCHANGED;
      if (events != null && !occasion.isAbandoned()) {
        write.onStamped(events);
      }
    }
    return refusal;
  }

  /**
   * Null if the update has a defect. It has touched only its drafts, so that need not stop this
   * node, and then each that it is sent to next.
   */
  private static byte @Nullable [] replyOf(
      Update update, List<Draft> drafts, @Nullable List<Update.Event> events) {
    try {
      return update.run(drafts, events);
    } catch (NotAtHand | StepTooLarge usual) {
      throw usual;
    } catch (RuntimeException defect) {
      log.error("a command on a collection has failed", defect);
      return null;
    }
  }

  /** What is missing of several keys is fetched together. */
  private List<Draft> drafts(Occasion occasion) {
    List<Draft> drafts = new ArrayList<>(keys.size());
    NotAtHand missing = null;
    for (int k = 0; k < keys.size(); k++) {
      try {
        drafts.add(new Draft(keys.get(k), rows[k].keyspace(), occasion));
      } catch (NotAtHand one) {
        missing = one;
      }
    }
    if (missing != null) {
      throw missing;
    }
    return drafts;
  }

  private @Nullable Ended refusal(PendingWrite write, List<List<Draft.Made>> made, byte[] reply) {
    long madeBytes = 0;
    boolean takesSpace = false;
    for (List<Draft.Made> ofKey : made) {
      for (Draft.Made one : ofKey) {
        Row after = one.after().row();
        madeBytes += Message.KeyedRow.sizeOf(one.id(), after);
        takesSpace |= after.hasValueBeside(one.before().row());
      }
    }
    if (Math.max(madeBytes, reply.length) > coordinator.maxBytes()) {
      return Ended.refused(Outcome.TOO_LARGE);
    }
    bytes += madeBytes;
    Ended noSpace = takesSpace ? PutRow.noSpace(rows, write) : null;
    return noSpace != null || write.onDecided(reply) ? noSpace : Ended.refused(Outcome.BUSY);
  }

  /** Returns whether there was anything. */
  private boolean stage(List<List<Draft.Made>> made) {
    boolean any = false;
    for (int k = 0; k < keys.size(); k++) {
      keys.get(k).stage(made.get(k));
      for (Draft.Made one : made.get(k)) {
        any = true;
        changed.merge(
            one.id(),
            new Changed(k, one.before().row(), one.after().row()),
            (first, last) -> new Changed(first.key, first.before, last.after));
      }
    }
    return any;
  }
}
