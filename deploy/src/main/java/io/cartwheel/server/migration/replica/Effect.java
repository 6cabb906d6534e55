package io.cartwheel.server.migration.replica;

import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.migration.report.Problem;
import org.jspecify.annotations.Nullable;

/** What the cluster has to do for one command of the source. */
sealed interface Effect {
  Effect NONE = new None();
  Effect RESYNC = new Resync();

  /** Nothing: the command concerns the link, or keys that are not imported. */
  record None() implements Effect {}

  /** A command on keys, which goes into a batch. */
  record Write(LoggedCommand command) implements Effect {}

  /** A command on scripts or functions. It cannot be in a batch, and is safe to repeat. */
  record Code(LoggedCommand command) implements Effect {}

  /** A message for the cluster's subscribers. */
  record Publish(LoggedCommand command) implements Effect {}

  /** Deletes the imported keys of one database, or of all if it is null. */
  record Flush(@Nullable Integer database) implements Effect {}

  /** Only a new snapshot can reproduce the command. */
  record Resync() implements Effect {}

  /** The command cannot be applied, but copying the problem's key again makes up for it. */
  record Recopy(Problem problem) implements Effect {}

  /**
   * The command cannot be applied, and which keys it writes is unknown or they cannot be stored.
   */
  record Lost(Problem problem) implements Effect {}
}
