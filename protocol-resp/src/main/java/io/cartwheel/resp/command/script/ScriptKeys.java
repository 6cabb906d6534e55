package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Touch;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/** The data as one run of a script sees it: at a coordinator, or in a transaction. */
interface ScriptKeys {
  /** It stands still while the script runs. */
  long nowMillis();

  Keyspace keyspaceOf(Key key);

  /** The active one at the node that runs the script. */
  int clusterVersion();

  /** This command follows, perhaps in several updates. */
  void beginCommand(Call command);

  /** That command has ended. */
  default void endCommand(Reply reply) {}

  /**
   * @param keys without duplicates
   */
  UpdateResult execute(List<Key> keys, CommandUpdate update);

  /** Carries out a command that reads the client's node or the whole cluster, such as KEYS. */
  Reply runAtNode(CommandSpec spec, Call call);

  /** What PUBLISH answers: the subscribers at all nodes that a message would reach. */
  long countReceivers(ScriptChannel channel);

  /** As {@link Call#touch}. A run at a coordinator leaves this to the script's end. */
  default void touch(List<Key> used, Touch touch) {}
}
