package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.FeatureGate;
import io.cartwheel.resp.command.Touch;
import io.cartwheel.resp.command.plan.AtomicStep;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.protocol.Reply;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One run of a transaction as its script thread sees it: a command that lacks a lock or a row
 * suspends the thread until that has arrived. On that thread.
 */
final class TransactionKeys implements ScriptKeys {

  private final TransactionRun<UpdateResult> run;
  private final ScriptThreads threads;
  private final Call call;
  private final UncommittedKeys uncommitted;
  private final KeyReadAhead readAhead;
  private final FamilyReadAhead families;

  private final ScriptCounts counts;

  /** Whether a scan has yet to take the {@link TransactionRun#SCAN_LOCK}. */
  private boolean needsScanLock;

  private Runnable onCommand = () -> {};
  private Set<Key> declared = Set.of();
  private boolean hasUsedUndeclared;
  private @Nullable RunTouches touches;

  /** Null outside scripts. */
  private @Nullable ScriptScans scans;

  /** False outside scripts, where steps such as the check of WATCH compare versions. */
  private boolean sharesDrafts;

  /** Whether earlier commands of a pipeline have written in this run. */
  private boolean followsWrites;

  /**
   * @param call the client's, which has started the transaction
   * @param locked the keys with which that has begun
   */
  TransactionKeys(
      TransactionRun<UpdateResult> run,
      ScriptThreads threads,
      Call call,
      List<Key> locked,
      FamilyReadAhead families,
      ScriptCounts counts,
      boolean mayWrite) {
    this.counts = counts;
    this.needsScanLock = mayWrite;
    this.families = families;
    this.readAhead = new KeyReadAhead(locked);
    this.run = run;
    this.uncommitted = new UncommittedKeys(run::existedBefore);
    this.threads = threads;
    this.call = call;
  }

  /**
   * @param following how many steps of the transaction come after the script
   * @param listener run before each of its commands
   */
  void beginScript(ScriptCall script, int following, Runnable listener, ScriptScans itsScans) {
    scans = itsScans;
    readAhead.onScript(script.words().subList(script.keyCount(), script.words().size()), following);
    families.onScript();
    onCommand = listener;
    declared = new HashSet<>(script.keys());
    hasUsedUndeclared = false;
  }

  /** In a batch: the next command of the pipeline begins, and must see all earlier writes. */
  void beginBatchedCommand() {
    followsWrites = !uncommitted.isEmpty();
  }

  /** Whether the latest script has. */
  boolean hasUsedUndeclared() {
    return hasUsedUndeclared;
  }

  List<Key> written() {
    return uncommitted.all();
  }

  @Override
  public long nowMillis() {
    return run.nowMillis();
  }

  @Override
  public Keyspace keyspaceOf(Key key) {
    return call.keyspaceOf(key);
  }

  /**
   * @throws Halt if the node has yet to learn it; an ordinary error would commit the earlier writes
   */
  @Override
  public int clusterVersion() {
    if (call.clusterVersion() < DataFormat.OLDEST_SERVED) {
      String starting = FeatureGate.startingReason(call.services().ring());
      if (starting != null) {
        throw new Halt(Failures.notReady(starting).text());
      }
    }
    return call.clusterVersion();
  }

  @Override
  public void beginCommand(Call command) {
    List<Key> keys = command.keys();
    sharesDrafts = !mayShowVersions(command);
    onCommand.run();
    boolean areDeclared = declared.containsAll(keys);
    hasUsedUndeclared |= !areDeclared;
    // DEL, for one, has an update per key, and would wait for each lock in turn.
    boolean hasMissed = !run.expect(keys);
    run.expect(readAhead.onCommand(keys, hasMissed));
    if (!areDeclared) {
      families.onCommand(command.name(), keys, hasMissed);
    }
  }

  /** A token must cover the batch's earlier writes, and none of its later ones. */
  private static boolean mayShowVersions(Call command) {
    byte[][] argv = command.argv();
    for (int i = 2; i < argv.length; i++) {
      if (Args.is(argv[i], "CONTEXT")) {
        return true;
      }
    }
    return command.name().equals("ring|explain");
  }

