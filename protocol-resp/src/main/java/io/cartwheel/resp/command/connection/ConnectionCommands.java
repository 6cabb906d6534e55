package io.cartwheel.resp.command.connection;

import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * All commands on connections, and COMMAND; here PING, ECHO, QUIT, RESET, HELLO, SELECT, AUTH,
 * TIME.
 */
public final class ConnectionCommands {
  private static final String GROUP = "connection";
  private static final String[] EARLY = {
    "noscript", "loading", "stale", "fast", "no_auth", "allow_busy"
  };

  private ConnectionCommands() {}

  /**
   * @param table the one that COMMAND describes
   */
  public static List<CommandSpec> specs(CommandTable table, LongUnaryOperator microsWithin) {
    List<CommandSpec> all = new ArrayList<>(plain(microsWithin));
    all.addAll(reading());
    all.add(ClientCommands.spec());
    all.add(AclCommands.spec(table));
    all.add(CommandCommands.spec(table));
    return all;
  }

  private static List<CommandSpec> plain(LongUnaryOperator microsWithin) {
    return List.of(
        CommandSpec.command("ping", -1)
            .flags("fast")
            .tips("request_policy:all_shards", "response_policy:all_succeeded")
            .since("1.0.0")
            .group(GROUP)
            .arguments("[message]")
            .build("Returns PONG, or the message.", local(ConnectionCommands::ping)),
        CommandSpec.command("echo", 2)
            .flags("loading", "stale", "fast")
            .since("1.0.0")
            .group(GROUP)
            .arguments("message")
            .build("Returns the message.", local(call -> Reply.bulk(call.arg(1)))),
        CommandSpec.command("time", 1)
            .flags("loading", "stale", "fast")
            .tips("nondeterministic_output")
            .since("2.6.0")
            .group("server")
            .build(
                "Returns the time of this node.",
                call ->
                    new Plan.Local(
                        new Plan.TimedAnswer(
                            call::nowMillis, millis -> time(microsWithin.applyAsLong(millis))))));
  }

  private static List<CommandSpec> reading() {
    return List.of(
        CommandSpec.command("quit", -1)
            .flags(EARLY)
            .order(Order.READING)
            .since("1.0.0")
            .group(GROUP)
            .build("Closes the connection.", local(ConnectionCommands::quit)),
        CommandSpec.command("reset", 1)
            .flags(EARLY)
            .order(Order.READING)
            .since("6.2.0")
            .group(GROUP)
            .build(
                "Resets the connection to the state of a new one.",
                local(ConnectionCommands::reset)),
        CommandSpec.command("hello", -1)
            .flags(EARLY)
            .order(Order.READING)
            .since("6.0.0")
            .group(GROUP)
            .arguments("[protover [AUTH username password] [SETNAME clientname]]")
            .build("Chooses the version of the protocol.", local(Hello::execute)),
        CommandSpec.command("select", 2)
            .flags("loading", "stale", "fast")
            .order(Order.READING)
            .since("1.0.0")
            .group(GROUP)
            .arguments("index")
            .build(
                "Chooses the database of the commands that follow.",
                local(ConnectionCommands::select)),
        CommandSpec.command("auth", -2)
            .flags(EARLY)
            .order(Order.READING)
            .since("1.0.0")
            .group(GROUP)
            .complexity("O(N) where N is the length of the password")
            .arguments("[username] password")
            .build("Authenticates the connection.", local(Authentication::execute)));
  }

  private static Reply ping(Call call) {
    if (call.argc() > 2) {
      return Arguments.wrongArity("ping");
    } else if (call.client().isOnlyListening()) {
      return new Reply.Array(
          List.of(Reply.bulk("pong"), Reply.bulk(call.argc() == 1 ? new byte[0] : call.arg(1))));
    } else {
      return call.argc() == 1 ? Reply.PONG : Reply.bulk(call.arg(1));
    }
  }

  private static Reply quit(Call call) {
    call.client().closeAfterReplies();
    return Reply.OK;
  }

  private static Reply reset(Call call) {
    Client client = call.client();
    client.monitor(false);
    client.subscriptions().end();
    client.tracker().end();
    client.transaction().end();
    client.select(0);
    client.protocolVersion(2);
    client.name("");
    client.noTouch(false);
    client.noEvict(false);
    client.replyMode(Client.ReplyMode.ON);
    client.login().reset();
    return new Reply.Simple("RESET");
  }

  private static Reply select(Call call) throws ReplyException {
    int database = call.databases().select(call.arg(1));
    call.client().select(database);
    return Reply.OK;
  }

  private static Reply time(long micros) {
    return new Reply.Array(
        List.of(
            Reply.bulk(Long.toString(micros / 1_000_000)),
            Reply.bulk(Long.toString(micros % 1_000_000))));
  }
}
