package io.cartwheel.resp.command.script;

import io.cartwheel.resp.protocol.Reply;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The scripts and functions of a node that SCRIPT KILL and FUNCTION KILL may end. Short ones are
 * not among them, so that the commands cannot hit an ordinary script that happens to run. Safe for
 * use by all threads.
 */
final class LongScripts {
  private static final Reply NOT_BUSY =
      new Reply.Error("NOTBUSY No scripts in execution right now.");

  /** A run on a script thread. */
  static final class Run {
    final ScriptCall script;
    final long startMillis;
    private volatile boolean isKilled;

    Run(ScriptCall script, long startMillis) {
      this.script = script;
      this.startMillis = startMillis;
    }

    boolean isKilled() {
      return isKilled;
    }

    /** What its client is told if it was killed. */
    String killedError() {
      return "ERR Script killed by user with "
          + killCommand(script.source().isFunction())
          + "; nothing was written";
    }
  }

  private final Set<Run> runs = new LinkedHashSet<>();

  synchronized void add(Run run) {
    runs.add(run);
  }

  /** Afterwards the run either has been killed or never will be. */
  synchronized void remove(Run run) {
    runs.remove(run);
  }

  /** The function, or the script, that became long first. */
  synchronized @Nullable Run oldest(boolean isFunction) {
    return runs.stream()
        .filter(run -> run.script.source().isFunction() == isFunction)
        .findFirst()
        .orElse(null);
  }

  /** Ends the {@link #oldest}, and returns the reply of the command that asks for it. */
  synchronized Reply killOldest(boolean isFunction) {
    Run oldest = oldest(isFunction);
    if (oldest == null) {
      return runs.isEmpty()
          ? NOT_BUSY
          : new Reply.Error(
              "BUSY what is running can only be ended by " + killCommand(!isFunction));
    }
    runs.remove(oldest);
    oldest.isKilled = true;
    return Reply.OK;
  }

  private static String killCommand(boolean isFunction) {
    return isFunction ? "FUNCTION KILL" : "SCRIPT KILL";
  }
}
