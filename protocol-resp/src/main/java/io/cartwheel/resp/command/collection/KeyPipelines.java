package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.PlanExecutor;
import io.cartwheel.resp.command.plan.Plans;
import io.cartwheel.resp.command.plan.Recipient;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a connection's commands in their order, key by key. They travel in {@link Batches}.
 * On the connection's loop.
 */
public final class KeyPipelines {
  private final PlanExecutor executor;
  private final Batches batches;
  private final Map<Key, OfKey> byKey = new HashMap<>();

  public KeyPipelines(PlanExecutor executor, Batches batches) {
    this.executor = executor;
    this.batches = batches;
  }

  /**
   * Whether to give such a command to {@link #run}, if it has one key and does not wait. Short
   * commands on collections gain by batching across connections; any other write only within its
   * pipeline.
   *
   * @param followsWrite whether an earlier write of its connection on that key has not ended
   */
  public static boolean takes(CommandSpec spec, boolean followsWrite) {
    return (followsWrite && spec.isWrite())
        || (spec.handler() instanceof CollectionCommand && spec.has("fast"));
  }

  /** As {@link PlanExecutor#run}, after the earlier ones on the key. */
  public void run(Key key, Plan plan, Recipient to) {
    OfKey queue = byKey.get(key);
    if (queue == null) {
      queue = new OfKey(key);
      byKey.put(key, queue);
      batches.onReady(queue);
    }
    queue.commands.add(new Command(plan, to));
  }

  private record Command(Plan plan, Recipient to) {
    /** What it begins with; null if it cannot go with others. */
    Plan.@Nullable Write write() {
      return Plans.sharableWrite(plan);
    }
  }

  /** The commands on a key that have not been carried out. */
  private final class OfKey implements Batches.Source {
    private final Key key;
    private final ArrayDeque<Command> commands = new ArrayDeque<>(1);

    /** So many go one by one. */
    private int alone;

    OfKey(Key key) {
      this.key = key;
    }

    @Override
    public Key key() {
      return key;
    }

    @Override
    public PlanExecutor executor() {
      return executor;
    }

    @Override
    public List<CommandUpdate> alike(int most, long maxBytes) {
      List<CommandUpdate> updates = new ArrayList<>(Math.min(most, commands.size()));
      long bytes = 0;
      for (Command command : commands) {
        Plan.Write write = alone > 0 ? null : command.write();
        CommandUpdate update = write == null ? null : write.update();
        bytes += update == null ? 0 : update.valueBytes();
        if (update == null
            || (!updates.isEmpty()
                && !Batches.canMix(update.traits().access(), updates.get(0).traits().access()))
            || bytes > maxBytes
            || updates.size() == most) {
          break;
        }
        updates.add(update);
      }
      return updates;
    }

    @Override
    public void sendFirst() {
      alone = Math.max(0, alone - 1);
      Command next = commands.remove();
      executor.run(next.plan, new Last(next.to));
    }

    @Override
    public void sendAlone(int count) {
      alone = count;
      sendFirst();
    }

    @Override
    public void onAnswered(List<Result<UpdateResult>> results) {
      for (int i = 0; i < results.size(); i++) {
        Command command = commands.remove();
        executor.onWritten(
            command.plan,
            Objects.requireNonNull(command.write()),
            results.get(i),
            i == results.size() - 1 ? new Last(command.to) : command.to);
      }
    }

    /** Takes the reply of the last command that is under way. */
    private final class Last implements Recipient {
      private final Recipient to;

      Last(Recipient to) {
        this.to = to;
      }

      @Override
      public void accept(Reply reply) {
        to.accept(reply);
        batches.onLoop(this::end);
      }

      @Override
      public void acceptArray(List<? extends Plan> items) {
        to.acceptArray(items);
        batches.onLoop(this::end);
      }

      @Override
      public void acceptPages(Plan.Pages pages) {
        to.acceptPages(pages);
        batches.onLoop(this::end);
      }

      @Override
      public void onLongWait() {
        to.onLongWait();
      }

      private void end() {
        if (commands.isEmpty()) {
          byKey.remove(key);
        } else {
          batches.onReady(OfKey.this);
        }
      }
    }
  }
}
