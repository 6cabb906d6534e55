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
import io.cartwheel.resp.push.Channels;
import io.cartwheel.resp.push.ClusterChannels;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One run of a transaction as its script thread sees it: a command that lacks a lock or a row
 * suspends the thread until that has arrived. On that thread.
 */
final class TransactionKeys implements ScriptKeys {
  /** They ask the replicas, and cannot be told of uncommitted writes as a scan can. */
  private static final Set<String> COUNTS_COMMITTED_KEYS = Set.of("dbsize", "randomkey", "info");

  /** These commands wait for each page on the script's thread, and answer before they return. */
  private static final Set<String> SCANS = Set.of("keys", "scan");

  private final TransactionRun<UpdateResult> run;
  private final ScriptThreads threads;
  private final Call call;
  private final UncommittedKeys uncommitted = new UncommittedKeys();
  private final KeyReadAhead readAhead;
  private final FamilyReadAhead families;

  /** The run is one instant to its scripts, so the nodes are asked once for each channel. */
  private final Map<ScriptChannel, Long> receivers = new HashMap<>();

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
      FamilyReadAhead families) {
    this.families = families;
    this.readAhead = new KeyReadAhead(locked);
    this.run = run;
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
    if (followsWrites && COUNTS_COMMITTED_KEYS.contains(spec.name())) {
      // No client sees this error: the commands of a batch that fails run one by one.
      throw new Halt("ERR '" + spec.name() + "' is not possible in a batch");
    }
    if (spec.name().equals("object|idletime")) {
      touches = touches != null ? touches : new RunTouches(call);
      touches.onIdleTime(command.key());
    }
    uncommitted.refresh(this::read);
    NodeCall atNode = new NodeCall(command, call, uncommitted, Objects.requireNonNull(scans));
    Plan plan = spec.plan(atNode);
    if (plan instanceof Plan.Local local) {
      return local.reply();
    }
    Plan.Task task =
        plan instanceof Plan.Refined refined
            ? refined.refine().apply(ScriptExecutor.run(refined.read(), this))
            : (Plan.Task) plan;
    if (!SCANS.contains(spec.name())) {
      return threads.await(task.begin());
    }
    AtomicReference<Reply> reply = new AtomicReference<>();
    task.begin().accept(reply::set);
    atNode.scans().onAnswered();
    return Objects.requireNonNull(reply.get());
  }

  @Override
  public long countReceivers(ScriptChannel channel) {
    Long count = receivers.get(channel);
    if (count == null) {
      onCommand.run();
      Channels.Kind kind = channel.isSharded() ? Channels.Kind.SHARD : Channels.Kind.CHANNEL;
      ClusterChannels cluster = call.services().clusterChannels();
      count = threads.<Long>await(done -> cluster.countReceivers(kind, channel.name(), done));
      receivers.put(channel, count);
    }
    return count;
  }

  private Reading read(Key key) {
    return ((UpdateResult.Read) execute(List.of(key), new AtomicStep.Read(0).update())).reading();
  }
}
