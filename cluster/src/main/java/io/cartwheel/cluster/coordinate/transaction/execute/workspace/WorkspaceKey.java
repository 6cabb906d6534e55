package io.cartwheel.cluster.coordinate.transaction.execute.workspace;

import io.cartwheel.cluster.collection.DiskNeeds;
import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.KeyDigest;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackBase;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.collection.RemoteKey;
import io.cartwheel.cluster.collection.SharedDraft;
import io.cartwheel.cluster.collection.SharedSnapshot;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.transaction.commit.CommitRecord;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.TransactionMessages.Granted;
import io.cartwheel.cluster.request.Publication;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StringPatch;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One key of an attempt: where it is read from, and its working copy. A copy is dozens of objects,
 * so an unchanged key without elements, such as an absent one, keeps none between the commands of a
 * large attempt. For one thread at a time.
 */
public final class WorkspaceKey {
  /** About what a key takes without a working copy, besides its name and rows. */
  private static final int HEAD_ONLY_BYTES = 480;

  public enum Source {
    /** This node's replica, with this node's actor; to be validated. */
    OWN_REPLICA,
    /** The coordinator's replica, with its actor; to be validated. */
    COORDINATOR,
    /** The same once a read-check or {@code ParallelLocks} have locked a quorum. */
    QUORUM,
    /** A bulk read, for an {@code UnlockedAttempt}; to be validated. */
    BULK_READ
  }

  private final LockProgress lock = new LockProgress();
  private KeyReplicas replicas;
  private NodeName coordinator;
  private Source source;
  private ValueNeed need = ValueNeed.NONE;

  // Once the key is loaded, at least one of these two is set.
  private @Nullable Supplier<RemoteKey> original;
  private @Nullable RemoteKey copy;

  /** An open draft of the copy, whose changes the copy lacks. */
  private @Nullable SharedDraft sharedDraft;

  private long countedDraftBytes;

  /** The record that its writes replace as a swap; null if they travel as rows. */
  private @Nullable PackBase base;

  /**
   * The digest of what was loaded, or else of what a locked owner holds if {@link #isDigestKnown}.
   */
  private long digest;

  private boolean isDigestKnown;
  private @Nullable Dot unconfirmedDot;

  private boolean isUsed;
  private long loadedMillis;
  private boolean isValueOmitted;
  private boolean missesWholeValue;
  private boolean isLockedEverywhere;

  /** Null unless the copy's value is read in parts. */
  private @Nullable FetchedBlocks blocks;

  /** What the commit record has in place of the new value; null if it has the value. */
  private @Nullable StringPatch patch;

  private DiskNeeds.@Nullable Content content;
  private long originalBytes;
  private long originalExpiryMillis;
  private boolean isOriginalExpired;

  /** The deadline of the latest value that a command has found expired. */
  private long endedMillis = Lifetimes.NEVER;

  private long countedBytes;

  WorkspaceKey(KeyReplicas replicas, NodeName coordinator, Source source) {
    this.replicas = replicas;
    this.coordinator = coordinator;
    this.source = source;
  }

  public Key key() {
    return Key.of(replicas.entry());
  }

  /**
   * Its keyspace is looked up once: the n names the share of the commit record that ends the locks.
   */
  public KeyReplicas replicas() {
    return replicas;
  }

  public NodeName coordinator() {
    return coordinator;
  }

  public LockProgress lock() {
    return lock;
  }

  public Source source() {
    return source;
  }

  /** Before it is loaded. */
  public void lockFirst() {
    source = Source.QUORUM;
  }

  /** Before it is loaded. */
  public void reroute(KeyReplicas now, NodeName chosen) {
    replicas = now;
    coordinator = chosen;
  }

  void addNeed(ValueNeed more) {
    need = need.and(more);
  }

  ValueNeed need() {
    return need;
  }

  /**
   * Whether its value was omitted when it was loaded, and has been neither fetched nor replaced.
   */
  public boolean lacksValue() {
    return copy == null ? isValueOmitted : !copy.head().isWhole() || copy.head().isPartial();
  }

  /** A command or the commit record needs all of the value that the key lacks. */
  public void wantWholeValue() {
    missesWholeValue = true;
  }

  /** Whether a command has missed the value, or some of its blocks. */
  public boolean missesValue() {
    return lacksValue() && (missesWholeValue || (blocks != null && blocks.missesBlocks()));
  }

  /** Makes the value that the key lacks a partial one, unless it is that already. */
  FetchedBlocks readInParts(int blockBytes) {
    if (blocks == null) {
      blocks = new FetchedBlocks(copy().head().sibling(0), blockBytes);
      copy().readValueFrom(blocks);
      original = null;
    }
    return blocks;
  }

  /** The blocks to fetch more of; null if the value is to be fetched whole. */
  @Nullable FetchedBlocks blocksToFetch(long spareBytes) {
    return blocks == null || missesWholeValue || blocks.isWholeCheaper(spareBytes) ? null : blocks;
  }

