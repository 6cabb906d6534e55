package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.command.update.ScriptReport;
import io.cartwheel.resp.push.TentativeReads;
import org.jspecify.annotations.Nullable;

/**
 * What {@link CommandObserver} needs to know of only a few commands. Plain commands have no notes,
 * and so stay small.
 */
final class CallNotes {
  /** Shared by all commands without notes; never changed. */
  static final CallNotes NONE = new CallNotes();

  /** The number of the command's line in the audit log; 0 for none. */
  long auditSequence;

  /** Null unless the client tracks reads that only the call's end shows. */
  @Nullable TentativeReads reads;

  /** Null unless the command is a script that has run to its end, at a node that reports. */
  @Nullable ScriptReport script;
}
