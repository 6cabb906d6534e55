package io.cartwheel.server.rotation;

import io.cartwheel.server.client.ReportedCredentials;
import io.cartwheel.server.setup.PlannedNode;
import io.cartwheel.server.setup.PlannedNode.Role;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What is known of one member or gateway.
 *
 * @param planned its entry in the directory; null if it has none
 * @param info its fields of {@code INFO ring}; empty if it has not answered
 * @param silence why it has not, as the rest of a sentence about it
 */
record NodeView(
    Role role,
    String name,
    @Nullable PlannedNode planned,
    Map<String, String> info,
    String silence) {
  boolean hasAnswered() {
    return !info.isEmpty();
  }

  Optional<ReportedCredentials> credentials() {
    return ReportedCredentials.ofInfo(info);
  }

  /** Such a node does not say what it has, whichever folder is installed. */
  boolean isOfEarlierRelease() {
    return hasAnswered() && credentials().isEmpty();
  }

  boolean isReady() {
    return "ok".equals(info.get("state"));
  }

  boolean requiresLogin() {
    return isSet("login_required");
  }

  boolean acceptsOldSecret() {
    return isSet("transport_old_secret");
  }

  boolean hasUnsavedSecret() {
    return isSet("transport_unsaved_secret");
  }

  private boolean isSet(String field) {
    return !info.getOrDefault(field, "0").equals("0");
  }

  @Override
  public String toString() {
    return role.word() + " " + name;
  }
}
