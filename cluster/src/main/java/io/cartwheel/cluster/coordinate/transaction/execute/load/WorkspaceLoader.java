package io.cartwheel.cluster.coordinate.transaction.execute.load;

import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Turns;
import io.cartwheel.cluster.coordinate.transaction.execute.load.LockRound.Item;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey.Source;
import io.cartwheel.cluster.message.BulkMessages.Role;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.PeerHealth;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs the rounds that fill and validate a workspace. Each method runs its task when it has
 * succeeded, or the workspace is aborted. On the attempt's loop only.
 */
public final class WorkspaceLoader {
  /** A batch with no more declared keys locks them first if they {@link #areSpread}. */
  private static final int FEW_KEYS = 4;

  private final LockScope scope;
  private final Workspace workspace;

  // The latest of each kind.
  private @Nullable KeyRequests requests;
  private @Nullable LockRound round;

  public WorkspaceLoader(LockScope scope) {
    this.scope = scope;
    this.workspace = scope.workspace();
  }

  /**
   * Loads the declared keys. If they are contended, they are all locked before they are read, so
   * that executors take turns and do not run in vain.
   */
  public void begin(Set<Key> declared, boolean isContended, Runnable then) {

    if (declared.size() <= FEW_KEYS && areSpread(declared)) {
      for (Key key : declared) {
        WorkspaceKey entry = workspace.entryOf(key);
        if (!isLockedInParallel(entry) && !missesLinkToOwner(entry)) {
          entry.lockFirst();
        }
      }
    }
    List<Item> owned = new ArrayList<>(declared.size());
    for (Key key : declared) {
      WorkspaceKey entry = workspace.entryOf(key);
      if (entry.source() == Source.OWN_REPLICA) {
        owned.add(new Item(entry.coordinator(), entry, Role.COORDINATOR));

      } else {

        workspace.require(entry);
      }
    }
    Runnable loadOwned =
        () ->
            Turns.forKeys(
                scope.sources().executor(),
                owned.size(),
                () -> owned.forEach(item -> workspace.require(item.key())),
                () -> fetch(then));
    if (isContended && !owned.isEmpty()) {
      Runnable afterBoth = onSecondCall(loadOwned);
      lock(owned, afterBoth);
      request(afterBoth);
    } else {
      loadOwned.run();
    }
  }

  /**
   * Loads the keys of a {@code SharedBatch}. Each request for a snapshot has a claim beside it,
   * which does not wait.
   */
  public void beginShared(Set<Key> declared, Runnable then) {
    List<Item> ownClaims = new ArrayList<>();
    for (Key key : declared) {
      WorkspaceKey entry = workspace.entryOf(key);
      if (!workspace.require(entry) && entry.source() == Source.OWN_REPLICA) {
        ownClaims.add(new Item(scope.shard().self(), entry, Role.REPLICA));
      }
    }
    if (ownClaims.isEmpty()) {
      fetch(then);
    } else {
      Runnable afterBoth = onSecondCall(then);
      request(afterBoth);
      lock(ownClaims, afterBoth);
    }
  }

  /**
   * Whether this node does not own the keys, or owns them all only by chance. Locking a few such
   * keys first takes fewer rounds than reading and validating them, and keeps concurrent
   * transactions in step, so that they share frames.
   */
  private boolean areSpread(Set<Key> keys) {
    int partition = -1;
    for (Key key : keys) {
      WorkspaceKey entry = workspace.entryOf(key);
      Owners owners = entry.replicas().owners();
      if (entry.source() != Source.OWN_REPLICA
          || (partition >= 0 && partition != owners.partition() && !owners.fallbacks().isEmpty())) {
        return true;
      }
      partition = owners.partition();
    }
    return false;
  }

  private boolean isLockedInParallel(WorkspaceKey key) {
    return ParallelLocks.applyTo(scope.shard().ring(), key);
  }

