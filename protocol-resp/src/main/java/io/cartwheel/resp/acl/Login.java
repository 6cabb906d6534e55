package io.cartwheel.resp.acl;

import org.jspecify.annotations.Nullable;

/** Who one connection is. Changed on its loop; {@link #account} may be called from any thread. */
public final class Login {
  private final AccessControl acl;
  private final Origin origin;
  private volatile Account account;
  private boolean isAuthenticated;

  /**
   * The hash of the password with which it was let in before the node had loaded the users, empty
   * for none; null once that is confirmed. The node may have missed a change of the password.
   */
  private @Nullable String unconfirmedHash;

  private @Nullable User confirmedAgainst;

  public Login(AccessControl acl, Origin origin) {
    this.acl = acl;
    this.origin = origin;
    this.account = acl.users().defaultAccount();
    reset();
  }

  /** The default user's, until the connection logs in as another. */
  public Account account() {
    return account;
  }

  public boolean isAuthenticated() {
    if (unconfirmedHash != null) {
      confirm(unconfirmedHash);
    }
    return isAuthenticated || acl.users().isOpen();
  }

  private void confirm(String hash) {
    boolean isLoaded = acl.areLoginsLoaded();
    User user = account.user();
    if ((user != confirmedAgainst && !stillAdmits(user, hash))
        || (account == acl.users().defaultAccount() && !acl.users().meetsDemands(hash))) {
      become(acl.users().defaultAccount());
      isAuthenticated = false;
    } else if (isLoaded) {
      unconfirmedHash = null;
    }
    confirmedAgainst = user;
  }

  /** A new {@code requirepass} is no news from other nodes, and leaves connections alone. */
  private static boolean stillAdmits(User user, String hash) {
    return user.isEnabled()
        && (user.passwords().kind() == Passwords.Kind.OF_SETTING || user.passwords().accept(hash));
  }

  /** Logs in, and returns whether that has worked. If not, the connection stays who it was. */
  public boolean authenticate(String name, byte[] password) {
    boolean isLoaded = acl.areLoginsLoaded();
    Account found = acl.authenticate(name, password, origin);
    if (found != null) {
      become(found);
      unconfirmedHash = isLoaded ? null : Passwords.hashOf(password);
    }
    return found != null;
  }

  /** Also for a connection from within the process, whose user has been authenticated elsewhere. */
  public void become(Account other) {
    account = other;
    isAuthenticated = true;
    unconfirmedHash = null;
    confirmedAgainst = null;
  }

  /** Makes the connection what a new one is. */
  public void reset() {
    boolean isLoaded = acl.areLoginsLoaded();
    become(acl.users().defaultAccount());
    isAuthenticated = acl.users().isOpen();
    unconfirmedHash = isAuthenticated && !isLoaded ? "" : null;
  }
}
