package io.cartwheel.cluster.coordinate.transaction.execute;

import io.cartwheel.cluster.collection.Completeness;
import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Excerpt;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.RemoteKey;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.request.RequestEvents;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.LinkedSites;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.version.ErasedValues;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys that an attempt has read, with its changes to them. It belongs to the thread that runs a
 * member's commands, and between them to the attempt's loop. Only {@link #abort} and {@link
 * #aborted} are for any thread.
 */
final class Workspace {
  /** A command on a key costs about as much as so many elements. */
  private static final int KEY_WORK = 8;

  /** After so many elements and commands, the loop's other work has its turn. */
  private static final int TURN_WORK = KEY_WORK * Turns.KEYS;

  /** Beyond so many keys, memory counts for more than the time to copy a key again. */
  private static final int MANY_KEYS = 256;

  private static final int EVENT_BYTES = 32;

  /** Omitting so short a value would save little beside what its key takes. */
  private static final int SHORT_VALUE_BYTES = 256;

  private final KeySources sources;
  private final HybridClock clock;
  private final AttemptClock time;
  private final int clusterVersion;
  private final int sharedVersion;
  private final Completeness completeness;
  private final LinkedSites sites;
  private final ExecutorMemory.Account memory;
  private final boolean wantsEvents;
  private final AtomicReference<@Nullable Abort> aborted = new AtomicReference<>();
  private final Map<Key, WorkspaceKey> keys = new LinkedHashMap<>();
  private final Set<WorkspaceKey> toLoad = new LinkedHashSet<>();
  private final List<WorkspaceKey> toValidate = new ArrayList<>();
  private final List<WorkspaceKey> toFetch = new ArrayList<>(0);
  private final List<Key> eventKeys = new ArrayList<>(0);
  private final List<Update.Event> events = new ArrayList<>(0);

  /** The keys of the last command: its own in their order, then the undeclared ones. */
  private final List<WorkspaceKey> used = new ArrayList<>();

  /** Null while there are none, as in most clusters. */
  private @Nullable Set<Key> writtenAtHome;

  private int loadedKeys;
  private long changes;
  private long work;

  Workspace(KeySources sources, ExecutorMemory.Account memory, AttemptClock time) {
    RequestShard shard = sources.executor().shard();
    Ring ring = shard.ring();
    this.sources = sources;
    this.clock = shard.hybrid();
    this.time = time;
    this.clusterVersion = ring.clusterVersion();
    this.sharedVersion = ring.sharedVersion();
    this.completeness = ring.completeness();
    this.sites = ring.sites();
    this.memory = memory;
    this.wantsEvents = shard.events().areWanted();
  }

  AttemptClock time() {
    return time;
  }

  /** The first cause counts. */
  void abort(Abort why) {
    aborted.compareAndSet(null, why);
  }

  /** Null while it may commit. */
  @Nullable Abort aborted() {
    return aborted.get();
  }

  private void recount(WorkspaceKey key) {
    count(key.recount(keys.size() > MANY_KEYS));
  }

  private void count(long bytes) {
    abortFor(memory.add(bytes));
  }

  /** As {@link ExecutorMemory.Account#resizeBody}; aborts if there is no memory. */
  void resizeBody(long fromBytes, long toBytes) {
    abortFor(memory.resizeBody(fromBytes, toBytes));
  }

  private void abortFor(Abort.@Nullable Cause cause) {
    if (cause != null) {
      abort(Abort.of(cause));
    }
  }

  long usedBytes() {
    return memory.usedBytes();
  }

  /** The key's entry, which need not be loaded. */
  WorkspaceKey entryOf(Key key) {
    WorkspaceKey entry = keys.get(key);
    if (entry == null) {
      entry = sources.route(key, keys.size() > Turns.KEYS);
      keys.put(key, entry);
    }
    return entry;
  }

  /** These keys are going to be loaded. */
  void declare(Collection<Key> wanted, ValueNeed need) {
    for (Key key : wanted) {
      entryOf(key).addNeed(need);
    }
  }

  /** The key is to be loaded without its value if that is longer. */
  long maxValueBytes(WorkspaceKey key) {
    return switch (key.need()) {
      case NONE -> SHORT_VALUE_BYTES;
      case UNKNOWN -> Math.max(SHORT_VALUE_BYTES, speculativeBytes(key));
      case ALL -> Long.MAX_VALUE;
    };
  }

  /**
   * The longest value to load before a command asks for it. From another node, a longer one would
   * cost more than the round trip that it may save.
   */
  private long speculativeBytes(WorkspaceKey key) {
    long share = memory.speculativeBytes() / Math.max(1, keys.size() - loadedKeys);
    return key.source() == WorkspaceKey.Source.OWN_REPLICA
        ? share
        : Math.min(share, ByteBudget.SMALL_BYTES);
  }

  /**
   * Loads those of the keys that this node has in memory, and notes the others; returns whether
   * there are none.
   */
  boolean require(List<Key> wanted, ValueNeed need) {
    boolean areLoaded = true;
    for (int k = 0; k < wanted.size(); k++) {
      WorkspaceKey key = entryOf(wanted.get(k));
      key.addNeed(need);
      areLoaded &= require(key);
    }
    return areLoaded;
  }

  boolean require(WorkspaceKey key) {
    if (key.isLoaded()) {
      return true;
    }
    if (aborted() != null || toLoad.contains(key) || !sources.tryLoad(key, maxValueBytes(key))) {
      toLoad.add(key);
      return false;
    }
    onLoaded(key);
    return true;
  }

  private void onLoaded(WorkspaceKey key) {
    loadedKeys++;
    time.onLoaded(key);
    recount(key);
  }

  List<WorkspaceKey> takeKeysToLoad() {
    return drain(toLoad);
  }

  /** Those that commands have read, and that no quorum has locked. */
  List<WorkspaceKey> takeKeysToValidate() {
    return drain(toValidate);
  }

  boolean isValidated() {
    return toValidate.isEmpty() && !time.isLate();
  }

  /**
   * A late attempt is aborted only here, so that it has found all the keys that the next one needs.
   */
  void onValidated() {
    time.onValidated();
    if (time.isLate()) {
      abort(lateness());
    }
  }

  Abort lateness() {
    return Abort.late(
        keys.values().stream().filter(WorkspaceKey::isUsed).map(WorkspaceKey::key).toList());
  }

  List<WorkspaceKey> takeKeysToFetch() {
    return drain(toFetch);
  }

  private static List<WorkspaceKey> drain(Collection<WorkspaceKey> keys) {
    List<WorkspaceKey> taken = keys.isEmpty() ? List.of() : List.copyOf(keys);
    keys.clear();
    return taken;
  }

  /** Returns false if the snapshot is known to be stale. */
  boolean onGranted(WorkspaceKey key, TransactionMessages.Granted grant) {
    if (key.source() != WorkspaceKey.Source.QUORUM
        && ErasedValues.areIn(grant.head(), sources.executor().shard().hybrid().expiry())) {
      return false;
    }
    // Before cluster version 3 every value comes along.
    boolean mayOmit = grant.head().elements().isEmpty();
    boolean isLoaded =
        key.load(
            mayOmit ? grant.omittingValueOver(maxValueBytes(key)) : grant, sources.snapshotOf(key));
    if (isLoaded) {
      onLoaded(key);
    }
    return isLoaded;
  }

  Excerpt.Request wanted(WorkspaceKey key) {
    return key.copy().wanted(memory.isAmple());
  }

  void onFetched(WorkspaceKey key, Excerpt excerpt) {
    key.copy().add(excerpt);
    recount(key);
  }

  void onValueFetched(WorkspaceKey key, Row whole) {
    if (key.addValue(whole)) {
      recount(key);
    } else {
      abort(Abort.stale(key.key()));
    }
  }

  /** Whether it has kept its loop busy for long enough. */
  boolean isTurnOver() {
    return work >= TURN_WORK;
  }

  void onNewTurn() {
    work = 0;
  }

  /** A context for one command, whose keys are loaded. */
  ExecutionContext newContext(List<Key> of, RequestId request, long maxBytes) {
    WorkspaceKey first = Objects.requireNonNull(keys.get(of.get(0)));
    int place =
        Math.max(0, first.replicas().owners().preferenceList().indexOf(first.coordinator()));
    return new ExecutionContext(
        new ExecutionContext.Coordinator(
            RemoteKey.DOTS,
            clock,
            place,
            maxBytes,
            clusterVersion,
            sites.ownNumber(),
            sharedVersion,
            completeness),
        request,
        time.instantMillis());
  }

  /**
   * Executes a command on keys that are loaded, and keeps its changes unless it throws.
   *
   * @param maxKeys that it may use, with the undeclared ones
   * @throws CacheMiss having noted what is to be loaded or fetched
   */
  <T> T execute(List<Key> of, Update<T> update, ExecutionContext context, int maxKeys) {
    used.clear();
    ValueNeed need = ValueNeed.of(update);
    try {
      List<Draft> drafts = new ArrayList<>(of.size());
      forEachDraft(of, need, context, (key, draft) -> drafts.add(draft));
      if (update.traits().has(Trait.REMOVES_EXPIRED)) {
        drafts.forEach(Draft::removeExpired);
      }
      WorkingSet set =
          WorkingSet.ofTransaction(
              drafts,
              context.nowMillis(),
              wantsEvents,
              (more, reader) -> readUndeclared(more, need, context, maxKeys, reader));
      set.addExpiryEvents();
      T result = update.execute(set);
      List<List<Draft.Made>> made = new ArrayList<>(drafts.size());
      drafts.forEach(draft -> made.add(draft.finish()));
      for (int k = 0; k < made.size(); k++) {
        requireWritable(drafts.get(k), made.get(k));
      }
      for (int k = 0; k < made.size(); k++) {
        time.onExecuted(used.get(k), drafts.get(k));
        used.get(k).copy().onExecuted(drafts.get(k));
        apply(used.get(k).copy(), made.get(k));
      }
      if (set.events() != null && !context.isAbandoned()) {
        set.events().forEach(event -> addEvent(of.get(event.key()), event.number()));
      }
      return result;
    } catch (CacheMiss miss) {
      used.stream()
          .filter(key -> key.missesElements() || (need == ValueNeed.ALL && key.lacksValue()))
          .distinct()
          .forEach(toFetch::add);
      throw miss;
    } finally {
      work += context.work() + (long) KEY_WORK * used.size();
      used.forEach(key -> recount(key));
    }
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
      BiConsumer<WorkspaceKey, Draft> action) {
    if (!require(of, need)) {
      throw new CacheMiss();
    }
    CacheMiss miss = null;
    for (Key key : of) {
      WorkspaceKey locked = Objects.requireNonNull(keys.get(key));
      used.add(locked);
      if (locked.onUsed() && locked.source() != WorkspaceKey.Source.QUORUM) {
        toValidate.add(locked);
      }
      try {
        if (need == ValueNeed.ALL && locked.lacksValue()) {
          throw new CacheMiss();
        }
        Draft draft = new Draft(locked.copy(), locked.replicas().keyspace(), context);
        time.onRead(locked);
        action.accept(locked, draft);
      } catch (CacheMiss one) {
        miss = one;
      }
    }
    if (miss != null) {
      throw miss;
    }
  }

  /** Every site removes expired fields, also where a command only reads their key. */
  private void requireWritable(Draft draft, List<Draft.Made> made) {
    if (made.isEmpty() || draft.isMaintenance()) {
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
  boolean isStillHome() {
    if (writtenAtHome == null) {
      return true;
    }
    // After a pause, a peer's lock can arrive before the news that it had given this node up.
    return !sources.executor().shard().hasJustWoken()
        && !sites.mayHaveMissedMove()
        && writtenAtHome.stream().allMatch(key -> sites.readOnlyReason(key) == null);
  }

  private void apply(RemoteKey key, List<Draft.Made> made) {
    if (!made.isEmpty()) {
      changes++;
      key.apply(made);
    }
  }

  private void addEvent(Key key, int number) {
    events.add(new Update.Event(eventKeys.size(), number));
    eventKeys.add(key);
    count(EVENT_BYTES);
  }

  /** Grows with every command that changes a key or raises an event. */
  long changes() {
    return changes + events.size();
  }

  /** The keys whose locks the commit has to end. */
  List<WorkspaceKey> lockedKeys() {
    List<WorkspaceKey> locked = new ArrayList<>(keys.values());
    locked.removeIf(key -> !key.mayBeLocked());
    return locked;
  }

  /** The attempt has committed: a client that hears of an event and reads waits for the locks. */
  void publishEvents(RequestEvents listeners) {
    if (!events.isEmpty()) {
      listeners.onStamped(eventKeys, events).run();
    }
  }
}
