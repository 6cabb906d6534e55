package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.WakeUp;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.PlanExecutor;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends the short commands that a loop's connections have for one key at the end of a turn as one
 * request: the read-check, and a collection's head, cost more than such a command. No connection
 * waits for another's earlier ones, or loses its retries because of another's. On that loop.
 */
public final class Batches {
  private static final int MAX_COMMANDS = 128;
  private static final int MAX_BYTES = 32 << 10;

  /**
   * A batch with so many is not joined by another connection: one cold row has it all run again.
   */
  private static final int FULL = 32;

  /** A connection's commands on one key, of which none is under way. */
  interface Source {
    Key key();

    PlanExecutor executor();

    /** Those of the first ones that may go together with others; see {@link #canMix}. */
    List<CommandUpdate> alike(int most, long maxBytes);

    /** The first one goes by itself. */
    void sendFirst();

    /** So many have not been carried out, and are to go by themselves. */
    void sendAlone(int count);

    /** The results of the first ones; one at least. */
    void onAnswered(List<Result<UpdateResult>> results);
  }

  private record RemovalPart(Source source, List<CommandUpdate> updates) {
    Caller caller() {
      return source.executor().caller();
    }
  }

  private record Kind(Key key, Access access) {}

  private final EventLoop loop;
  private List<Source> ready = new ArrayList<>();

  public Batches(EventLoop loop) {
    this.loop = loop;
  }

  void onReady(Source source) {
    if (ready.isEmpty()) {
      loop.atTurnEnd(EventLoop.Phase.STAMP, this::sendAll);
    }
    ready.add(source);
  }

  /** From any thread. */
  void onLoop(Runnable task) {
    if (loop.inLoop()) {
      task.run();
    } else {
      loop.handOver(task);
    }
  }

  /** Whether two commands may share a request. Queries and plain SETs stay among themselves. */
  static boolean canMix(Access one, Access other) {
    return one == other || (isComputed(one) && isComputed(other));
  }

  private static boolean isComputed(Access access) {
    return access == Access.ELEMENT_OVERWRITE || access == Access.READ_MODIFY_WRITE;
  }

  private void sendAll() {
    List<Source> all = ready;
    ready = new ArrayList<>();
    Map<Kind, Batch> open = new LinkedHashMap<>();
    for (Source source : all) {
      List<CommandUpdate> updates = source.alike(MAX_COMMANDS, MAX_BYTES);
      if (updates.isEmpty()) {
        source.sendFirst();
        continue;
      }
      Batch batch =
          open.computeIfAbsent(
              new Kind(source.key(), new BatchUpdate(updates).traits().access()), Batch::new);
      batch.add(new RemovalPart(source, updates));
      if (batch.updates.size() >= FULL || batch.bytes >= MAX_BYTES) {
        open.remove(batch.kind);
        batch.send();
      }
    }
    open.values().forEach(Batch::send);
  }

  /** As the caller of its write, it is abandoned as soon as one of its connections is. */
  private final class Batch implements Caller {
    private final Kind kind;
    private final List<RemovalPart> parts = new ArrayList<>(1);
    private final List<CommandUpdate> updates = new ArrayList<>(1);
    private long bytes;

    Batch(Kind kind) {
      this.kind = kind;
    }

    void add(RemovalPart part) {
      parts.add(part);
      for (CommandUpdate update : part.updates) {
        updates.add(update);
        bytes += update.valueBytes();
      }
    }

    void send() {
      Source first = parts.get(0).source;
      if (updates.size() == 1) {
        first.sendFirst();
      } else {
        first
            .executor()
            .onBehalfOf(this)
            .send(
                new Plan.Write(kind.key, new BatchUpdate(updates)),
                result -> onLoop(() -> onAnswered(result)));
      }
    }

    @Override
    public boolean isAbandoned() {
      for (RemovalPart part : parts) {
        if (part.caller().isAbandoned()) {
          return true;
        }
      }
      return false;
    }

    @Override
    public void onHeldUp(long nanos) {
      parts.forEach(part -> part.caller().onHeldUp(nanos));
    }

    @Override
    public void onWoken(WakeUp wakeUp) {
      parts.forEach(part -> part.caller().onWoken(wakeUp));
    }

    /** All its connections are on one loop, which reads their sockets together. */
    @Override
    public boolean isUpToDate() {
      return parts.get(0).caller().isUpToDate();
    }

    @Override
    public void whenUpToDate(Runnable task) {
      parts.get(0).caller().whenUpToDate(task);
    }

    private void onAnswered(Result<UpdateResult> all) {
      List<Result<UpdateResult>> results = resultsOf(all);
      int from = 0;
      for (RemovalPart part : parts) {
        int to = Math.min(results.size(), from + part.updates.size());
        if (from < to) {
          part.source.onAnswered(results.subList(from, to));
        } else {
          // In another batch it might come too late again.
          part.source.sendAlone(results.isEmpty() ? part.updates.size() : 1);
        }
        from = to;
      }
    }

    /** None if together they were too much, or one may have spoilt it for all. */
    private List<Result<UpdateResult>> resultsOf(Result<UpdateResult> all) {
      Failure failure = all.failure();
      if (failure == null && all.value() instanceof UpdateResult.Sequence sequence) {
        return sequence.results().stream()
            .map(one -> new Result<>(one, null, all.owners()))
            .toList();
      }
      if (failure instanceof Failure.TooLarge
          || failure instanceof Failure.TransactionTooLarge
          || failure instanceof Failure.Defect
          || failure instanceof Failure.Abandoned
          || failure instanceof Failure.NoSpace) {
        return List.of();
      }
      return Collections.nCopies(updates.size(), all);
    }
  }
}