  /** Whether commands have changed a value that was longer than this, and may have kept blocks. */
  boolean hasEditedValueOver(long bytes) {
    if (copy == null || !copy.isChanged() || !copy.head().hasBlocks()) {
      return false;
    }
    Row before = copy.originalHead();
    // A new value that has replaced a partial one cannot be compared with it.
    return copy.head().isPartial()
        || (before.count() == 1 && !before.isPartial() && before.sibling(0).valueBytes() > bytes);
  }

  /** Prepares an edited value for the commit record; returns false if that needs a fetch. */
  public boolean tryEncodeEdit(boolean mayPatch) {
    try {
      patch = mayPatch ? StringPatch.between(copy().originalHead(), copy().head()) : null;
    } catch (CacheMiss miss) {
      return false;
    }
    missesWholeValue = patch == null && copy().head().isPartial();
    return !missesWholeValue;
  }

  /** Whether a command has missed rows or index pages of it. */
  public boolean missesElements() {
    return copy != null && copy.missing() > 0;
  }

  /** As {@link RemoteKey#hasMetWritesInTransit}. */
  public boolean hasMetWritesInTransit() {
    return copy != null && copy.hasMetWritesInTransit();
  }

  public boolean mayMissElements() {
    return copy != null && copy.isOfSnapshot();
  }

  /** As {@link RemoteKey#addValue}. */
  boolean addValue(Row whole) {
    boolean isAdded = copy().addValue(whole);
    missesWholeValue = false;
    blocks = null;
    original = null;
    return isAdded;
  }

  /** Whether the key lived at this time, before the attempt's changes. */
  public boolean existedAt(long millis) {
    Row head = copy().originalHead();
    return Reading.of(head, replicas.keyspace().showsNewest(head.hasTokenWrite()), millis).exists();
  }

  /** An owner has locked the key, so a copy with another digest would fail its validation. */
  public void expectDigest(long ofOwner) {
    digest = ofOwner;
    isDigestKnown = true;
  }

  public boolean hasDigest() {
    return isDigestKnown || isLoaded();
  }

  /** All owners have locked the key and hold what was loaded, so it needs no validation. */
  void onLockedEverywhere() {
    source = Source.QUORUM;
    isLockedEverywhere = true;
  }

  /** How many owners have shown the digest of what was loaded, once the attempt is validated. */
  public int comparedOwners() {
    if (isLockedEverywhere) {
      return replicas.owners().committed().size();
    }
    return source == Source.QUORUM ? 0 : replicas.policy().lock().size();
  }

  public long digest() {
    return digest;
  }

  /** Loads what was read without a lock; returns false if it is known to be stale. */
  boolean load(Pack pack, Dot dot) {
    if (!accept(KeyDigest.of(pack.head().row(), pack.digest()), pack.head().row())) {
      return false;
    }
    original = () -> new RemoteKey(key(), pack, dot);
    originalBytes += RemoteKey.packedBytes(pack);
    unconfirmedDot = dot;
    return true;
  }

  /** Loads what a bulk read has found. Changes to it are never stored. */
  void loadUnlocked(Pack pack) {
    source = Source.BULK_READ;
    onHead(pack.head().row());
    original = () -> new RemoteKey(key(), pack, RemoteKey.UNUSED_DOT);
    originalBytes += RemoteKey.packedBytes(pack);
  }

  /** Its writes may travel as a swap of the record that was loaded. */
  void swapFrom(PackBase loaded) {
    base = loaded;
  }

  /** The same for a snapshot. */
  boolean load(Granted granted, @Nullable SharedSnapshot shared) {
    if (source == Source.QUORUM && granted.head().elements().isEmpty()) {
      onHead(granted.head());
      original = () -> copyOf(granted);
      return true;
    }
    RemoteKey first = copyOf(granted);
    if (!accept(KeyDigest.of(granted.head(), first.elementsDigest()), granted.head())) {
      return false;
    }
    first.readThrough(shared);
    original = () -> copyOf(granted);
    copy = first;
    return true;
  }

  private boolean accept(long itsDigest, Row head) {
    if (isDigestKnown && itsDigest != digest) {
      return false;
    }
    digest = itsDigest;
    onHead(head);
    return true;
  }

  private void onHead(Row head) {
    originalBytes = head.sizeBytes();
    isValueOmitted = !head.isWhole();
    originalExpiryMillis = head.mayExpire() ? Lifetimes.lastMillis(head) : Lifetimes.NEVER;
  }

  private RemoteKey copyOf(Granted granted) {
    RemoteKey made =
        new RemoteKey(key(), granted.head(), granted.dot(), granted.spent(), granted.index());
    made.add(granted.excerpt());
    return made;
  }

  public boolean isLoaded() {
    return original != null || copy != null;
  }

  void onLoadedAt(long nowMillis) {
    loadedMillis = nowMillis;
  }

