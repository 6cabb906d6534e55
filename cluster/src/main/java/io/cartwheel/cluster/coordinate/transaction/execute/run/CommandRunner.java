package io.cartwheel.cluster.coordinate.transaction.execute.run;

import io.cartwheel.cluster.collection.Completeness;
import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.RemoteKey;
import io.cartwheel.cluster.collection.SharedDraft;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Turns;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.AttemptClock;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.DiskReserve;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.LinkedSites;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Executes an attempt's commands on drafts of its {@link Workspace}, and belongs to the same
 * thread. A command takes effect as a whole, or throws and leaves no change.
 */
public final class CommandRunner {
  /** A command on a key costs about as much as so many elements. */
  private static final int KEY_WORK = 8;

  /** After so many elements and commands, the loop's other work has its turn. */
  private static final int TURN_WORK = KEY_WORK * Turns.KEYS;

  private final Workspace workspace;
  private final RequestShard shard;
  private final AttemptClock time;
  private final SharedDrafts shared;
  private final int clusterVersion;
  private final Completeness completeness;
  private final LinkedSites sites;
  private final ToLongFunction<Key> reserveBytes;

  /** The keys of the last command: its own in their order, then the undeclared ones. */
  private final List<WorkspaceKey> used = new ArrayList<>();

  /** Null while there are none, as in most clusters. */
  private @Nullable Set<Key> writtenAtHome;

  /** Whether the last command may change its keys. */
  private boolean isWrite;

  private @Nullable Key inTransit;
  private long changes;
  private long work;

  public CommandRunner(ExecutorShard executor, Workspace workspace) {
    Ring ring = executor.shard().ring();
    this.workspace = workspace;
    this.shard = executor.shard();
    this.time = workspace.time();
    this.shared = new SharedDrafts(workspace, executor.memory().limitBytes());
    this.clusterVersion = ring.clusterVersion();
    this.completeness = ring.completeness();
    this.sites = ring.sites();
    this.reserveBytes = key -> DiskReserve.bytes(ring, workspace.entryOf(key));
  }

  /** Whether the cluster still has the version by which it executes commands. */
  public boolean isOfPresentVersion() {
    return clusterVersion == shard.ring().clusterVersion();
  }

  /** Whether it has kept its loop busy for long enough. */
  public boolean isTurnOver() {
    return work >= TURN_WORK;
  }

  public void onNewTurn() {
    work = 0;
  }

  /** A context for one command, whose keys are loaded. */
  ExecutionContext newContext(List<Key> of, RequestId request, long maxBytes) {
    WorkspaceKey first = workspace.entryOf(of.get(0));
    // A strict key has no concurrent writes, so every coordinator can give the IDs of Redis.
    int place =
        first.replicas().keyspace().isStrict()
            ? 0
            : Math.max(0, first.replicas().owners().preferenceList().indexOf(first.coordinator()));
    ExecutionContext context =
        new ExecutionContext(
            new ExecutionContext.Coordinator(
                RemoteKey.DOTS,
                shard.hybrid(),
                place,
                maxBytes,
                clusterVersion,
                sites.ownNumber(),
                completeness,
                shard.settings().blocks(),
                shard.thresholds()),
            request,
            time.instantMillis());
    context.limitReserve(reserveBytes);
    return context;
  }

  /**
   * Executes a command on keys that are loaded, and keeps its changes unless it throws.
   *
   * @param maxKeys that it may use, with the undeclared ones
   * @param isShared whether it uses the drafts of earlier commands, and leaves its own open
   * @throws CacheMiss having noted what is to be loaded or fetched
   */
  <T> T execute(
      List<Key> of, Update<T> update, ExecutionContext context, int maxKeys, boolean isShared) {
    used.clear();
    ValueNeed need = ValueNeed.of(update);
    isWrite = update.traits().access() != Access.QUERY;
    try {
      List<Draft> drafts = new ArrayList<>(of.size());
      forEachDraft(of, need, context, isShared, (key, draft) -> drafts.add(draft));
      if (update.traits().has(Trait.REMOVES_EXPIRED)) {
        drafts.forEach(Draft::removeExpired);
      }
      WorkingSet set =
          WorkingSet.ofTransaction(
              drafts,
              context.nowMillis(),
              // A client may have subscribed while the attempt waited for its locks.
              shard.events().areWanted(),
              (more, reader) -> readUndeclared(more, need, context, maxKeys, reader));
      if (need == ValueNeed.PARTS && isAnyValuePartial()) {
        set.guardPartialValues(this::requireWholeValues);
      }
      set.addExpiryEvents();
      T result = update.execute(set);
      keep(drafts, context);
      if (set.events() != null && !context.isAbandoned()) {
        set.events().forEach(event -> workspace.addEvent(of.get(event.key()), event.number()));
      }
      return result;
    } catch (CacheMiss miss) {
      shared.rollBack(used);
      used.stream()
          .filter(key -> key.missesElements() || key.missesValue())
          .distinct()
          .forEach(workspace::onMissed);
      throw miss;
    } catch (RuntimeException failure) {
      shared.rollBack(used);
      throw failure;
    } finally {
      work += context.work() + (long) KEY_WORK * used.size();
      noteWritesInTransit();
      shared.limitMemory(used);
      used.forEach(workspace::recount);
    }
  }

  private void noteWritesInTransit() {
    for (WorkspaceKey key : used) {
      inTransit = key.hasMetWritesInTransit() ? key.key() : inTransit;
    }
  }

