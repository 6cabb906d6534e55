package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.lua.Meter;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A run of a script on an event loop, on the drafts of its declared keys. It cannot wait and must
 * be brief, so it throws {@link Exceeded} when the script needs more. No clock is involved: a cold
 * or busy machine makes no difference.
 */
final class ShortPath implements ScriptKeys, Meter.Supervisor {
  /** As a {@link Meter} counts: a few milliseconds of Lua, or several hundred commands. */
  static final long MAX_WORK = 128 << 10;

  /**
   * After a cache miss the coordinator starts the script again, as it does any command. For a loop
   * over many cold rows that would take quadratic time, so only early misses are handled that way.
   */
  private static final int MAX_COMMANDS_BEFORE_MISS = 16;

  private final WorkingSet keys;
  private final Map<Key, Integer> indices = new HashMap<>();
  private final long workBefore;
  private int commands;

  /** The script has to run as a transaction. */
  static final class Exceeded extends RuntimeException {
    private static final long serialVersionUID = 1;

    Exceeded() {
      super(null, null, false, false);
    }
  }

  /**
   * @param workBefore of the earlier scripts of the same MULTI, which share the bound
   */
  ShortPath(WorkingSet keys, long workBefore) {
    this.keys = keys;
    this.workBefore = workBefore;
    for (Draft draft : keys.drafts()) {
      indices.put(draft.key(), indices.size());
    }
  }

  @Override
  public void onWork(long work) {
    if (workBefore + work > MAX_WORK) {
      throw new Halt(new Exceeded());
    }
  }

  @Override
  public long nowMillis() {
    return keys.nowMillis();
  }

  @Override
  public Keyspace keyspaceOf(Key key) {
    return keys.drafts().get(indexOf(key)).keyspace();
  }

  @Override
  public int clusterVersion() {
    int version =
        keys.size() == 0 ? 0 : keys.drafts().get(0).execution().coordinator().clusterVersion();
    // A new coordinator may still be activating the version that the client's node has waited for.
    if (version < DataFormat.OLDEST_SERVED) {
      throw new Exceeded();
    }
    return version;
  }

  @Override
  public void beginCommand(Call command) {
    commands++;
  }

  @Override
  public UpdateResult execute(List<Key> ofUpdate, CommandUpdate update) {
    if (update.traits().has(Trait.USES_UNDECLARED_KEYS)) {
      throw new Exceeded();
    }
    int[] subset = new int[ofUpdate.size()];
    Arrays.setAll(subset, k -> indexOf(ofUpdate.get(k)));
    try {
      return keys.execute(update, subset);
    } catch (CacheMiss miss) {
      throw commands <= MAX_COMMANDS_BEFORE_MISS ? miss : new Exceeded();
    }
  }

  @Override
  public Reply runAtNode(CommandSpec spec, Call call) {
    throw new Exceeded();
  }

  @Override
  public long countReceivers(ScriptChannel channel) {
    throw new Exceeded();
  }

  private int indexOf(Key key) {
    Integer index = indices.get(key);
    if (index == null) {
      throw new Exceeded();
    }
    return index;
  }
}
