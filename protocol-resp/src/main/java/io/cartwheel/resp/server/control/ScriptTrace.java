package io.cartwheel.resp.server.control;

import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import java.util.ArrayList;
import java.util.List;

/**
 * The lines that MONITOR shows for the commands of one call of a script. They are held until the
 * script has ended, because a transaction that loses a conflict runs it again. Safe for use by all
 * threads.
 */
public final class ScriptTrace implements Call.ScriptListener {
  /** A long script's lines are shown in batches of this size, even though it may yet run again. */
  private static final int MAX_HELD_BYTES = 64 << 10;

  private final Monitors monitors;
  private final CommandTable table;
  private final List<String> held = new ArrayList<>();
  private long heldBytes;

  public ScriptTrace(Monitors monitors, CommandTable table) {
    this.table = table;
    this.monitors = monitors;
  }

  @Override
  public synchronized void onCommand(Call call) {
    CommandSpec command = table.resolve(call.argv());
    if (command != null && monitors.isWatched() && command.isShownToMonitors()) {
      String line = monitors.lineOf(command.name(), call.argv(), call.database(), "lua");
      held.add(line);
      heldBytes += line.length();
    }
    if (heldBytes > MAX_HELD_BYTES) {
      flush();
    }
  }

  @Override
  public synchronized void flush() {
    held.forEach(monitors::show);
    discard();
  }

  @Override
  public synchronized void discard() {
    held.clear();
    heldBytes = 0;
  }
}
