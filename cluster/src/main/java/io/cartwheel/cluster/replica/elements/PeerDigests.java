package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.collection.StoredKey;
import io.cartwheel.cluster.message.ElementState;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.CallGroup;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.shard.Question;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows of its peers' elements of one key, and what it tells them of its own. On the
 * shard's loop only.
 */
final class PeerDigests {
  /** Fewer dead rows are not worth a question to all owners. */
  private static final int LEAST_SPENT = 8;

  /** They are asked no more often, and awaited no longer. */
  private static final int SPENT_MILLIS = 500;

  /** So many may wait for the next pull from a peer. */
  private static final int MAX_WAITING = 1_024;

  private static final class Peer {
    /** This node knew all of that when there had been so many arrivals. */
    @Nullable ElementState known;

    long arrivals;
    boolean isPulled;
    long sinceNanos;
    List<Consumer<Boolean>> waiting = new ArrayList<>();
  }

  private final OpenKey open;
  private final Shard shard;
  private final ChangeRun run;
  private final Map<NodeName, Peer> peers = new HashMap<>(4);
  private long arrivals;

  /** The latest write that this node has stamped, unless it has let go of anything since. */
  private @Nullable Sibling ownWrite;

  private Frontier spent = Frontier.EMPTY;

  /** The next {@link #spent}, once all sites have the writes up to {@link #unstableTime}. */
  private @Nullable Frontier unstable;

  private long unstableTime;
  private boolean asksForSpent;

  /**
   * The floor is raised only if it passes this time: that of the first removal since it last was.
   * Else each replica would sweep in vain, again and again while a long queue is emptied.
   */
  private long removalTime;

  PeerDigests(OpenKey open, ChangeRun run) {
    this.open = open;
    this.shard = open.ports.shard();
    this.run = run;
  }

  /** An element has changed, by a write that this node stamps or otherwise. */
  void onStaged(Row after, boolean isOwn) {
    run.onStaged(after);
    if (isOwn) {
      onOwnWrite(after.sibling(0), !Element.isIn(after));
    } else {
      arrivals++;
      if (after.count() > 0 && !Element.isIn(after) && shard.ring().sites().isLinked()) {
        // A queue may be filled here and emptied at another site.
        removalTime = Math.min(removalTime, after.latestTime());
      }
    }
  }

  void onOwnWrite(Sibling write, boolean isRemoval) {
    ownWrite = write.versionOnly();
    removalTime = isRemoval ? Math.min(removalTime, write.time()) : removalTime;
  }

  void onLetGo() {
    ownWrite = null;
  }

  long arrivals() {
    return arrivals;
  }

  ElementState state(ElementIndex index) {
    PackRecord pack = open.layout.pack();
    return pack != null ? ChangeRun.stateOf(pack.pack()) : run.state(index.digest());
  }

  /** As {@link LocalElements.Held#knows}, without the head. */
  boolean knows(NodeName name, ElementState told, ElementIndex index) {
    Peer peer = peerOf(name);
    if (told.digest() == index.digest()) {
      peer.known = told;
      peer.arrivals = arrivals;
      return true;
    }
    // What has come here since may be just what the peer had removed.
    return peer.known != null
        && peer.arrivals == arrivals
        && peer.known.run() == told.run()
        && (told.equals(peer.known) || (ownWrite != null && ownWrite.actor() == told.actor()));
  }

  private Peer peerOf(NodeName name) {
    return peers.computeIfAbsent(name, any -> new Peer());
  }

  /** As {@link LocalElements.Held#pull}; one that is under way may have begun too early. */
  void pull(NodeName name, Consumer<Boolean> done) {
    Peer peer = peerOf(name);
    if (peer.waiting.size() == MAX_WAITING) {
      shard.loop().execute(() -> done.accept(false));
      return;
    }
    peer.waiting.add(done);
    pullNext(name, peer);
  }

