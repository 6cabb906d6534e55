package io.cartwheel.resp.command.importer;

import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateWrapper;

/**
 * An update that always runs in a transaction at this node, even if all keys share a slot. A write
 * within one slot would be weaker: while a node is suspended, a key can have two coordinators.
 */
@FunctionalInterface
interface TransactionStep extends CommandUpdate {
  @Override
  default Traits traits() {
    return Traits.READ_MODIFY_WRITE.with(Trait.USES_ELEMENTS).with(Trait.USES_UNDECLARED_KEYS);
  }

  @Override
  default byte[] encode() {
    throw new IllegalStateException("a step of a transaction stays at its node");
  }

  /** A step that checks its keys before it executes a command. */
  interface Wrapper extends TransactionStep, UpdateWrapper {
    @Override
    default Traits traits() {
      return update()
          .traits()
          .with(Access.READ_MODIFY_WRITE)
          .without(Trait.IGNORES_VALUES)
          .with(Trait.USES_ELEMENTS)
          .with(Trait.USES_UNDECLARED_KEYS);
    }
  }
}
