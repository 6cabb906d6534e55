package io.cartwheel.resp.command.importer;

import io.cartwheel.resp.command.update.CommandUpdate;

/**
 * An update that always runs in a transaction at this node, even if all keys share a slot. A write
 * within one slot would be weaker: while a node is suspended, a key can have two coordinators.
 */
@FunctionalInterface
interface TransactionStep extends CommandUpdate.OfElements {
  @Override
  default boolean usesUndeclaredKeys() {
    return true;
  }

  @Override
  default byte[] encode() {
    throw new IllegalStateException("a step of a transaction stays at its node");
  }
}
