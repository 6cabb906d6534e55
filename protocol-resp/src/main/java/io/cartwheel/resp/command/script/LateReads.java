package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.ScriptReport;
import io.cartwheel.resp.push.AccessedKeys;
import io.cartwheel.resp.push.TentativeReads;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys that one run of a transaction has read for a tracking client before they were tracked,
 * as with the undeclared keys of a script. They are tracked before the commit, and then validated:
 * a change that came before the owners began to watch makes the transaction run again. On the
 * script thread.
 */
final class LateReads {
  private record Read(TentativeReads of, Key key) {}

  private final List<Read> reads = new ArrayList<>(0);

  void add(ScriptUpdate script, ScriptReport report) {
    TentativeReads tracked = script.reporting() == null ? null : script.reporting().reads();
    if (tracked != null) {
      AccessedKeys accessed = new AccessedKeys();
      report.addKeysTo(accessed, script.call().keys());
      accessed.read().stream()
          .filter(tracked::lacks)
          .forEach(key -> reads.add(new Read(tracked, key)));
    }
  }

  /** Suspends the thread until the owners have answered. The run may be aborted by then. */
  void track(TransactionRun<?> run, ScriptThreads threads) {
    if (reads.isEmpty()) {
      return;
    }
    long readMillis = run.nowMillis();
    Fanout.Step track = (i, end) -> reads.get(i).of.trackSince(reads.get(i).key, readMillis, end);
    threads.suspend(resume -> Fanout.run(reads.size(), Plan.Each.AT_ONCE, track, resume));
    threads.suspend(run::validate);
  }
}
