package io.cartwheel.resp.acl;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One node's settings that concern users.
 *
 * @param requirepass {@link Passwords#ANY} if it is not set
 * @param recoveryPassword {@link Passwords#NONE} if it is not set
 * @param servicePasswords lacks the service users that cannot log in
 * @param allChannelsByDefault whether a new user may use all channels
 * @param logLength how many entries ACL LOG keeps
 * @param file of ACL LOAD and ACL SAVE
 */
public record AclSettings(
    Passwords requirepass,
    Passwords recoveryPassword,
    Map<ServiceUser, Passwords> servicePasswords,
    boolean allChannelsByDefault,
    int logLength,
    @Nullable Path file) {
  public static final AclSettings DEFAULT =
      new AclSettings(Passwords.ANY, Passwords.NONE, Map.of(), false, 128, null);

  AclSettings withRequirepass(Passwords other) {
    return new AclSettings(
        other, recoveryPassword, servicePasswords, allChannelsByDefault, logLength, file);
  }
}
