package io.cartwheel.resp.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.NullMarked;

/**
 * A login for one of the cluster's own jobs. The node's settings give its password, and its rights
 * are fixed. So no ACL command and no restore can lock the job out, and nothing is stored.
 */
@NullMarked
public enum ServiceUser {
  /** Makes backups. */
  BACKUP("cartwheel-backup", "+snapshot -snapshot|droppoints +ring|nodes +info +ping %R~*"),
  /** The hook that holds a member's pod. It reads no key. */
  PRESTOP(
      "cartwheel-prestop",
      "+info +ping +config|get +ring|nodes +ring|transfers +ring|oktostop +ring|drain +ring|undrain"
          + " +ring|retire");

  private final String userName;
  private final String rules;

  ServiceUser(String userName, String rules) {
    this.userName = userName;
    this.rules = rules;
  }

  public String userName() {
    return userName;
  }

  /** A hash, so that a login does not disclose the cluster's secret. */
  public String passwordFrom(String clusterSecret) {
    return Passwords.hashOf((userName + ":" + clusterSecret).getBytes(UTF_8));
  }

  Account newAccount(RuleContext context) {
    try {
      User user = User.created(0, context).with("resetchannels", context).with("on", context);
      for (String rule : rules.split(" ", -1)) {
        user = user.with(rule, context);
      }
      return new Account(userName, user);
    } catch (RuleException e) {
      throw new IllegalStateException("the rules of " + userName + " name an unknown command", e);
    }
  }
}
