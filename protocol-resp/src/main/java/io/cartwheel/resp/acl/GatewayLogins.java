package io.cartwheel.resp.acl;

import io.cartwheel.cluster.version.MalformedException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members' {@link Logins} at a gateway. The gateway demands them if it has none of its own, and
 * builds each change of the users on them, so that its own never become the cluster's. Safe for use
 * by all threads.
 */
@NullMarked
public final class GatewayLogins {
  private static final Logger log = LoggerFactory.getLogger(GatewayLogins.class);

  private final Users users;
  private final UserStore store;
  private final Supplier<AclSettings> settings;

  /** Empty until a member has sent them. */
  private volatile List<Logins> members = List.of();

  private final PeerProtection protection;

  /** The default user of each member that demands a login. */
  private volatile List<User> closed = List.of();

  private volatile boolean areKnown;
  private boolean wasExposed;

  GatewayLogins(
      Users users, UserStore store, Supplier<AclSettings> settings, PeerProtection protection) {
    this.protection = protection;
    this.users = users;
    this.store = store;
    this.settings = settings;
    users.demand(this::demanded);
  }

  private List<User> demanded() {
    return closed.isEmpty() || protection.isEnforced() ? closed : List.of();
  }

  /** Takes each member's {@link AccessControl#encodeLogins}. */
  public void inherit(List<byte[]> encoded) {
    try {
      members = encoded.stream().map(Logins::decode).toList();
    } catch (MalformedException e) {
      log.error("ignoring the members' logins, which hold {}", e.getMessage());
      members = List.of();
    }
    review();
    areKnown = true;
  }

  /** Catches up with a change of the members' logins, or of this gateway's password. */
  public synchronized void review() {
    AclSettings own = settings.get();
    if (own.file() == null) {
      store.setInitial(own.requirepass().acceptAny() ? namedFileUsers() : Map.of());
    }
    onUsersChanged();
  }

  synchronized void onUsersChanged() {
    closed = defaultUsers().filter(user -> !user.isOpenAt(Passwords.ANY)).toList();
    boolean isExposed = store.hasCopy() && users.isOpen() && !closed.isEmpty();
    if (isExposed && !wasExposed) {
      log.warn(
          "this gateway serves clients without a password, although the members ask for one; have them log in, because that ends when the upgrade is finalized");
    }
    wasExposed = isExposed;
  }

  /**
   * The users of the most common file. Until the upgrade is finalized that leaves out default,
   * whose password would lock clients out.
   */
  private Map<String, User> namedFileUsers() {
    List<Logins> all = members;
    Map<String, User> named = new TreeMap<>();
    all.stream()
        .map(Logins::fileUsers)
        .filter(Objects::nonNull)
        .max(
            Comparator.comparingLong(
                file -> all.stream().filter(one -> one.hasFileUsers(file)).count()))
        .ifPresent(named::putAll);
    if (!protection.isEnforced()) {
      named.remove(User.DEFAULT_NAME);
    }
    return named;
  }

  /** Whether a member has sent its logins. */
  boolean areKnown() {
    return areKnown;
  }

  /** Whether the default user has this password at some member. */
  public boolean isMembersPassword(byte[] password) {
    String hash = Passwords.hashOf(password);
    return defaultUsers()
        .filter(user -> user.isEnabled() && !user.passwords().acceptAny())
        .anyMatch(user -> user.passwords().accept(hash));
  }

  private Stream<User> defaultUsers() {
    return members.stream().map(logins -> logins.defaultUser(store.stored()));
  }

  /**
   * The users that the cluster's first change must store, because it ends all ACL files.
   *
   * @throws RuleException unless the members' files are known and equal, and so is the gateway's
   *     own if it has one
   */
  Map<String, User> agreedFileUsers() throws RuleException {
    List<Logins> all = members;
    Map<String, User> file =
        settings.get().file() != null
            ? store.initial()
            : all.isEmpty() ? null : all.get(0).fileUsers();
    if (file == null || all.isEmpty() || !all.stream().allMatch(one -> one.hasFileUsers(file))) {
      throw new RuleException(
          "this gateway cannot confirm that all nodes have the same aclfile; send the first change of a user to a member");
    }
    return file;
  }

  /**
   * The context for rules of the default user, which build on {@code requirepass}.
   *
   * @throws RuleException unless the members' passwords are known and equal
   */
  RuleContext withAgreedPassword(RuleContext own) throws RuleException {
    List<Passwords> passwords = members.stream().map(Logins::requirepass).distinct().toList();
    if (passwords.size() != 1) {
      throw new RuleException(
          "this gateway cannot confirm that all members have the same requirepass; change the user 'default' at a member");
    }
    return new RuleContext(own.catalog(), own.settings().withRequirepass(passwords.get(0)));
  }

  /**
   * Why CONFIG SET may change no password and no secret; null if it may. Until the members' logins
   * are known, any client could otherwise give itself one that outlasts them.
   */
  public @Nullable String refusalOfCredentials() {
    return areKnown || !users.isOpen()
        ? null
        : "this gateway does not know the members' logins yet; try again, or change its settings file";
  }

  /** Why CONFIG SET may not change this gateway's {@code requirepass}; null if it may. */
  public @Nullable String requirepassRefusal() {
    return users.defaultAccount().user().passwords().kind() == Passwords.Kind.OF_SETTING
        ? null
        : "this is a gateway, and ACL rules set the default user's passwords; use ACL SETUSER, or send this to a member";
  }
}
