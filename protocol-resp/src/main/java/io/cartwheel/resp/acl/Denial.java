package io.cartwheel.resp.acl;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The first right that a user lacks for a command. Its texts are those of Redis 7.4.
 *
 * @param object the name of the command, key or channel
 * @param ownError replaces the usual errors, for a command that needs all keys
 */
public record Denial(Reason reason, String object, @Nullable String ownError) {
  public enum Reason {
    COMMAND,
    KEY,
    CHANNEL,
    AUTH;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Where the command was called. */
  public enum Context {
    TOPLEVEL,
    MULTI,
    LUA;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The error for a command that a client has sent. */
  public String error(String user) {
    return ownError != null ? ownError : "NOPERM " + summary(user);
  }

  /** The error for a command that was still allowed when MULTI queued it. */
  public String errorInExec() {
    return "NOPERM ACLs rules changed between the moment the transaction was accumulated and the"
        + " EXEC call. This command is no longer allowed for the following reason: no permission to "
        + switch (reason) {
          case COMMAND, AUTH -> "execute the command or subcommand";
          case KEY -> "touch the specified keys";
          case CHANNEL -> "access one of the channels used as arguments";
        };
  }

  public String errorInScript(String user) {
    return ownError != null ? ownError : "ERR ACL failure in script: " + summary(user);
  }

  /** Names no key or channel: errors end up in logs. */
  private String summary(String user) {
    return reason == Reason.COMMAND
        ? explanation(user)
        : "No permissions to access a " + reason.word();
  }

  /** What ACL DRYRUN answers. */
  public String explanation(String user) {
    return ownError != null
        ? ownError.substring(ownError.indexOf(' ') + 1)
        : ("User " + user + " has no permissions to ")
            + (reason == Reason.COMMAND ? "run" : "access")
            + (" the '" + object + "' " + reason.word());
  }
}
