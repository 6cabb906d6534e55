package io.cartwheel.resp.command.script;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandKeys;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.update.ScriptReport;
import io.cartwheel.resp.metrics.SlowLog;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.AccessedKeys;
import io.cartwheel.resp.push.AccessedKeys.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Collects the {@link ScriptReport} of one run of a script. On the thread of that run. */
final class ScriptRecorder {
  /** The latest so many slow commands of a script are reported. */
  private static final int MAX_SLOW_COMMANDS = 32;

  private static final class Tally {
    private final String name;
    private long calls;
    private long failed;
    private long nanos;

    Tally(String name) {
      this.name = name;
    }
  }

  private final LongSupplier clockNanos;
  private final long slowMicros;
  private final long begunNanos;

  /** A list, because a script calls few different commands. */
  private final List<Tally> tallies = new ArrayList<>(2);

  private final List<ScriptReport.SlowCommand> slowCommands = new ArrayList<>(0);
  private final @Nullable AccessedKeys accessed;
  private long commandBegunNanos;

  ScriptRecorder(Reporting wanted, LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
    this.slowMicros = wanted.slowMicros();
    this.accessed = wanted.wantsKeys() ? new AccessedKeys() : null;
    this.begunNanos = clockNanos.getAsLong();
  }

  void onBegun() {
    commandBegunNanos = clockNanos.getAsLong();
  }

  void onAnswered(CommandSpec spec, Call command, Reply reply) {
    long nanos = clockNanos.getAsLong() - commandBegunNanos;
    Tally tally = tallyOf(spec.name());
    tally.calls++;
    tally.failed += reply instanceof Reply.Error ? 1 : 0;
    tally.nanos += nanos;
    if (NANOSECONDS.toMicros(nanos) >= slowMicros) {
      if (slowCommands.size() == MAX_SLOW_COMMANDS) {
        slowCommands.remove(0);
      }
      slowCommands.add(
          new ScriptReport.SlowCommand(
              SlowLog.abridged(command.argv()), NANOSECONDS.toMicros(nanos)));
    }
    if (accessed != null) {
      CommandKeys.addTo(accessed, spec, command);
    }
  }

  private Tally tallyOf(String name) {
    for (int i = 0; i < tallies.size(); i++) {
      if (tallies.get(i).name.equals(name)) {
        return tallies.get(i);
      }
    }
    Tally first = new Tally(name);
    tallies.add(first);
    return first;
  }

  /** Once, after the run. */
  ScriptReport finish(ScriptCall script) {
    List<ScriptReport.Tally> commands = new ArrayList<>(tallies.size());
    for (Tally one : tallies) {
      commands.add(
          new ScriptReport.Tally(one.name, one.calls, one.failed, NANOSECONDS.toMicros(one.nanos)));
    }
    List<Access> declared = accessed == null ? List.of() : takeAccesses(accessed, script.keys());
    return new ScriptReport(
        NANOSECONDS.toMicros(clockNanos.getAsLong() - begunNanos),
        commands,
        slowCommands,
        declared,
        accessed == null || accessed.isEmpty() ? null : accessed);
  }

  private static List<Access> takeAccesses(AccessedKeys from, List<Key> keys) {
    List<Access> accesses = new ArrayList<>(keys.size());
    keys.forEach(key -> accesses.add(Objects.requireNonNullElse(from.remove(key), Access.NONE)));
    return accesses;
  }
}
