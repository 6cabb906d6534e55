package io.cartwheel.resp.acl;

/** Who one connection is. Changed on its loop; {@link #account} may be called from any thread. */
public final class Login {
  private final AccessControl acl;
  private final Origin origin;
  private volatile Account account;
  private boolean isAuthenticated;

  /** Whether it was let in as the default user before the node knew that user's current rules. */
  private boolean isProvisional;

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
    if (isProvisional) {
      confirm();
    }
    return isAuthenticated || acl.users().isOpen();
  }

  private void confirm() {
    boolean isLoaded = acl.store().isLoaded();
    User user = account.user();
    if (!user.isEnabled() || user.passwords().kind() == Passwords.Kind.LISTED) {
      isAuthenticated = false;
    }
    isProvisional = isAuthenticated && !isLoaded;
  }

  /** Logs in, and returns whether that has worked. If not, the connection stays who it was. */
  public boolean authenticate(String name, byte[] password) {
    boolean areUsersKnown = acl.store().hasCopy();
    Account found = acl.authenticate(name, password, origin);
    if (found != null) {
      become(found);
      isProvisional =
          !areUsersKnown
              && found == acl.users().defaultAccount()
              && found.user().passwords().kind() != Passwords.Kind.LISTED;
    }
    return found != null;
  }

  /** For a connection from within the process, whose user has been authenticated elsewhere. */
  public void become(Account other) {
    account = other;
    isAuthenticated = true;
    isProvisional = false;
  }

  /** Makes the connection what a new one is. */
  public void reset() {
    boolean isLoaded = acl.store().isLoaded();
    account = acl.users().defaultAccount();
    isAuthenticated = acl.users().isOpen();
    isProvisional = isAuthenticated && !isLoaded;
  }
}
