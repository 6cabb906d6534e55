package io.cartwheel.resp.command.server;

import static io.cartwheel.resp.command.Handler.local;

import com.codahale.metrics.Counter;
import io.cartwheel.cluster.reap.ReapMetrics;
import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.acl.GatewayLogins;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.GlobPattern;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.EventFilter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** CONFIG: the settings of this node. */
final class ConfigCommands {
  /** The passwords of the service users derive from the secrets. */
  private static final Set<String> CREDENTIALS =
      Set.of("requirepass", "cluster.secret", "cluster.old-secret");

  private ConfigCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        CommandSpec.command("config", -2)
            .group("server")
            .since("2.0.0")
            .arguments("subcommand [argument ...]")
            .subcommands(
                List.of(
                    config("get", -3)
                        .complexity("O(N), N the number of settings")
                        .arguments("pattern [pattern ...]")
                        .build("Returns settings, but never a secret.", local(ConfigCommands::get)),
                    config("set", -4)
                        .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                        .complexity("O(N), N the number of settings given")
                        .arguments("setting value [setting value ...]")
                        .build(
                            "Changes settings of this node until it stops, all of them or none.",
                            ConfigCommands::planSet),
                    config("resetstat", 2)
                        .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                        .build(
                            "Resets the statistics of INFO.",
                            local(ConfigCommands::resetStatistics)),
                    config("rewrite", 2)
                        .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                        .since("2.8.0")
                        .build(
                            "Writes what CONFIG SET has changed to the settings file.",
                            ConfigCommands::rewrite),
                    CommandSpec.subcommand("config", "help", 2)
                        .flags("loading", "stale")
                        .group("server")
                        .since("5.0.0")
                        .build(
                            "Lists the subcommands.",
                            Help.of(
                                "CONFIG",
                                "GET <pattern>",
                                "Show the settings that match a pattern.",
                                "SET <setting> <value>",
                                "Change a setting of this node until it stops.",
                                "RESETSTAT",
                                "Reset the statistics of INFO.",
                                "REWRITE",
                                "Write what SET has changed to the settings file."))))
            .build("Shows and changes settings of this node.", null));
  }

  private static CommandSpec.Builder config(String name, int arity) {
    return CommandSpec.subcommand("config", name, arity)
        .flags("admin", "noscript", "loading", "stale")
        .group("server")
        .since("2.0.0");
  }

  private static Reply get(Call call) {
    List<GlobPattern> patterns = new ArrayList<>();
    for (int i = 2; i < call.argc(); i++) {
      patterns.add(new GlobPattern(call.arg(i), true));
    }
    List<Reply> pairs = new ArrayList<>();
    Map<String, String> all = new TreeMap<>(call.services().config().all());
    all.putAll(ofThisPort(call));
    all.forEach((name, value) -> {
      if (patterns.stream().anyMatch(pattern -> pattern.matches(name))) {
        pairs.add(Reply.bulk(name));
        pairs.add(Reply.bulk(value));
      }
    });
    return new Reply.Map(pairs);
  }

  /** The immutable settings that this port shows differently from the node. */
  private static Map<String, String> ofThisPort(Call call) {
    Map<String, String> values = new TreeMap<>();
    if (call.databases().isClusterPort()) {
      values.put("databases", "1");
    }
    if (call.services().mode() == ServerMode.STANDALONE) {
      values.put("cluster-enabled", "no");
    }
    return values;
  }

  private static Plan planSet(Call call) {
    boolean isSlow =
        IntStream.range(1, call.argc() / 2)
            .anyMatch(i -> call.services().config().isSlowToSet(name(call, 2 * i)));
    return new Plan.Task(
        isSlow
            ? done -> call.services().process().runBlocking("config set", () -> set(call, done))
            : done -> set(call, done));
  }

  /** Other nodes must know which of their events are wanted here before the client goes on. */
  private static void set(Call call, Consumer<Reply> done) {
    EventFilter before = call.services().config().keyspaceEvents();
    try {
      set(call);
    } catch (ReplyException e) {
      done.accept(e.reply());
      return;
    }
    call.services().switchboard().trackers().evict();
    if (call.services().config().keyspaceEvents() == before) {
      updateDefaultUser(call, done);
    } else {
      call.services().switchboard().announce(() -> updateDefaultUser(call, done));
    }
  }

  private static void updateDefaultUser(Call call, Consumer<Reply> done) {
    if (IntStream.range(1, call.argc() / 2)
        .anyMatch(i -> name(call, 2 * i).equals("requirepass"))) {
      call.services()
          .acl()
          .changes()
          .onRequirepassSet(outcome -> done.accept(Failures.orReply(outcome, Reply.OK)));
    } else {
      done.accept(Reply.OK);
    }
  }

  private static void set(Call call) throws ReplyException {
    if (call.argc() % 2 != 0) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    ServerConfig config = call.services().config();
    for (int i = 2; i < call.argc(); i += 2) {
      if (!config.knows(name(call, i))) {
        String given = Args.text(call.arg(i));
        throw new ReplyException(
            Reply.err("Unknown option or number of arguments for CONFIG SET - '" + given + "'"));
      }
    }
    Map<String, String> wanted = new LinkedHashMap<>();
    for (int i = 2; i < call.argc(); i += 2) {
      String name = name(call, i);
      String value = Args.text(call.arg(i + 1));
      boolean holds = value.equalsIgnoreCase(ofThisPort(call).get(name));
      String reason = holds ? null : refusal(call, name, value);
      if (reason != null) {
        throw failed(name, reason);
      }
      if (wanted.put(name, value) != null) {
        throw failed(name, "duplicate parameter");
      }
    }
    ServerConfig.Refusal refusal = config.set(wanted);
    if (refusal != null) {
      throw failed(refusal.name(), refusal.reason());
    }
  }

  private static @Nullable String refusal(Call call, String name, String value) {
    AccessControl acl = call.services().acl();
    GatewayLogins gateway = acl.gateway();
    String early =
        gateway != null && CREDENTIALS.contains(name) ? gateway.refusalOfCredentials() : null;
    if (early != null) {
      return early;
    } else if (name.equals("requirepass")) {
      String refusal = gateway == null ? null : gateway.requirepassRefusal();
      return refusal != null || value.isEmpty() ? refusal : acl.refusalToClose();
    } else if (name.equals("cluster.secret")
        && value.isEmpty()
        && !acl.users().isOpen()
        && acl.protection().isEnforced()) {
      return "the clients' password would not protect the data without a secret; remove that password first";
    }
    return call.services().config().immutable(name, value);
  }

  private static String name(Call call, int index) {
    return Args.text(call.arg(index)).toLowerCase(Locale.ROOT);
  }

  private static ReplyException failed(String name, String reason) {
    return new ReplyException(
        Reply.err("CONFIG SET failed (possibly related to argument '" + name + "') - " + reason));
  }

  private static Plan rewrite(Call call) {
    ServerConfig config = call.services().config();
    Consumer<Consumer<Reply>> write =
        reply -> {
          String failure = config.rewrite();
          reply.accept(failure == null ? Reply.OK : Reply.err(failure));
        };
    return new Plan.Task(reply ->
        call.services().process().runBlocking("config rewrite", () -> write.accept(reply)));
  }

  private static Reply resetStatistics(Call call) {
    call.services().frontMetrics().reset();
    Counter expired = call.services().metrics().counter(ReapMetrics.EXPIRED);
    expired.dec(expired.getCount());
    return Reply.OK;
  }
}
