package io.cartwheel.resp.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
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

  /** As for ACL SETUSER. */
  List<String> rules() {
    return List.of(("resetchannels on " + rules).split(" ", -1));
  }
}
