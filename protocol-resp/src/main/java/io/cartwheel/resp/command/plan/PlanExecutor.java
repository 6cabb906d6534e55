package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.plan.Plan.Join;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.protocol.Reply;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/** Carries out plans. Safe for use by all threads. */
public final class PlanExecutor {
  private final Coordinator coordinator;
  private final FrontMetrics metrics;
  private final Consumer<Key> onMiss;
  private final WriteLedger ledger;

  /**
   * @param onMiss told of each key that is read and does not exist
   * @param ledger told of each write
   */
  public PlanExecutor(
      Coordinator coordinator, FrontMetrics metrics, Consumer<Key> onMiss, WriteLedger ledger) {
    this.onMiss = onMiss;
    this.coordinator = coordinator;
    this.metrics = metrics;
    this.ledger = ledger;
  }

  /** Begins a plan and returns; the reply may come before that or later. */
  public void run(Plan plan, Recipient to) {
    if (plan instanceof Plan.Single single) {
      runSingle(single, to);
    } else if (plan instanceof Plan.Steps steps) {
      runSingle(steps.first(), reply -> onStep(steps, reply, to));
    } else if (plan instanceof Plan.Pages pages) {
      to.acceptPages(pages);
    } else if (plan instanceof Plan.Local local) {
      to.accept(answer(local));
    } else if (plan instanceof Plan.Each each) {
      runEach(each, to);
    } else if (plan instanceof Plan.Combine combine) {
      new CombinedReads(this::runSingle, combine, to).run();
    } else if (plan instanceof Plan.Task task) {
      task.begin().accept(to);
    } else if (plan instanceof Plan.Waiting waiting) {
      waiting.task().begin().accept(to);
    } else if (plan instanceof Plan.Script script) {
      script.alone().begin().accept(to);
    } else {
      throw new AssertionError(plan);
    }
  }

  /** No more of these pages are wanted. If that gets lost, what is kept for them goes later. */
  public void release(Plan.Pages pages) {
    runSingle(pages.release(), reply -> {});
  }

  private void onStep(Plan.Steps steps, Reply reply, Recipient to) {
    Plan next = steps.sequel().after(reply);
    if (next == null) {
      to.accept(reply);
    } else {
      run(next, to);
    }
  }

  /** The reply to a single part needs no joining, unless an array is wanted. */
  private void runEach(Plan.Each each, Recipient to) {
    if (each.parts().size() == 1 && each.join() != Join.ARRAY) {
      runSingle(each.parts().get(0), to);
    } else {
      new JoinedReplies(this::runSingle, each, to).run();
    }
  }

  private void runSingle(Plan.Single plan, Consumer<Reply> to) {
    if (plan instanceof Plan.Read read) {
      read(read, to);
    } else if (plan instanceof Plan.Write write) {
      write(write, to);
    } else {
      throw new AssertionError(plan);
    }
  }

  private void read(Plan.Read read, Consumer<Reply> to) {
    coordinator.get(
        new GetRequest(read.key(), read.r()), result -> to.accept(replyToRead(read, result)));
  }

  private Reply replyToRead(Plan.Read read, Result<Reading> result) {
    if (result.failure() != null) {
      return Failures.reply(result.failure());
    }
    onLookedUp(read.key(), result.value().exists());
    return read.view().of(read.key(), result.value());
  }

  private void write(Plan.Write write, Consumer<Reply> to) {
    List<Key> keys = write.keys();
    boolean answersValue = write.update().answersValue();
    boolean isLookup = isLookup(write);
    send(write, result -> to.accept(onWritten(keys, isLookup, answersValue, result)));
  }

  /**
   * Sends a write and does nothing else; for one that stands for the first steps of several plans.
   */
  public void send(Plan.Write write, Consumer<Result<byte[]>> done) {
    if (write.update().isQuery()) {
      write.update().send(coordinator, write.keys(), done);
    } else {
      coordinator.write(request(write), done);
    }
  }

  /** Goes on with a plan whose first step, a write, has had this result. */
  public void goOn(Plan.Steps steps, Result<byte[]> result, Recipient to) {
    Plan.Write write = (Plan.Write) steps.first();
    onStep(steps, onWritten(write.keys(), isLookup(write), false, result), to);
  }

  private static boolean isLookup(Plan.Write write) {
    return write.update().isQuery() && write.update().place() < 0;
  }

  private Reply onWritten(
      List<Key> keys, boolean isLookup, boolean answersValue, Result<byte[]> result) {
    ledger.note(keys, result);
    if (isLookup) {
      onQueried(keys, result);
    }
    return answersValue ? replyWithValue(result) : replyToWrite(result);
  }

  private void onQueried(List<Key> keys, Result<byte[]> result) {
    if (result.failure() == null) {
      BitSet missed = ReplyBytes.missed(result.value());
      for (int k = 0; k < keys.size(); k++) {
        onLookedUp(keys.get(k), !missed.get(k));
      }
    }
  }

  private void onLookedUp(Key key, boolean exists) {
    metrics.lookedUp(exists);
    if (!exists) {
      onMiss.accept(key);
    }
  }

  private static WriteRequest<byte[]> request(Plan.Write write) {

    if (write.past() != null) {
      return WriteRequest.context(write.keys(), write.update(), write.past(), write.w());
    }
    return write.update().isPlain()
        ? WriteRequest.plain(write.keys(), write.update(), write.w())
        : WriteRequest.readModifyWrite(write.keys(), write.update(), write.w());
  }

  private static Reply replyToWrite(Result<byte[]> result) {
    return Failures.orReply(result, ReplyBytes::decode);
  }

  private Reply replyWithValue(Result<byte[]> result) {
    Reply reply = replyToWrite(result);
    if (!(reply instanceof Reply.Error)) {
      metrics.lookedUp(reply instanceof Reply.Bulk);
    }
    return reply;
  }

  private static Reply answer(Plan.Local local) {
    try {
      return local.answer().get();
    } catch (ReplyException e) {
      return e.reply();
    }
  }
}
