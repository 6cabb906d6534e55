package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.ArrayList;
import java.util.List;

/**
 * Commands on one key, in one request. It ends early after one that needs more steps, or when it
 * has done much; the others are then sent again.
 */
record BatchUpdate(List<CommandUpdate> commands) implements CommandUpdate {
  static final UpdateCode OPCODE =
      new UpdateCode(
          90,
          (in, updates) -> new BatchUpdate(in.readList(one -> updates.decode(one.readBytes()))));

  private static final int ENOUGH_ELEMENTS = 1_024;
  private static final int ENOUGH_RESULT_BYTES = 32 << 10;

  /** Yields the results of those that have been executed, one at least. */
  @Override
  public UpdateResult execute(WorkingSet keys) {
    Draft draft = traits().has(Trait.USES_ELEMENTS) ? keys.drafts().get(0) : null;
    List<UpdateResult> results = new ArrayList<>(commands.size());
    long bytes = 0;
    for (CommandUpdate command : commands) {
      UpdateResult result;
      try {
        result = command.execute(keys);
      } catch (CacheMiss miss) {
        prefetch(commands.subList(results.size() + 1, commands.size()), keys.drafts().get(0));
        throw miss;
      }
      results.add(result);
      bytes += results().sizeOf(result);
      UpdateResult own = result instanceof UpdateResult.WithKeys keyed ? keyed.result() : result;
      if (!(own instanceof UpdateResult.Done)
          || bytes > ENOUGH_RESULT_BYTES
          || (draft != null && draft.execution().work() > ENOUGH_ELEMENTS)) {
        break;
      }
    }
    return new UpdateResult.Sequence(results);
  }

  /** So that the disk is asked for all of them at once; unless they want the same, as pops do. */
  private static void prefetch(List<CommandUpdate> later, Draft key) {
    for (int i = 0; i < later.size() && key.execution().work() <= ENOUGH_ELEMENTS; i++) {
      int missing = key.missing();
      try {
        later
            .get(i)
            .execute(
                WorkingSet.ofDrafts(List.of(key.afresh()), key.execution().nowMillis(), false));
      } catch (CacheMiss expected) {
        if (key.missing() == missing) {
          return;
        }
      }
    }
  }

  @Override
  public Traits traits() {
    return Traits.ofSteps(commands, CommandUpdate::traits);
  }

  @Override
  public CommandUpdate inTransaction() {
    return new BatchUpdate(commands.stream().map(CommandUpdate::inTransaction).toList());
  }

  @Override
  public int place() {
    return QueryRequest.ANY_OWNER;
  }

  @Override
  public int valueBytes() {
    return commands.stream().mapToInt(CommandUpdate::valueBytes).sum();
  }

  @Override
  public byte[] encode() {
    return OPCODE
        .begin(valueBytes() + Long.BYTES * commands.size())
        .writeList(commands, (out, command) -> out.writeBytes(command.encode()))
        .finish();
  }
}
