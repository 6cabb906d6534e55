package io.cartwheel.resp.acl;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * One node's settings that concern users.
 *
 * @param requirepass {@link Passwords#ANY} if it is not set
 * @param recoveryPassword {@link Passwords#NONE} if it is not set
 * @param allChannelsByDefault whether a new user may use all channels
 * @param logLength how many entries ACL LOG keeps
 * @param file of ACL LOAD and ACL SAVE
 */
public record AclSettings(
    Passwords requirepass,
    Passwords recoveryPassword,
    boolean allChannelsByDefault,
    int logLength,
    @Nullable Path file) {
  public static final AclSettings DEFAULT =
      new AclSettings(Passwords.ANY, Passwords.NONE, false, 128, null);

  AclSettings withRequirepass(Passwords other) {
    return new AclSettings(other, recoveryPassword, allChannelsByDefault, logLength, file);
  }
}
