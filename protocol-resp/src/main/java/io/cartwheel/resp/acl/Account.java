package io.cartwheel.resp.acl;

/**
 * A user as its connections see it: they follow every change of its rules. Safe for use by all
 * threads.
 */
public final class Account {
  /** The node itself, as whom imports run. It may do everything, and nobody can log in as it. */
  public static final Account NODE = new Account("(node)", User.DEFAULT);

  /** Whoever knows {@code acl-recovery-password}. */
  static final Account RECOVERY = new Account("(recovery)", User.DEFAULT);

  private final String name;
  private volatile User user;
  private volatile boolean isDeleted;

  Account(String name, User user) {
    this.name = name;
    this.user = user;
  }

  public String name() {
    return name;
  }

  public User user() {
    return user;
  }

  /** The same object for as long as the rules do not change. */
  public Permissions permissions() {
    return user.permissions();
  }

  public boolean isDeleted() {
    return isDeleted;
  }

  void update(User next) {
    user = next;
  }

  void delete() {
    user = User.NOBODY;
    isDeleted = true;
  }
}