  /** The last key as in {@link RemoteKey#hasMetWritesInTransit}; null if there is none. */
  public @Nullable Key keyInTransit() {
    return inTransit;
  }

  private boolean isAnyValuePartial() {
    for (WorkspaceKey key : used) {
      if (key.lacksValue()) {
        return true;
      }
    }
    return false;
  }

  /**
   * A script starts again after each miss, so the first inner command that lacks a whole value
   * fetches those of all the script's keys.
   */
  private void requireWholeValues(List<Draft> drafts) {
    if (drafts.stream().anyMatch(draft -> workspace.entryOf(draft.key()).lacksValue())) {
      used.stream().filter(WorkspaceKey::lacksValue).forEach(WorkspaceKey::wantWholeValue);
      throw new CacheMiss();
    }
  }

  /** Keeps a command's changes. Whatever may throw comes before the first key takes them. */
  private void keep(List<Draft> drafts, ExecutionContext context) {
    List<List<Draft.Made>> made = new ArrayList<>(drafts.size());
    boolean hasChanges = false;
    for (int k = 0; k < drafts.size(); k++) {
      SharedDraft open = draftToLeaveOpen(used.get(k));
      made.add(open != null ? List.of() : drafts.get(k).finish());
      if (open != null ? open.isChangedByCommand() : !made.get(k).isEmpty()) {
        requireWritable(drafts.get(k));
        hasChanges = true;
      }
    }
    changes += hasChanges ? 1 : 0;
    for (int k = 0; k < drafts.size(); k++) {
      WorkspaceKey key = used.get(k);
      SharedDraft open = draftToLeaveOpen(key);
      if (open != null) {
        open.end();
      } else {
        key.apply(drafts.get(k), made.get(k));
      }
      if (drafts.get(k).takeMayWake() && !context.isAbandoned()) {
        workspace.filled().add(key);
      }
      key.copy().onExecuted();
      time.onExecuted(key, drafts.get(k), context);
    }
  }

  private static @Nullable SharedDraft draftToLeaveOpen(WorkspaceKey key) {
    SharedDraft draft = key.sharedDraft();
    return draft != null && draft.canStayOpen() ? draft : null;
  }

  /** The keys of the last command, the undeclared ones included. */
  List<Key> usedKeys() {
    return used.stream().map(WorkspaceKey::key).distinct().toList();
  }

  /** A working copy and a draft take kilobytes, so each key has them only while it is read. */
  private void readUndeclared(
      List<Key> of, ValueNeed need, ExecutionContext context, int maxKeys, Consumer<Draft> reader) {
    if (used.size() + of.size() > maxKeys) {
      throw new StepTooLarge();
    }
    forEachDraft(
        of,
        need,
        context,
        false,
        (key, draft) -> {
          reader.accept(draft);
          key.dropUnchangedCopy();
        });
  }

  /** Throws only after all have been tried, so that what they miss is fetched together. */
  private void forEachDraft(
      List<Key> of,
      ValueNeed need,
      ExecutionContext context,
      boolean isShared,
      BiConsumer<WorkspaceKey, Draft> action) {
    if (!workspace.require(of, need)) {
      throw new CacheMiss();
    }
    CacheMiss miss = null;
    for (Key key : of) {
      WorkspaceKey locked = workspace.entryOf(key);
      used.add(locked);
      workspace.onUsed(locked);
      try {
        if (!workspace.provideValue(locked, need, isWrite)) {
          throw new CacheMiss();
        }
        Draft draft = isShared ? shared.open(locked, context) : locked.newDraft(context);
        time.onRead(locked);
        noteExpiry(locked, context.nowMillis());
        action.accept(locked, draft);
      } catch (CacheMiss one) {
        miss = one;
      }
    }
    if (miss != null) {
      throw miss;
    }
  }

  /** The copy lacks the changes of an open draft, but a draft is closed when its key expires. */
  private void noteExpiry(WorkspaceKey key, long instantMillis) {
    SharedDraft open = key.sharedDraft();
    if (shard.events().areWanted() && (open == null || !open.isChanged())) {
      long expiryMillis = Lifetimes.endedMillis(key.copy().head(), instantMillis);
      if (expiryMillis != Lifetimes.NEVER && key.onFoundExpired(expiryMillis)) {
        workspace.addExpiry(key.key(), expiryMillis);
      }
    }
  }

  /** Every site removes expired fields, also where a command only reads their key. */
  private void requireWritable(Draft draft) {
    if (draft.isMaintenance()) {
      return;
    }
    String reason = sites.readOnlyReason(draft.key());
    if (reason != null) {
      throw new ReadOnlyException(reason);
    }
    if (sites.homeName(draft.key()) != null) {
      writtenAtHome = writtenAtHome == null ? new LinkedHashSet<>() : writtenAtHome;
      writtenAtHome.add(draft.key());
    }
  }

  /** Whether this site is still the home of the keys that were written as such. */
  public boolean isStillHome() {
    if (writtenAtHome == null) {
      return true;
    }
    // After a pause, a peer's lock can arrive before the news that it had given this node up.
    return !shard.hasJustWoken()
        && !sites.mayHaveMissedMove()
        && writtenAtHome.stream().allMatch(key -> sites.readOnlyReason(key) == null);
  }

  /** Grows with every command that changes a key or raises an event. */
  public long changes() {
    return changes + workspace.eventCount();
  }

  /** No command follows: the working copies get the changes of all open drafts. */
  public void finish() {
    shared.closeAll();
  }
}