  long loadedMillis() {
    return loadedMillis;
  }

  public boolean isUsed() {
    return isUsed;
  }

  /** The first dot of its writes, if that was chosen without a lock; else null. */
  public @Nullable Dot unconfirmedDot() {
    return unconfirmedDot;
  }

  /** A command reads it; returns whether that is the first. */
  boolean onUsed() {
    boolean isFirst = !isUsed;
    isUsed = true;
    return isFirst;
  }

  /** The working copy, until the next {@link #recount}. */
  public RemoteKey copy() {
    if (copy == null) {
      copy = Objects.requireNonNull(original).get();
    }
    return copy;
  }

  /** A draft whose original state has all earlier changes. May throw as its constructor does. */
  public Draft newDraft(ExecutionContext context) {
    closeDraft();
    return new Draft(copy(), replicas.keyspace(), context);
  }

  public @Nullable SharedDraft sharedDraft() {
    return sharedDraft;
  }

  public void share(SharedDraft draft) {
    sharedDraft = draft;
  }

  /** Gives the copy the rows of a finished draft, shared or not. */
  public void apply(Draft finished, List<Draft.Made> made) {
    sharedDraft = null;
    copy().onFinished(finished);
    if (!made.isEmpty()) {
      copy().apply(made);
    }
  }

  /** Finishes the shared draft, if there is one. Between commands, that never misses a row. */
  public void closeDraft() {
    if (sharedDraft != null) {
      apply(sharedDraft.draft(), sharedDraft.draft().finish());
    }
  }

  /** The shared draft's growth in bytes since the last call. */
  public long recountDraft() {
    long beforeBytes = countedDraftBytes;
    countedDraftBytes = sharedDraft == null ? 0 : sharedDraft.sizeBytes();
    return countedDraftBytes - beforeBytes;
  }

  /** Whether a command has changed the key. */
  public boolean isChanged() {
    return (copy != null && copy.isChanged()) || (sharedDraft != null && sharedDraft.isChanged());
  }

  /** As {@link RemoteKey#nextExpiryAfter}; it may be too early once the key {@link #isChanged}. */
  public long nextExpiryAfter(long instantMillis) {
    return sharedDraft != null
        ? sharedDraft.nextExpiryMillis()
        : copy().nextExpiryAfter(instantMillis);
  }

  /** Drops a copy that has only been read, and can be made again. */
  public void dropUnchangedCopy() {
    if (original != null && copy != null && !copy.isChanged() && !missesElements()) {
      copy = null;
    }
  }

  /**
   * Keeps either the original or the copy; returns by how many bytes it has grown since the last
   * call.
   */
  long recount(boolean savesMemory) {
    if (savesMemory) {
      // A swap would put the whole pack into the commit record.
      base = null;
    }
    long beforeBytes = countedBytes;
    if (sharedDraft != null) {
      countedBytes = copy().sizeBytes() + sharedDraft.sizeBytes();
    } else if (original != null && (copy == null || (savesMemory && copy.isUnchangedHead()))) {
      copy = null;
      countedBytes = HEAD_ONLY_BYTES + key().bytes().length + originalBytes;
    } else {
      countedBytes = copy().sizeBytes();
      original = null;
    }
    countedBytes += blocks == null ? 0 : blocks.sizeBytes();
    return countedBytes - beforeBytes;
  }

  /** A command has found the key expired at this deadline; returns whether that is news. */
  public boolean onFoundExpired(long expiryMillis) {
    boolean isNews = expiryMillis != endedMillis;
    endedMillis = expiryMillis;
    isOriginalExpired |= expiryMillis == originalExpiryMillis;
    return isNews;
  }

  Publication.ChangedKey asChanged(NodeName sequencer) {
    return new Publication.ChangedKey(
        key(), sequencer, isOriginalExpired ? originalExpiryMillis : Lifetimes.NEVER);
  }

  /** Null unless a command has changed the key; once no command follows. */
  public @Nullable RemoteKey changedCopy() {
    return copy != null && copy.isChanged() ? copy : null;
  }

  /** As {@link RemoteKey#content}; once no command follows. */
  public DiskNeeds.Content content() {
    if (content == null) {
      RemoteKey changed = changedCopy();
      content = changed == null ? DiskNeeds.Content.NO_VALUES : changed.content();
    }
    return content;
  }

  /** Adds its changes to a commit record: as a swap if it stays a pack, or else as rows. */
  public void addWritesTo(CommitRecord.Builder.Open share, Pack.Limits packing) {
    if (copy == null) {
      return;
    }
    if (patch != null) {
      share.add(new KeyedRow(key(), copy.head().versionsOnly(), patch));
      copy.forEachElementChange(share::add);
      return;
    }
    PackSwap swap = base == null ? null : base.swapFor(copy, packing);
    if (swap != null) {
      share.add(swap);
    } else {
      copy.forEachChange(share::add);
    }
  }
}
