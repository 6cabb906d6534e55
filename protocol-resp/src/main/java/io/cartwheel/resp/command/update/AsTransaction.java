package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;

/**
 * An update that is too large for one step. It runs as a transaction even if its keys share a slot,
 * so that only memory limits it.
 */
public record AsTransaction(CommandUpdate update) implements UpdateWrapper {
  @Override
  public UpdateResult execute(WorkingSet keys) {
    return update.execute(keys);
  }

  @Override
  public Traits traits() {
    return update.traits().with(Trait.USES_UNDECLARED_KEYS);
  }

  @Override
  public byte[] encode() {
    throw new IllegalStateException("a transaction runs at its client's node");
  }

  @Override
  public CommandUpdate around(CommandUpdate other) {
    return new AsTransaction(other);
  }
}
