package io.cartwheel.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.acl.Passwords;
import io.cartwheel.resp.acl.ServiceUser;
import io.cartwheel.server.settings.SecuritySettings;
import io.cartwheel.server.settings.Settings;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Decides which {@link ServiceUser}s can log in at a node, and with which passwords. */
@NullMarked
final class ServicePasswords {
  private ServicePasswords() {}

  /**
   * @param security has the present secret, so that a rotation ends the old one's login too
   */
  static Map<ServiceUser, Passwords> of(Settings settings, SecuritySettings security) {
    Map<ServiceUser, Passwords> passwords = new EnumMap<>(ServiceUser.class);
    String backup = settings.text("acl-backup-password");
    if (!backup.isEmpty()) {
      passwords.put(ServiceUser.BACKUP, Passwords.of(backup.getBytes(UTF_8)));
    }
    // Only under auto-join does the secret already entitle its holder to change the members.
    String secret = security.text(SecuritySettings.SECRET);
    if (!secret.isEmpty() && settings.yes("cluster.auto-join") && !settings.isGateway()) {
      String derived = ServiceUser.PRESTOP.passwordFrom(secret);
      passwords.put(ServiceUser.PRESTOP, Passwords.of(derived.getBytes(UTF_8)));
    }
    return passwords;
  }
}
