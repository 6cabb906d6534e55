package io.cartwheel.server.client;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Logs in while the password of {@code default} may be any of several.
 *
 * @param user one that the operator has named, who is used instead; null for none
 * @param password of that user
 */
@NullMarked
public record Logins(@Nullable String user, String password) {
  public static final Logins DEFAULT_USER = new Logins(null, "");

  /**
   * @param passwords of {@code default}, the likeliest first; an empty one for no login
   * @throws ErrorReplyException if the node takes none of them
   */
  public NodeClient connect(ServerUrl node, List<String> passwords) throws IOException {
    if (user != null) {
      return NodeClient.connect(node.withUser(user).withPassword(password));
    }
    ErrorReplyException refusal = new ErrorReplyException("NOAUTH no password is known");
    for (String one : passwords) {
      try {
        return NodeClient.connect(node.withPassword(one.isEmpty() ? null : one));
      } catch (ErrorReplyException e) {
        refusal = e;
      }
    }
    throw refusal;
  }

  @Override
  public String toString() {
    return user == null ? "default" : user;
  }
}
