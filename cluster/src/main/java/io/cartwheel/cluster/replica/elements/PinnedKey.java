package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.PackChange;
import io.cartwheel.cluster.collection.StoredKey;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.collection.tree.LeafRun;
import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An {@link OpenKey} with all that goes on for it. On the shard's loop only. */
final class PinnedKey implements LocalElements.Held {
  /** What the keys of a shard have in common. */
  interface Common {
    /** As {@link OpenKey.Owner}. */
    void onChanged(PinnedKey key);

    void onIdle(PinnedKey key);

    /** A number that no node hands out twice; not 0. */
    long nextName();

    /** The hybrid time when a live element of the key's partition was last let go. */
    long departureTime(Key key);

    void onUnsettled(Key key);
  }

  final OpenKey open;
  final PeerDigests peers;
  final IndexRevalidator sifter;
  final Snapshots snapshots;
  final Repacker repacker;
  private final Common common;
  private @Nullable ReadAhead readAhead;
  private boolean isStamping;
  private long departures;
  private List<Watch> watches = List.of();

  /** How often it has been looked up since it was opened. */
  long uses;

  /** What its size was when it was last counted. */
  long countedBytes;

  /** When its pack last changed, or else when it was opened. */
  long packChangedNanos;

  /** How many dead rows the last sweep has left. */
  long sweptDead;

  /** The floor of the last sweep. */
  Frontier sweptBelow = Frontier.EMPTY;

  /** Whether its sweep does not yield to clients. */
  boolean isSweepUrgent;

  /** Whether this turn has deleted or overwritten the whole collection. */
  boolean isDeleted;

  /** Until then no sweep begins for a few dead rows. */
  long restsUntilNanos = Long.MIN_VALUE;

  /** Until then none begins for a few thousand either, unless it is eager. */
  long justSweptUntilNanos = Long.MIN_VALUE;

  PinnedKey(ElementPorts ports, Key key, OpenKey.Caches caches, Common common) {
    this.common = common;
    this.packChangedNanos = ports.shard().nanos();
    this.open =
        new OpenKey(
            ports,
            key,
            caches,
            new OpenKey.Owner() {
              @Override
              public void onChanged() {
                common.onChanged(PinnedKey.this);
              }

              @Override
              public void onIdle() {
                common.onIdle(PinnedKey.this);
              }
            });
    this.peers = new PeerDigests(open, new ChangeRun(common::nextName));
    this.sifter = new IndexRevalidator(open);
    this.snapshots = new Snapshots(open);
    this.repacker = new Repacker(open);
  }

  /** A row of the key has been staged; returns whether a live one has been let go. */
  boolean onStaged(EntryId id, StoredRow before, StoredRow after) {
    open.onStaged(id, before.row(), after);
    snapshots.onStaged(id, before, after.row());
    if (open.isSifting()) {
      return false;
    }
    if (!(id instanceof Key)) {
      peers.onStaged(after.row(), isStamping);
      if (!Element.isIn(after.row()) && Element.isIn(before.row())) {
        readAhead = readAhead == null ? new ReadAhead(open) : readAhead;
        readAhead.onRemoved(id.element());
      }
      if (!isStamping) {
        onArrived(before.row(), after.row());
      }
    }
    boolean isLetGo = after.isAbsent() && Element.isIn(before.row());
    if (isLetGo) {
      departures++;
      peers.onLetGo();
    }
    return isLetGo;
  }

  /**
   * The key's pack is being replaced. Its written rows have been {@linkplain #onStaged reported}.
   */
  void onPackStaged(PackChange change) {
    // Readers must also learn of the rows that the floor has dropped.
    for (Draft.Made element : change.requireElements()) {
      open.onStaged(element.id(), element.before().row(), element.after());
      snapshots.onStaged(element.id(), element.before(), element.after().row());
    }
    open.layout.hold(change.next());
    packChangedNanos = open.ports.shard().nanos();
  }

  void onCommitted() {
    open.onCommitted();
    if (readAhead != null) {
      readAhead.onCommitted();
    }
  }

  @Override
  public Key key() {
    return open.key;
  }

  @Override
  public @Nullable StoredRow find(EntryId id, Use use) {
    return open.fetched.find(id, use);
  }

