package io.cartwheel.cluster.coordinate.transaction.execute.workspace;

import io.cartwheel.cluster.collection.Excerpt;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackBase;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorMemory;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Turns;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.FetchMessages.Content;
import io.cartwheel.cluster.message.FetchMessages.NoContent;
import io.cartwheel.cluster.message.FetchMessages.PackedRows;
import io.cartwheel.cluster.message.FetchMessages.PlainRow;
import io.cartwheel.cluster.message.FetchMessages.Snapshot;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.request.Publication;
import io.cartwheel.cluster.request.RequestEvents;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.BlockLayout;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.ErasedValues;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys that an attempt has read, with its changes to them. It belongs to the thread that runs a
 * member's commands, and between them to the attempt's loop. Only {@link #abort} and {@link
 * #aborted} are for any thread.
 */
public final class Workspace {
  /** Beyond so many keys, memory counts for more than the time to copy a key again. */
  private static final int MANY_KEYS = 256;

  private static final int EVENT_BYTES = 32;

  /** Omitting so short a value would save little beside what its key takes. */
  private static final int SHORT_VALUE_BYTES = 256;

  private final KeySources sources;
  private final AttemptClock time;
  private final ExecutorMemory.Account memory;
  private final AtomicReference<@Nullable Abort> aborted = new AtomicReference<>();
  private final Map<Key, WorkspaceKey> keys = new LinkedHashMap<>();
  private final Set<WorkspaceKey> toLoad = new LinkedHashSet<>();
  private final List<WorkspaceKey> toValidate = new ArrayList<>();
  private final Set<WorkspaceKey> toFetch = new LinkedHashSet<>(0);
  private final List<Key> eventKeys = new ArrayList<>(0);
  private final List<Update.Event> events = new ArrayList<>(0);

  private final List<Publication.Expiry> expiries = new ArrayList<>(0);
  private final FilledKeys filled;
  private int loadedKeys;

  public Workspace(KeySources sources, ExecutorMemory.Account memory, AttemptClock time) {
    this.sources = sources;
    this.filled = new FilledKeys(sources);
    this.time = time;
    this.memory = memory;
  }

  public AttemptClock time() {
    return time;
  }

  public FilledKeys filled() {
    return filled;
  }

  /** The first cause counts. */
  public void abort(Abort why) {
    aborted.compareAndSet(null, why);
  }

  /** Null while it may commit. */
  public @Nullable Abort aborted() {
    return aborted.get();
  }

  public void recount(WorkspaceKey key) {
    count(key.recount(keys.size() > MANY_KEYS));
  }

  private void count(long bytes) {
    abortFor(memory.add(bytes));
  }

  /** As {@link ExecutorMemory.Account#resizeBody}; aborts if there is no memory. */
  public void resizeBody(long fromBytes, long toBytes) {
    abortFor(memory.resizeBody(fromBytes, toBytes));
  }

  private void abortFor(Abort.@Nullable Cause cause) {
    if (cause != null) {
      abort(Abort.of(cause));
    }
  }

  /** As {@link ExecutorMemory.Account#isAmple}. */
  public boolean hasAmpleMemory() {
    return memory.isAmple();
  }

  public long limitBytes() {
    return sources.executor().memory().limitBytes();
  }

  public long usedBytes() {
    return memory.usedBytes();
  }

  /** The key's entry, which need not be loaded. */
  public WorkspaceKey entryOf(Key key) {
    WorkspaceKey entry = keys.get(key);
    if (entry == null) {
      entry = sources.route(key, keys.size() > Turns.KEYS);
      keys.put(key, entry);
    }
    return entry;
  }

  /** These keys are going to be loaded. */
  public void declare(Collection<Key> wanted, ValueNeed need) {
    for (Key key : wanted) {
      addNeed(entryOf(key), need);
    }
  }

  private void addNeed(WorkspaceKey key, ValueNeed need) {
    key.addNeed(need == ValueNeed.PARTS && !mayPatch(key) ? ValueNeed.ALL : need);
  }

  private boolean mayPatch(WorkspaceKey key) {
    return key.replicas().allowsCommitPatches(sources.executor().shard().ring());
  }

  private BlockLayout layout() {
    return sources.executor().shard().settings().blocks();
  }

  /** Prepares the key's value for a command; returns false if all of it has to be fetched first. */
  public boolean provideValue(WorkspaceKey key, ValueNeed need, boolean isWrite) {
    if (need == ValueNeed.NONE || !key.lacksValue()) {
      return true;
    }
    if (need == ValueNeed.PARTS && isReadInParts(key)) {
      FetchedBlocks blocks = key.readInParts(layout().blockBytes());
      if (isWrite) {
        blocks.expectEdit();
      }
      return true;
    }
    key.wantWholeValue();
    return false;
  }

  private boolean isReadInParts(WorkspaceKey key) {
    return key.source() != WorkspaceKey.Source.BULK_READ
        && mayPatch(key)
        && key.copy().head().sibling(0).storedBytes() > layout().wholeInTransactionBytes();
  }

  /** As {@link WorkspaceKey#blocksToFetch}. */
  public @Nullable FetchedBlocks blocksToFetch(WorkspaceKey key) {
    return key.blocksToFetch(sources.executor().memory().limitBytes() / 2 - usedBytes());
  }

  /** The keys whose long values may be committed as patches, or have to be completed. */
  public List<WorkspaceKey> editedKeys() {
    long wholeBytes = layout().wholeInTransactionBytes();
    List<WorkspaceKey> edited = new ArrayList<>(0);
    for (WorkspaceKey key : keys.values()) {
      if (key.hasEditedValueOver(wholeBytes)) {
        edited.add(key);
      }
    }
    return edited;
  }

  public boolean changesOneKey() {
    return keys.values().stream().filter(WorkspaceKey::isChanged).limit(2).count() == 1;
  }

  /** The key is to be loaded without its value if that is longer. */
  public long maxValueBytes(WorkspaceKey key) {
    return switch (key.need()) {
      case NONE -> SHORT_VALUE_BYTES;
      case PARTS -> layout().wholeInTransactionBytes();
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
  public boolean require(List<Key> wanted, ValueNeed need) {
    boolean areLoaded = true;
    for (int k = 0; k < wanted.size(); k++) {
      WorkspaceKey key = entryOf(wanted.get(k));
      addNeed(key, need);
      areLoaded &= require(key);
    }
    return areLoaded;
  }

  public boolean require(WorkspaceKey key) {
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

  public List<WorkspaceKey> keysToLoad(Predicate<WorkspaceKey> which) {
    return toLoad.isEmpty() ? List.of() : toLoad.stream().filter(which).toList();
  }

  /** The key's instant is that of its last lock, which can be later than its snapshot. */
  public void onLockedEverywhere(WorkspaceKey key) {
    key.onLockedEverywhere();
    time.onLoaded(key);
  }

  public void onReadUnlocked(WorkspaceKey key, Pack rows) {
    key.loadUnlocked(rows);
    onLoaded(key);
  }

  public List<WorkspaceKey> takeKeysToLoad() {
    return drain(toLoad);
  }

  /** Those that commands have read, and that no quorum has locked. */
  public List<WorkspaceKey> takeKeysToValidate() {
    return drain(toValidate);
  }

  public boolean isValidated() {
    return toValidate.isEmpty() && !time.isLate();
  }

  /**
   * A late attempt is aborted only here, so that it has found all the keys that the next one needs.
   */
  public void onValidated() {
    time.onValidated();
    Key awaited = filled.passedInError();
    if (time.isLate()) {
      abort(lateness());
    } else if (awaited != null) {
      // The next attempt locks the key before it runs, and so knows of its clients.
      abort(Abort.stale(awaited));
    }
  }

  public Abort lateness() {
    return Abort.late(
        keys.values().stream().filter(WorkspaceKey::isUsed).map(WorkspaceKey::key).toList());
  }

  /** Whether the next fetch asks for rows or index pages. */
  public boolean missesElements() {
    return !toFetch.isEmpty() && toFetch.stream().anyMatch(WorkspaceKey::missesElements);
  }

  public List<WorkspaceKey> takeKeysToFetch() {
    return drain(toFetch);
  }

  private static List<WorkspaceKey> drain(Collection<WorkspaceKey> keys) {
    List<WorkspaceKey> taken = keys.isEmpty() ? List.of() : List.copyOf(keys);
    keys.clear();
    return taken;
  }

  /** Returns false if the snapshot is known to be stale. */
  public boolean onGranted(WorkspaceKey key, TransactionMessages.Granted grant) {
    if (key.source() != WorkspaceKey.Source.QUORUM
        && ErasedValues.areIn(grant.head(), sources.executor().shard().hybrid().expiry())) {
      return false;
    }
    boolean mayOmit = grant.head().elements().isEmpty();
    boolean isLoaded =
        key.load(
            mayOmit ? grant.omittingValueOver(maxValueBytes(key)) : grant, sources.snapshotOf(key));
    if (isLoaded) {
      onLoaded(key);
    }
    return isLoaded;
  }

  /** These keys come with their locks, so {@code KeyRequests} need not ask for them. */
  public void expectWithLocks(List<WorkspaceKey> expected) {
    expected.forEach(toLoad::remove);
  }

  /** Loads what has come with a key's lock, if anything; returns false if it is stale. */
  public boolean onContent(WorkspaceKey key, Content content) {
    return switch (content) {
      case Snapshot snapshot -> onGranted(key, snapshot.granted());
      case PlainRow plain ->
          load(key, PackBase.ofPlain(new StoredRow(plain.row(), null)), plain.dot());
      case PackedRows packed -> {
        PackBase base = PackBase.tryDecode(packed.bytes());
        yield base != null && load(key, base, packed.dot());
      }
      case NoContent _ -> true;
    };
  }

  private boolean load(WorkspaceKey key, PackBase base, Dot dot) {
    boolean isLoaded = sources.load(key, base, dot, maxValueBytes(key));
    if (isLoaded) {
      onLoaded(key);
    }
    return isLoaded;
  }

  public Excerpt.Request wanted(WorkspaceKey key) {
    return key.copy().wanted(memory.isAmple());
  }

  public void onFetched(WorkspaceKey key, Excerpt excerpt) {
    key.copy().add(excerpt);
    recount(key);
  }

  public void onValueFetched(WorkspaceKey key, Row whole) {
    if (key.addValue(whole)) {
      recount(key);
    } else {
      abort(Abort.stale(key.key()));
    }
  }

  /** A command reads the key, which is loaded. */
  public void onUsed(WorkspaceKey locked) {
    if (locked.lock().isLeftBehind()) {
      // The members that declare the key have left, but SORT, for one, finds further keys.
      abort(Abort.of(Abort.Cause.RERUN));
    }
    if (locked.onUsed() && locked.source() != WorkspaceKey.Source.QUORUM) {
      toValidate.add(locked);
    }
  }

  /** A command has missed the key's value, or some of its rows or index pages. */
  public void onMissed(WorkspaceKey key) {
    toFetch.add(key);
  }

  public void addEvent(Key key, int number) {
    events.add(new Update.Event(eventKeys.size(), number));
    eventKeys.add(key);
    count(EVENT_BYTES);
  }

  public void addExpiry(Key key, long expiryMillis) {
    expiries.add(new Publication.Expiry(key, expiryMillis, events.size()));
    count(EVENT_BYTES);
  }

  public int eventCount() {
    return events.size();
  }

  /** As {@link TransactionRun#SCAN_LOCK}. */
  public boolean hasScanLock() {
    return keys.containsKey(TransactionRun.SCAN_LOCK);
  }

  /** The keys whose locks the commit has to end. */
  public List<WorkspaceKey> lockedKeys() {
    List<WorkspaceKey> locked = new ArrayList<>(keys.values());
    locked.removeIf(key -> !key.lock().mayBeLocked());
    return locked;
  }

  /** Hands over its keyspace events and the members' messages, once all of them have run. */
  public Publication beginPublication(RequestEvents listeners, List<BatchMember<?>> members) {
    List<Publication.Messages> messages = new ArrayList<>();
    for (BatchMember<?> member : members) {
      Publication.Messages own = member.takeMessages(listeners);
      if (own != null) {
        messages.add(own);
      }
    }
    // A key that is only read gets no place in line, and its owners find the expiry themselves.
    expiries.removeIf(expiry -> !entryOf(expiry.key()).isChanged());
    if (events.isEmpty() && expiries.isEmpty() && messages.isEmpty()) {
      return Publication.NONE;
    }
    return listeners.onRun(
        new Publication.Content(eventKeys, events, expiries, messages),
        () ->
            keys.values().stream()
                .filter(WorkspaceKey::isChanged)
                .map(key -> key.asChanged(sources.sequencerOf(key)))
                .toList());
  }
}
