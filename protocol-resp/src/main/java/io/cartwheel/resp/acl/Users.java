package io.cartwheel.resp.acl;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The users that one port of a node knows now. Safe for use by all threads. */
public final class Users {
  private final Supplier<AclSettings> settings;
  private final CommandCatalog catalog;
  private final Account defaultAccount = new Account(User.DEFAULT_NAME, User.DEFAULT);

  /** Replaced as a whole, never changed. */
  private volatile NavigableMap<String, Account> accounts =
      new TreeMap<>(Map.of(User.DEFAULT_NAME, defaultAccount));

  private volatile Supplier<List<User>> demanded = List::of;

  Users(Supplier<AclSettings> settings, CommandCatalog catalog) {
    this.catalog = catalog;
    this.settings = settings;
  }

  public Account defaultAccount() {
    return defaultAccount;
  }

  public @Nullable Account find(String name) {
    return accounts.get(name);
  }

  /** In order of their names. */
  public Collection<Account> all() {
    return accounts.values();
  }

  /** Whether a client that does not log in is the default user. */
  public boolean isOpen() {
    return defaultAccount.user().isOpenAt(settings.get().requirepass()) && demanded.get().isEmpty();
  }

  /** Makes an open default user take only the passwords of these, while there are any. */
  void demand(Supplier<List<User>> ofMembers) {
    demanded = ofMembers;
  }

  /** Whether the members would take this password of the default user, where this node is open. */
  boolean meetsDemands(String hash) {
    List<User> all = demanded.get();
    return all.isEmpty()
        || !defaultAccount.user().isOpenAt(settings.get().requirepass())
        || all.stream().anyMatch(user -> user.isEnabled() && user.passwords().accept(hash));
  }

  /** The account of a name and password; null if they are wrong, or the user is disabled. */
  @Nullable Account authenticate(String name, byte[] password) {
    // Hashed in any case, so that the time does not tell whether a user exists.
    String hash = Passwords.hashOf(password);
    AclSettings now = settings.get();
    if (now.recoveryPassword().accept(hash) && name.equals(User.DEFAULT_NAME)) {
      return Account.RECOVERY;
    }
    for (Map.Entry<ServiceUser, Passwords> service : now.servicePasswords().entrySet()) {
      if (service.getValue().accept(hash) && name.equals(service.getKey().userName())) {
        return accountOf(service.getKey(), new RuleContext(catalog, now));
      }
    }
    Account account = find(name);
    User user = account == null ? User.NOBODY : account.user();
    return user.passwords().given(now.requirepass()).accept(hash)
            && user.isEnabled()
            && (account != defaultAccount || meetsDemands(hash))
        ? account
        : null;
  }

  private static Account accountOf(ServiceUser service, RuleContext context) {
    try {
      User user = User.created(0, context);
      for (String rule : service.rules()) {
        user = user.with(rule, context);
      }
      return new Account(service.userName(), user);
    } catch (RuleException e) {
      throw new IllegalStateException("the rules of " + service + " name an unknown command", e);
    }
  }

  /** Makes these the users. Without a default user among them, the built-in one holds. */
  synchronized void replace(Map<String, User> users) {
    NavigableMap<String, Account> next = new TreeMap<>();
    users.forEach((name, user) -> {
      Account known = accounts.get(name);
      boolean isSame = known != null && known.user().createdMillis() == user.createdMillis();
      next.put(name, isSame ? known : new Account(name, user));
    });
    next.put(User.DEFAULT_NAME, defaultAccount);
    next.forEach((name, account) -> account.update(users.getOrDefault(name, User.DEFAULT)));
    Map<String, Account> before = accounts;
    accounts = next;
    before.forEach((name, account) -> {
      if (next.get(name) != account) {
        account.delete();
      }
    });
  }
}
