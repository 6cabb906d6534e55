package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * A command on all keys, as a step of a {@link ScriptTransaction}. It needs a thread, on which it
 * waits for its pages.
 */
@NullMarked
record WalkUpdate(CommandSpec spec, byte[][] argv, int database, int protocolVersion)
    implements CommandUpdate {
  static final Set<String> NAMES = Set.of("keys", "scan", "dbsize", "randomkey");

  boolean isCount() {
    return spec.name().equals("dbsize");
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    throw new IllegalStateException("a walk needs a script thread");
  }

  @Override
  public Traits traits() {
    return Traits.QUERY.with(Trait.USES_UNDECLARED_KEYS);
  }

  @Override
  public byte[] encode() {
    throw new IllegalStateException("a transaction runs at its client's node");
  }
}