  @Override
  public boolean missesPages() {
    return open.pages.hasMissedLately();
  }

  @Override
  public @Nullable Page page(long number) {
    return open.pages.find(number);
  }

  @Override
  public void keep(LeafRun run, byte[] @Nullable [] values) {
    open.pages.keep(run, values);
  }

  @Override
  public ElementIndex index() {
    ElementIndex index = open.index();
    if (!sifter.isSifted(index)) {
      throw new CacheMiss();
    }
    return index;
  }

  @Override
  public boolean hasKeptSince(long time) {
    return time > common.departureTime(open.key);
  }

  @Override
  public Frontier spent() {
    return peers.spent();
  }

  @Override
  public long snapshot(StoredRow head) {
    return snapshot(head, Frontier.EMPTY);
  }

  @Override
  public long snapshot(StoredRow head, Frontier complete) {
    long name = common.nextName();
    snapshots.take(name, head, index(), complete);
    return name;
  }

  @Override
  public @Nullable StoredKey snapshot(long name) {
    return snapshots.find(name);
  }

  @Override
  public void dropSnapshot(long name) {
    snapshots.drop(name);
  }

  @Override
  public void release() {
    open.release();
  }

  @Override
  public void whenResident(Runnable task) {
    sifter.whenDone(() -> open.whenResident(task));
  }

  @Override
  public boolean isCrowded() {
    return open.fetched.reservation().wasRefused();
  }

  @Override
  public boolean isTooLarge() {
    return open.fetched.reservation().isTooLarge();
  }

  @Override
  public void stage(List<Draft.Made> rows) {
    isStamping = true;
    open.ports.rows().stager().stage(rows);
    isStamping = false;
  }

  @Override
  public void whenShown(List<EntryId> keys, Runnable task) {
    open.ports.rows().whenShown(keys, () -> open.ports.whenTaken().accept(keys, task));
  }

  @Override
  public void whenStored(List<EntryId> ids, Durability durability, Runnable stored) {
    open.ports.rows().then(durability, () -> open.ports.whenTaken().accept(ids, stored));
  }

  @Override
  public long arrivals() {
    return peers.arrivals();
  }

  private void onArrived(Row before, Row after) {
    for (int i = 0; !watches.isEmpty() && i < after.count(); i++) {
      Sibling one = after.sibling(i);
      if (one.form() == Sibling.Form.VALUE && !before.context().covers(one)) {
        watches.forEach(watch -> watch.oldest = Math.min(watch.oldest, one.time()));
      }
    }
  }

  @Override
  public LocalElements.ArrivalWatch watchArrivals() {
    Watch watch = new Watch();
    watches = new ArrayList<>(watches);
    watches.add(watch);
    return watch;
  }

  private final class Watch implements LocalElements.ArrivalWatch {
    private long oldest = Long.MAX_VALUE;

    @Override
    public long takeOldest() {
      long time = oldest;
      oldest = Long.MAX_VALUE;
      return time;
    }

    @Override
    public void close() {
      watches.remove(this);
    }
  }

  @Override
  public void ageFetched() {
    open.fetched.age();
  }

  @Override
  public long departures() {
    return departures;
  }

  @Override
  public boolean knows(NodeName peer, ReadMessages.ElementsChecked answer) {
    StoredRow head = find(open.key, Use.READ);
    if (head == null) {
      throw new CacheMiss();
    }
    long nowMillis = head.row().mayExpire() ? open.ports.shard().hybrid().expiry().nowMillis() : 0;
    return RowNews.includes(head.row(), answer.head(), nowMillis)
        && peers.knows(peer, answer.state(), index());
  }

  @Override
  public void pull(NodeName peer, Consumer<Boolean> done) {
    peers.pull(peer, done);
  }

  @Override
  public long pullingNanos(NodeName peer) {
    return peers.pullingNanos(peer);
  }

  @Override
  public void adopt(Sibling head, boolean hasRemoved) {
    peers.onOwnWrite(head, hasRemoved);
  }

  @Override
  public void disown() {
    peers.onLetGo();
  }

  @Override
  public void onUnsettled() {
    common.onUnsettled(open.key);
  }

  @Override
  public int missing() {
    return open.fetched.missing() + open.pages.missing();
  }
}
