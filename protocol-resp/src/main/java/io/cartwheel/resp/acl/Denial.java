package io.cartwheel.resp.acl;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The first right that a user lacks for a command. Its texts are those of Redis 7.0.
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
  public String error() {
    return ownError != null
        ? ownError
        : "NOPERM this user has no permissions to "
            + (reason == Reason.COMMAND
                ? "run the '" + object + "' command"
                : "access one of the " + reason.word() + "s used as arguments");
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

  public String errorInScript() {
    return ownError != null
        ? ownError
        : "ERR The user executing the script can't "
            + switch (reason) {
              case COMMAND, AUTH -> "run this command or subcommand";
              case KEY -> "access at least one of the keys mentioned in the command arguments";
              case CHANNEL -> "publish to the channel mentioned in the command";
            };
  }

  /** What ACL DRYRUN answers. */
  public String explanation() {
    return ownError != null
        ? ownError.substring(ownError.indexOf(' ') + 1)
        : "This user has no permissions to "
            + (reason == Reason.COMMAND ? "run" : "access")
            + (" the '" + object + "' " + reason.word());
  }
}