  /** The steps that follow are not a script's commands, even if its last one has thrown. */
  void endScript() {
    families.onScriptEnded();
    scans = null;
    sharesDrafts = false;
  }

  @Override
  public void endCommand(Reply reply) {
    readAhead.onReply(reply);
  }

  /**
   * @throws Halt if the command has failed, or the run has been aborted
   */
  @Override
  public UpdateResult execute(List<Key> keys, CommandUpdate update) {
    Result<UpdateResult> result;
    while ((result = tryExecute(keys, update)) == null) {
      threads.suspend(run::fetch);
    }
    Failure failure = result.failure();
    if (failure != null) {
      throw new Halt(Failures.reply(failure).text());
    }
    if (!update.isQuery()) {
      uncommitted.onWritten(keys);
    }
    return result.value();
  }

  private @Nullable Result<UpdateResult> tryExecute(List<Key> keys, CommandUpdate update) {
    return sharesDrafts ? run.tryExecuteShared(keys, update) : run.tryExecute(keys, update);
  }

  @Override
  public void touch(List<Key> used, Touch touch) {
    if (touches == null) {
      call.touch(used, touch);
    } else {
      touches.touch(used, touch);
    }
  }

  /** Null unless the run has read an idle time. */
  @Nullable RunTouches touches() {
    return touches;
  }

  @Override
  public Reply runAtNode(CommandSpec spec, Call command) {
    if (WalkUpdate.NAMES.contains(spec.name())) {
      return walk(
          new WalkUpdate(spec, command.argv(), command.database(), command.protocolVersion()),
          Objects.requireNonNull(scans));
    } else if (followsWrites && spec.name().equals("info")) {
      // No client sees this error: the commands of a batch that fails run one by one.
      throw new Halt("ERR 'info' is not possible in a batch");
    } else if (spec.name().equals("object|idletime")) {
      touches = touches != null ? touches : new RunTouches(call);
      touches.onIdleTime(command.key());
    } else if (spec.name().startsWith("pubsub|") && !spec.name().endsWith("|help")) {
      counts.holdFor(command);
    }
    Plan plan =
        spec.plan(
            new NodeCall(
                spec.name(),
                command.argv(),
                command.database(),
                command.keys(),
                command.protocolVersion(),
                call,
                uncommitted,
                Objects.requireNonNull(scans)));
    if (plan instanceof Plan.Local local) {
      return local.reply();
    }
    Plan.Task task =
        plan instanceof Plan.Refined refined
            ? refined.refine().apply(ScriptExecutor.run(refined.read(), this))
            : (Plan.Task) plan;
    return threads.await(task.begin());
  }

  /** Such a command waits for each page on this thread, and answers before it returns. */
  Reply walk(WalkUpdate command, ScriptScans pages) {
    run.requireNoEarlierChanges();
    if (needsScanLock) {
      read(TransactionRun.SCAN_LOCK);
    }
    uncommitted.refresh(this::read);
    // A count is corrected by what the written keys held before, so nobody else may change them.
    if (needsScanLock || (command.isCount() && !uncommitted.isEmpty())) {
      threads.suspend(run::validate);
    }
    needsScanLock = false;
    if (run.isAborted()) {
      throw new Halt(Failures.ABORTED.text());
    }
    CommandSpec spec = command.spec();
    Plan plan =
        spec.plan(
            new NodeCall(
                spec.name(),
                command.argv(),
                command.database(),
                List.of(),
                command.protocolVersion(),
                call,
                uncommitted,
                pages));
    if (plan instanceof Plan.Local local) {
      return local.reply();
    }
    AtomicReference<Reply> reply = new AtomicReference<>();
    ((Plan.Task) plan).begin().accept(reply::set);
    pages.onAnswered();
    return Objects.requireNonNull(reply.get());
  }

  @Override
  public long countReceivers(ScriptChannel channel) {
    onCommand.run();
    return counts.countReceivers(channel);
  }

  private Reading read(Key key) {
    return ((UpdateResult.Read) execute(List.of(key), new AtomicStep.Read(0).update())).reading();
  }
}
