package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.command.session.Transaction;
import io.cartwheel.resp.protocol.Reply;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Why a command is not carried out, in Redis's words. */
public final class Refusals {
  static final Reply.Error NO_AUTH = new Reply.Error("NOAUTH Authentication required.");
  private static final Reply.Error NOT_IN_TRANSACTIONS =
      Reply.err("Command not allowed inside a transaction");
  static final Reply INTERNAL = Reply.err("internal error");
  public static final String MAX_CLIENTS = "-ERR max number of clients reached\r\n";

  /** Redis 7's text, to the letter: people search for it. */
  public static final String PROTECTED =
      "-DENIED Redis is running in protected mode because protected mode is enabled and no password"
          + " is set for the default user. In this mode connections are only accepted from the"
          + " loopback interface. If you want to connect from external computers to Redis you may"
          + " adopt one of the following solutions: 1) Just disable protected mode sending the"
          + " command 'CONFIG SET protected-mode no' from the loopback interface by connecting to"
          + " Redis from the same host the server is running, however MAKE SURE Redis is not"
          + " publicly accessible from internet if you do so. Use CONFIG REWRITE to make this"
          + " change permanent. 2) Alternatively you can just disable the protected mode by editing"
          + " the Redis configuration file, and setting the protected mode option to 'no', and then"
          + " restarting the server. 3) If you started the server manually just for testing,"
          + " restart it with the '--protected-mode no' option. 4) Setup a an authentication"
          + " password for the default user. NOTE: You only need to do one of the above things in"
          + " order for the server to start accepting connections from the outside.\r\n";

  /** An error shows this much of what the client has sent. */
  private static final int SHOWN_BYTES = 128;

  /** They do not wait for EXEC. */
  private static final Set<String> AT_ONCE =
      Set.of("multi", "exec", "discard", "watch", "reset", "quit");

  /** They take effect when they are read, but can do so later. */
  private static final Set<String> ALSO_STEPS =
      Set.of(
          "acl|deluser",
          "acl|load",
          "acl|save",
          "acl|setuser",
          "client|no-touch",
          "unwatch",
          "select",
          "subscribe",
          "psubscribe",
          "unsubscribe",
          "punsubscribe",
          "sunsubscribe");

  /** All that a client may send whose replies cannot be told from messages. */
  private static final Pattern WHILE_LISTENING =
      Pattern.compile("[ps]?(un)?subscribe|ping|quit|reset");

  private Refusals() {}

  /** Whether this command waits for the end of the client's transaction. */
  static boolean isQueued(CommandSpec spec, Client client) {
    return client.transaction().isOpen() && !AT_ONCE.contains(spec.name());
  }

  /**
   * Lets a transaction fail because a command was refused: at EXEC, or now if that is the command.
   * Returns what the client is told.
   */
  static Reply.Error abort(Transaction transaction, @Nullable CommandSpec spec, Reply.Error why) {
    if (spec == null || !spec.name().equals("exec")) {
      transaction.onRefused();
      return why;
    }
    transaction.end();
    return new Reply.Error(
        "EXECABORT Transaction discarded because of: " + why.text().replaceFirst("^ERR ", ""));
  }

  /** Whether this node can have given this error without asking others. */
  static boolean isQuick(Reply reply) {
    return reply instanceof Reply.Error && !isNoQuorum(reply);
  }

  static boolean isNoQuorum(Reply reply) {
    return reply instanceof Reply.Error error && error.text().startsWith("NOQUORUM");
  }

  /** Whether these words come from a browser that was lured here. */
  static boolean isHttp(byte[][] argv) {
    return Args.is(argv[0], "post") || Args.is(argv[0], "host:");
  }

  /** For words that name no command. */
  private static Reply.Error unknown(CommandTable table, byte[][] argv) {
    CommandSpec container = table.find(argv[0]);
    if (container != null) {
      return Reply.err(
          "unknown subcommand '"
              + Args.quoted(argv[1], SHOWN_BYTES)
              + "'. Try "
              + container.name().toUpperCase(Locale.ROOT)
              + " HELP.");
    }
    StringBuilder args = new StringBuilder();
    for (int i = 1; i < argv.length && args.length() < SHOWN_BYTES; i++) {
      String shown = Args.quoted(argv[i], SHOWN_BYTES - args.length());
      args.append('\'').append(shown).append("' ");
    }
    return Reply.err(
        "unknown command '"
            + Args.quoted(argv[0], SHOWN_BYTES)
            + "', with args beginning with: "
            + args);
  }

  /** Why the command that this client has sent is refused; null if it is not. */
  static Reply.@Nullable Error of(
      @Nullable CommandSpec spec, byte[][] argv, Client client, CommandTable table) {
    if (spec == null) {
      return unknown(table, argv);
    }
    if (!spec.fits(argv.length) || spec.handler() == null) {
      return Arguments.wrongArity(spec.name());
    }
    if (!client.login().isAuthenticated() && !spec.has("no_auth")) {
      return NO_AUTH;
    }
    if (client.isOnlyListening() && !WHILE_LISTENING.matcher(spec.name()).matches()) {
      return Reply.err(
          "Can't execute '"
              + spec.name()
              + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
    }
    // What changes how replies are read would come too late.
    boolean isStep =
        (spec.order() != Order.READING && spec.order() != Order.ALONE)
            || ALSO_STEPS.contains(spec.name());
    return isQueued(spec, client) && (!isStep || spec.has("no_multi")) ? NOT_IN_TRANSACTIONS : null;
  }
}