  private void pullNext(NodeName name, Peer peer) {
    if (peer.isPulled || peer.waiting.isEmpty()) {
      return;
    }
    List<Consumer<Boolean>> served = peer.waiting;
    peer.waiting = new ArrayList<>();
    peer.isPulled = true;
    peer.sinceNanos = shard.nanos();
    long before = arrivals;
    new RangeSync(
            open,
            name,
            (state, merged) -> {
              peer.isPulled = false;
              peer.known = state;
              peer.arrivals = before + merged;
              served.forEach(done -> done.accept(state != null));
              pullNext(name, peer);
            })
        .start();
  }

  long pullingNanos(NodeName name) {
    Peer peer = peerOf(name);
    return peer.isPulled ? shard.nanos() - peer.sinceNanos : 0;
  }

  /** Whether a pack should be opened for its writes, so that {@link #lookForSpent} sees it. */
  static boolean needsHigherFloor(Pack pack) {
    int dead = 0;
    for (Pack.Entry entry : pack.entries()) {
      dead += Element.isIn(entry.row().row()) ? 0 : 1;
    }
    return dead >= LEAST_SPENT;
  }

  boolean asksForSpent() {
    return asksForSpent;
  }

  /** As {@link StoredKey#spent}. */
  Frontier spent() {
    if (unstable != null && unstableTime <= shard.ring().sites().stableTime()) {
      spent = unstable;
      unstable = null;
    }
    return spent;
  }

  /** An earlier candidate keeps its place, or none would become stable behind a slow link. */
  private void onSpent(Frontier candidate) {
    if (!shard.ring().sites().isLinked()) {
      spent = candidate;
    } else if (unstable == null) {
      unstable = candidate;
      unstableTime = shard.hybrid().tick();
    }
  }

  /**
   * Finds out whether the floor may pass this node's own writes before the oldest live element, so
   * that a queue does not leave a tombstone for each item. It has all of these writes, and none
   * lives. But all owners must hold the same: else one could drop a value by the floor, and never
   * get what has overwritten it.
   */
  void lookForSpent(ElementIndex index) {
    removalTime = index.dead() == 0 ? Long.MAX_VALUE : removalTime;
    if (asksForSpent || ownWrite == null || index.dead() < LEAST_SPENT) {
      return;
    }
    long time = Math.min(ownWrite.time(), index.tree().oldestTime() - 1);
    if (time < removalTime) {
      return;
    }
    Frontier candidate = Frontier.of(ownWrite.actor(), time);
    Owners owners = shard.ring().ownersOf(open.key);
    if (index.context().floor().covers(candidate)
        || owners.ownPlace() < 0
        || !owners.isSettled()
        || shard.ring().keyspaceChange().isUnderWay()) {
      return;
    }
    long digest = index.digest();
    List<NodeName> missing = new ArrayList<>(owners.committed());
    Consumer<NodeName> onSame =
        owner -> {
          if (missing.remove(owner) && missing.isEmpty()) {
            onSpent(candidate);
            removalTime = Long.MAX_VALUE;
          }
        };
    // Like the others, this node counts only with what a crash would leave it.
    open.ports.rows().atBoundary(() -> onSame.accept(shard.self()));
    // The questions ignore locks: a busy queue has changed again by the time one ends.
    LongFunction<Message> check =
        id ->
            new ReadMessages.CheckElements(id, owners.partition(), owners.epoch(), open.key, true);
    CallGroup calls = new CallGroup(shard);
    for (NodeName owner : owners.selfFirst().subList(1, owners.copies())) {
      calls.ask(
          new Question<>(owner, ReadMessages.ElementsChecked.class, check),
          SPENT_MILLIS,
          told -> {
            if (told.state().digest() == digest) {
              onSame.accept(owner);
            }
          },
          failure -> {});
    }
    asksForSpent = true;
    calls.schedule(
        SPENT_MILLIS,
        () -> {
          calls.close();
          asksForSpent = false;
        });
  }
}
