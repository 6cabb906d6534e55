package io.cartwheel.cluster.coordinate.transaction.execute.run;

import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Turns;
import io.cartwheel.cluster.coordinate.transaction.execute.load.WorkspaceLoader;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.FixedBody;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Fetches the elements of large collections for many commands at once. When a command misses some,
 * it and the commands behind it in the batch go through a {@link DryRun}, and what they all miss is
 * fetched. That is repeated until nothing is missing, because a row can lead to further pages, as a
 * member's score does. Otherwise each command would take those round trips alone, while the keys
 * are locked.
 *
 * <p>A command is part of only one such window. If it needs something else in its real run, as a
 * random pop does, it fetches that by itself. On the attempt's loop only.
 */
@NullMarked
public final class Lookahead {
  /** Enough for a row, and then for several descents of the index. */
  private static final int MAX_FETCHES = 12;

  private final List<BatchMember<?>> members;
  private final Workspace workspace;
  private final CommandRunner runner;
  private final WorkspaceLoader loader;
  private final EventLoop loop;
  private final Threshold windowSteps;
  private final Supplier<RequestId> ids;

  /** The steps that no window has covered yet, up to {@link #next}. */
  private final ArrayDeque<DryRun.Step> upcoming = new ArrayDeque<>(0);

  private long next;
  private boolean hasGuessed;

  public Lookahead(
      ExecutorShard executor,
      List<BatchMember<?>> members,
      Workspace workspace,
      CommandRunner runner,
      WorkspaceLoader loader) {
    this.members = members;
    this.workspace = workspace;
    this.runner = runner;
    this.loader = loader;
    this.loop = executor.shard().loop();
    this.windowSteps = executor.shard().thresholds().get(ClusterThreshold.LOOKAHEAD_STEPS);
    this.ids = executor.ids();
  }

  /** Positions order the commands of a batch. */
  private static long position(int member, long command) {
    return (long) member << Integer.SIZE | command;
  }

  private static int memberAt(long position) {
    return (int) (position >> Integer.SIZE);
  }

  /**
   * As {@link WorkspaceLoader#fetch}.
   *
   * @param member the index of the running member
   * @param command how many commands that member has executed
   */
  public void fetch(int member, long command, Runnable then) {
    long running = position(member, command);
    if (workspace.missesElements()
        && members.get(member).readsAhead()
        && members.get(member).request().fixedBody() != null
        && tryOpenWindow(running)) {
      dryRun(running, 0, then);
    } else {
      loader.fetch(then);
    }
  }

  /**
   * Whether it may have fetched what no command needs. A dry run does not see the changes of a step
   * that has missed something, and rewrites no collection.
   */
  public boolean hasGuessed() {
    return hasGuessed;
  }

  /** Returns false if the running command has been in a window, or would be alone in one. */
  private boolean tryOpenWindow(long running) {
    dropBefore(running);
    next = Math.max(next, running);
    if (upcoming.isEmpty() ? next > running : upcoming.element().position() > running) {
      return false;
    }
    while (memberAt(next) < members.size() && !windowSteps.isReachedBy(upcoming.size())) {
      addNextCommand();
    }
    return upcoming.size() > 1;
  }

  private void dropBefore(long position) {
    while (!upcoming.isEmpty() && upcoming.element().position() < position) {
      upcoming.remove();
    }
  }

  private void addNextCommand() {
    int index = (int) next;
    FixedBody<?> body = members.get(memberAt(next)).request().fixedBody();
    if (body != null && index < body.commandCount()) {
      Update.Command command = body.command(index);
      List<Update.Command> steps = command.update().stepsOn(command.keys());
      for (Update.Command step : steps.isEmpty() ? List.of(command) : steps) {
        upcoming.add(new DryRun.Step(next, step));
      }
      next++;
    } else {
      next = position(memberAt(next) + 1, 0);
    }
  }

  /**
   * @param fetches how many this window has taken
   */
  private void dryRun(long running, int fetches, Runnable then) {
    if (workspace.aborted() != null || !workspace.hasAmpleMemory()) {
      loader.fetch(then);
      return;
    }
    hasGuessed = true;
    DryRun run = new DryRun(workspace, runner, members.get(memberAt(running)).id(ids));
    int covered = run.execute(upcoming, windowSteps.value());
    if (run.isFutile()) {
      dropBefore(running + 1);
      loader.fetch(then);
      return;
    }
    if (workspace.missesElements() && fetches < MAX_FETCHES) {
      loader.fetch(() -> Turns.next(loop, () -> dryRun(running, fetches + 1, then)));
      return;
    }
    for (int i = 0; i < covered; i++) {
      upcoming.remove();
    }
    if (tryOpenWindow(running)) {
      // A command of many steps begins again after each miss, so all its steps are covered first.
      Turns.next(loop, () -> dryRun(running, 0, then));
    } else {
      loader.fetch(then);
    }
  }
}
