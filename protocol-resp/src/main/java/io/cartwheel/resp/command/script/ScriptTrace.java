package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Services;
import java.util.ArrayList;
import java.util.List;

/**
 * The lines that MONITOR shows for the commands of one call of a script. They are held until the
 * script has ended, because a transaction that loses a conflict runs it again. Safe for use by all
 * threads.
 */
final class ScriptTrace {
  /** A long script's lines are shown in batches of this size, even though it may yet run again. */
  private static final int MAX_HELD_BYTES = 64 << 10;

  private final Services.MonitorFeed monitors;
  private final List<String> held = new ArrayList<>();
  private long heldBytes;

  ScriptTrace(Services.MonitorFeed monitors) {
    this.monitors = monitors;
  }

  synchronized void add(CommandSpec command, Call call) {
    if (monitors.isWatched() && command.isShownToMonitors()) {
      String line = monitors.lineOf(command.name(), call.argv(), call.database(), "lua");
      held.add(line);
      heldBytes += line.length();
    }
    if (heldBytes > MAX_HELD_BYTES) {
      flush();
    }
  }

  synchronized void flush() {
    held.forEach(monitors::show);
    discard();
  }

  synchronized void discard() {
    held.clear();
    heldBytes = 0;
  }
}
