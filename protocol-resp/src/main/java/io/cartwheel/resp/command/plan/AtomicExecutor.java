package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Carries out plans inside one atomic update, where nothing may wait or take several requests. It
 * turns each plan into {@link AtomicStep}s, and their results into the reply. A script executes
 * each step at once; EXEC collects the steps of all its commands, and sends them to the
 * coordinator.
 */
public abstract class AtomicExecutor {
  private final ReplyGrowth growth = new ReplyGrowth();

  /**
   * Adds the steps of a plan.
   *
   * @return makes the plan's reply, once the steps have been executed
   */
  public final Supplier<Reply> add(Plan plan) {
    return switch (plan) {
      case Plan.Read read -> addRead(read);
      case Plan.Write write -> addWrite(write);
      case Plan.Each each -> addEach(each);
      case Plan.Combine combine -> addCombine(combine);
      case Plan.Steps steps -> add(steps.atOnce());
      case Plan.Refined refined -> addRead(refined.cautious());
      case Plan.Waiting waiting -> add(waiting.atOnce());
      case Plan.Local local -> addLocal(local);
      case Plan.Pages _, Plan.Deferred _, Plan.Task _, Plan.Script _ -> this::unsupported;
    };
  }

  private Supplier<Reply> addRead(Plan.Read read) {
    List<ByteRange> ranges = read.view().ranges();
    if (ranges != null && ranges.isEmpty()) {
      Supplier<Reading> reading = read(AtomicStep.Read.ofMetadata(indexOf(read.key())));
      if (read.view() instanceof Plan.TimedView timed) {
        LongSupplier instant = instant();
        return () -> timed.at().apply(reading.get(), instant.getAsLong());
      }
      return () -> show(read, reading.get());
    } else if (read.r() != 0) {
      return this::unsupported;
    }
    CommandUpdate query = read.view() instanceof Plan.RemoteView remote ? remote.query() : null;
    Supplier<UpdateResult> result =
        addStep(
            new AtomicStep.Read(
                indexOf(read.key()), ranges, reading -> show(read, reading), query));
    return () ->
        result.get() instanceof UpdateResult.Read whole
            ? growth.show(whole.reading(), () -> show(read, whole.reading()))
            : result.get().reply();
  }

  private Supplier<Reply> addWrite(Plan.Write write) {
    if (write.past() != null || !accepts(write)) {
      return this::unsupported;
    }
    Supplier<UpdateResult> result = write(write);
    return () -> result.get().reply();
  }

  private Supplier<Reply> addEach(Plan.Each each) {
    List<Supplier<Reply>> parts = each.parts().stream().map(this::add).toList();
    return () -> each.join(parts.stream().map(Supplier::get).toArray(Reply[]::new));
  }

  private Supplier<Reply> addCombine(Plan.Combine combine) {
    Plan.Combination combination = combine.begin().get();
    List<Supplier<Reading>> readings =
        combine.keys().stream().map(key -> read(new AtomicStep.Read(indexOf(key)))).toList();
    return () -> {
      for (int i = 0; i < readings.size(); i++) {
        combination.take(i, readings.get(i).get());
      }
      return combination.reply();
    };
  }

  private Supplier<Reply> addLocal(Plan.Local local) {
    if (local.answer() instanceof Plan.TimedAnswer timed) {
      LongSupplier instant = instant();
      return () -> timed.at().apply(instant.getAsLong());
    }
    return local::reply;
  }

  private Supplier<Reading> read(AtomicStep.Read step) {
    Supplier<UpdateResult> result = addStep(step);
    return () -> ((UpdateResult.Read) result.get()).reading();
  }

  /** Adds the step of a write that has been {@linkplain #accepts accepted}. */
  protected final Supplier<UpdateResult> write(Plan.Write write) {
    int[] indices = new int[write.keys().size()];
    Arrays.setAll(indices, k -> indexOf(write.keys().get(k)));
    return addStep(new AtomicStep.Write(indices, write.update().inTransaction()));
  }

  /** Returns where the instant of the steps is going to be, once they have been executed. */
  protected abstract LongSupplier instant();

  /** The index of a key in the working set. */
  protected abstract int indexOf(Key key);

  /** Executes a step, now or later, and returns where its result is going to be. */
  protected abstract Supplier<UpdateResult> addStep(AtomicStep step);

  /** Whether this write is possible here; if so, its step follows. */
  protected abstract boolean accepts(Plan.Write write);

  /** The error for a plan that is not. */
  protected abstract Reply unsupported();

  /** The reply to a read. */
  protected Reply show(Plan.Read read, Reading reading) {
    return read.view().of(read.key(), reading);
  }
}
