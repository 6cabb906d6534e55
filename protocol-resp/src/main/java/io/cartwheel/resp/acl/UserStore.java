package io.cartwheel.resp.acl;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.request.SystemDatabase;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node's {@link Users} equal to those in its copy of the system database, and says how far
 * that copy can be trusted. Safe for use by all threads.
 */
public final class UserStore {
  /**
   * How long clients wait for a starting node to hear from a majority. It may have missed a
   * revocation; but in a minority it has to go on with what it has.
   */
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Users users;
  private final Clock clock;
  private final BooleanSupplier servesData;
  private volatile StoredUsers stored;
  private volatile Map<String, User> initial = Map.of();
  private volatile boolean hasCopy = true;
  private volatile boolean isLoaded = true;

  /** Null until there is a reason to wait. */
  private volatile @Nullable Long waitingSinceNanos;

  /**
   * @param servesData whether the node is in a ring, and so has something to protect
   */
  UserStore(Users users, CommandCatalog catalog, Clock clock, BooleanSupplier servesData) {
    this.users = users;
    this.clock = clock;
    this.servesData = servesData;
    this.stored = new StoredUsers(catalog);
  }

  /**
   * Follows the system database from now on. Without this call there is only the default user.
   *
   * @param initialUsers hold for as long as the database has none
   * @param onChanged run after the users have changed, before the change is acknowledged
   */
  void follow(SystemDatabase system, Map<String, User> initialUsers, Runnable onChanged) {
    setInitial(initialUsers);
    refresh(system);
    if (hasCopy) {
      waitingSinceNanos = clock.monotonicNanos();
    }
    system.listen(() -> {
      if (refresh(system)) {
        onChanged.run();
      }
    });
  }

  /** Replaces the users that hold for as long as the database has none. */
  synchronized void setInitial(Map<String, User> initialUsers) {
    initial = initialUsers;
    users.replace(usersOf(stored));
  }

  Map<String, User> initial() {
    return initial;
  }

  /** The flags are read before the contents and set after them, so they never promise too much. */
  private synchronized boolean refresh(SystemDatabase system) {
    boolean isLoadedNow = system.isLoaded();
    boolean hasCopyNow = system.hasCopy();
    StoredUsers next = stored.after(system.contents());
    boolean hasChanged = next != stored;
    if (hasChanged) {
      stored = next;
      users.replace(usersOf(next));
    }
    hasCopy = hasCopyNow;
    isLoaded = isLoadedNow;
    return hasChanged;
  }

  /** Whether any command has ever changed the users. */
  public boolean hasStoredUsers() {
    return !stored.isUnused();
  }

  StoredUsers stored() {
    return stored;
  }

  Map<String, User> usersOf(StoredUsers snapshot) {
    return snapshot.isUnused() ? initial : snapshot.users();
  }

  /** Whether the users are as recent as a majority's. */
  boolean isLoaded() {
    return isLoaded;
  }

  /** Whether the users are the cluster's, if perhaps those of an earlier time. */
  boolean hasCopy() {
    return hasCopy;
  }

  /** Whether clients should wait a moment, because the users are about to arrive. */
  public boolean isAwaited() {
    if (isLoaded || (!hasCopy && !servesData.getAsBoolean())) {
      return false;
    }
    Long since = waitingSinceNanos;
    if (since == null) {
      since = clock.monotonicNanos();
      waitingSinceNanos = since;
    }
    return clock.monotonicNanos() - since < PATIENCE_NANOS;
  }

  /** Whether nobody may be let in: the node could serve data, but does not know the users. */
  public boolean isMissing() {
    return !hasCopy && servesData.getAsBoolean();
  }
}
