package io.cartwheel.resp.acl;

import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.request.SystemDatabase.Contents;
import io.cartwheel.cluster.request.SystemDatabase.Entry;
import io.cartwheel.cluster.version.MalformedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The users in one snapshot of the system database, each under {@code users/NAME}. Of concurrent
 * versions only what all allow holds, and a concurrent deletion wins over them. Immutable.
 */
final class StoredUsers {
  private static final Logger LOG = LoggerFactory.getLogger(StoredUsers.class);
  private static final String PREFIX = "users/";

  /**
   * A tombstone is needed only against a write from before the end of a partition. Older ones are
   * evicted, or short-lived users would fill the database.
   */
  static final int MAX_TOMBSTONES = 4_096;

  private final CommandCatalog catalog;
  private final SortedMap<String, Entry> entries;
  private final Map<String, User> users;

  /** None. */
  StoredUsers(CommandCatalog catalog) {
    this(catalog, new TreeMap<>(), Map.of());
  }

  private StoredUsers(
      CommandCatalog catalog, SortedMap<String, Entry> entries, Map<String, User> users) {
    this.catalog = catalog;
    this.entries = entries;
    this.users = users;
  }

  /**
   * Those of another snapshot. An unchanged user, or a snapshot without changes, stays the same.
   */
  StoredUsers after(Contents contents) {
    SortedMap<String, Entry> next = contents.under(PREFIX);
    if (next.equals(entries)) {
      return this;
    }
    Map<String, User> found = new TreeMap<>();
    next.forEach((entryName, entry) -> {
      String name = entryName.substring(PREFIX.length());
      User user = entry.equals(entries.get(entryName)) ? users.get(name) : merged(entry);
      if (user != null) {
        found.put(name, user);
      }
    });
    // A copy, because the view would keep all of an old snapshot in memory.
    return new StoredUsers(catalog, new TreeMap<>(next), found);
  }

  private @Nullable User merged(Entry entry) {
    try {
      return entry.values().stream()
          .map(User::decode)
          .reduce((one, other) -> one.intersection(other, catalog))
          .orElse(null);
    } catch (MalformedException e) {
      LOG.error("a user is locked out, because the system database holds {}", e.getMessage());
      return User.NOBODY;
    }
  }

  /** Whether no user has ever been changed or deleted. */
  boolean isUnused() {
    return entries.isEmpty();
  }

  Map<String, User> users() {
    return users;
  }

  /** Whether a user was changed concurrently, so that this version of it does not hold in full. */
  boolean overrules(String name, User written) {
    Entry entry = entries.get(PREFIX + name);
    User user = users.get(name);
    return entry != null
        && entry.siblings().size() > 1
        && (user == null || !user.hasSameRules(written));
  }

  /** The changes that store some users and delete others. */
  List<Change> changing(Map<String, User> put, List<String> deleted) {
    Map<String, Change> changes = new TreeMap<>();
    if (!deleted.isEmpty()) {
      entries.entrySet().stream()
          .filter(entry -> entry.getValue().values().isEmpty())
          .sorted(Comparator.comparingLong(entry -> -entry.getValue().time()))
          .skip(Math.max(0, MAX_TOMBSTONES - deleted.size()))
          .forEach(oldest -> changes.put(oldest.getKey(), new Change.Evict(oldest.getKey())));
    }
    put.forEach(
        (name, user) -> changes.put(PREFIX + name, new Change.Put(PREFIX + name, user.encode())));
    deleted.forEach(name -> changes.put(PREFIX + name, new Change.Delete(PREFIX + name)));
    return new ArrayList<>(changes.values());
  }
}