  /**
   * The coordinator could lock such an owner, which this node cannot unlock. A validation chooses
   * its own replicas.
   */
  private boolean missesLinkToOwner(WorkspaceKey key) {
    PeerHealth health = scope.shard().health();
    return !health.isWhole()
        && key.replicas().owners().committed().stream()
            .anyMatch(owner -> !health.isReachable(owner) && health.isReachedByMembers(owner));
  }

  private Runnable onSecondCall(Runnable task) {
    AtomicBoolean isCalled = new AtomicBoolean();
    return () -> {
      if (isCalled.getAndSet(true)) {
        task.run();
      } else if (workspace.aborted() != null) {
        onAborted();
      }
    };
  }

  /** Gets what the workspace misses; the task runs in a later turn. */
  public void fetch(Runnable then) {
    List<WorkspaceKey> keys = workspace.keysToLoad(this::isLockedInParallel);
    List<Item> claims = ParallelLocks.claimsFor(keys);
    if (claims.isEmpty()) {
      request(then);
      return;
    }
    Runnable onLocked =
        () -> {
          if (workspace.aborted() == null) {
            keys.stream()
                .filter(key -> !key.lock().isLeftBehind())
                .forEach(workspace::onLockedEverywhere);
          }
          then.run();
        };
    Runnable afterBoth = onSecondCall(() -> requestLeftOut(keys, onLocked));
    workspace.expectWithLocks(keys);
    requests = new KeyRequests(scope, afterBoth);
    requests.startBesideLocks();
    round = new LockRound(scope, afterBoth);
    round.startFetching(claims);
  }

  /** Gets the keys that have not come with their locks. They must match the owners' digests too. */
  private void requestLeftOut(List<WorkspaceKey> keys, Runnable then) {
    boolean areLoaded = true;
    for (WorkspaceKey key : keys) {
      areLoaded &= key.lock().isLeftBehind() || workspace.require(key);
    }
    if (areLoaded) {
      then.run();
    } else {
      request(then);
    }
  }

  private void request(Runnable then) {
    requests = new KeyRequests(scope, then);
    requests.start();
  }

  /**
   * Locks all that has been read at a quorum, and aborts the workspace unless that holds the same.
   */
  public void validate(Runnable then) {
    if (workspace.isValidated()) {
      then.run();
      return;
    }
    List<List<Item>> rounds = Validation.plan(scope.shard().ring(), workspace.takeKeysToValidate());
    if (rounds == null) {
      workspace.abort(Abort.of(Abort.Cause.UNCONFIRMED));
      then.run();
    } else if (needsSync(rounds.getFirst())) {
      lock(
          rounds.getFirst(),
          () -> lockBesideOwnSync(rounds.subList(1, rounds.size()).iterator(), then));
    } else {
      lockInOrder(rounds.iterator(), then);
    }
  }

  /**
   * This node answers its own claims before it has synced them, so that all owners sync at once.
   */
  private boolean needsSync(List<Item> own) {
    Keyspaces keyspaces = scope.shard().ring().keyspaces();
    return scope.attempt().isStrict()
        && own.stream()
            .anyMatch(item -> keyspaces.of(item.key().key()).fsync() == Keyspace.Fsync.ALWAYS);
  }

  private void lockBesideOwnSync(Iterator<List<Item>> rounds, Runnable then) {
    if (workspace.aborted() == null) {
      round = new LockRound(scope, () -> lockInOrder(rounds, then));
      round.startBesideOwnSync(rounds.next());
    } else {
      lockInOrder(rounds, then);
    }
  }

  private void lockInOrder(Iterator<List<Item>> rounds, Runnable then) {
    while (rounds.hasNext() && workspace.aborted() == null) {
      List<Item> next = rounds.next();
      if (!next.isEmpty()) {
        lock(next, () -> lockInOrder(rounds, then));
        return;
      }
    }
    workspace.onValidated();
    then.run();
  }

  private void lock(List<Item> items, Runnable then) {
    round = new LockRound(scope, then);
    round.start(items);
  }

  /** Ends the rounds that are under way. */
  public void onAborted() {
    if (requests != null) {
      requests.advance();
    }
    if (round != null) {
      round.advance();
    }
  }
}
