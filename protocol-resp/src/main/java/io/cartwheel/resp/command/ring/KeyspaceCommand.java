package io.cartwheel.resp.command.ring;

import static io.cartwheel.cluster.ring.KeyspaceEdit.MAX_PREFIX_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.KeyPolicy;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.KeyspaceEdit;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** RING KEYSPACE: shows and changes the keyspaces of the whole cluster while it serves. */
public final class KeyspaceCommand {
  private static final Reply SYNTAX =
      Reply.err("syntax error; RING HELP shows the forms of RING KEYSPACE");

  private KeyspaceCommand() {}

  static CommandSpec spec() {
    return CommandSpec.subcommand("ring", "keyspace", -3)
        .flags("admin", "noscript", "stale", "no_multi")
        .group("ring")
        .arguments(
            "SET prefix [DB index] [N n] [R r] [W w] [CONFLICTS mode] [DEFAULT-TTL duration]"
                + " [FSYNC mode] [DURABLE-REPLICAS count] [MAX-SIZE size] [CONSISTENCY level]"
                + " [FLUSH mode] [FORCE]"
                + " | DEL prefix [DB index] [FORCE] | LIST | STATUS | FORCE")
        .complexity("O(N), N the number of keyspaces; the change goes on after")
        .build("Shows or changes the keyspaces of the whole cluster.", KeyspaceCommand::plan);
  }

  private static Plan plan(Call call) throws ReplyException {
    KeyspaceAdmin admin = call.services().ring().admin().keyspaces();
    String action = Args.text(call.arg(2)).toUpperCase(Locale.ROOT);
    if (call.argc() == 3) {
      return switch (action) {
        case "LIST" -> list(call);
        case "STATUS" -> new Plan.Task(done -> done.accept(status(admin.status())));
        case "FORCE" -> new Plan.Task(done -> admin.force(replying(done)));
        default -> throw new ReplyException(SYNTAX);
      };
    }
    if (!action.equals("SET") && !action.equals("DEL")) {
      throw new ReplyException(SYNTAX);
    }
    // The words after the prefix come in pairs, so a prefix or a value is never taken for FORCE.
    boolean isForced =
        call.argc() % 2 != 0 && Args.text(call.arg(call.argc() - 1)).equalsIgnoreCase("force");
    List<String> words =
        IntStream.range(4, call.argc() - (isForced ? 1 : 0))
            .mapToObj(i -> Args.text(call.arg(i)))
            .toList();
    try {
      KeyspaceEdit parsed =
          new KeyspaceEdit(prefix(call.arg(3)), words, call.services().config().databases());
      UnaryOperator<Keyspaces> edit =
          action.equals("SET") ? parsed.asSet(admin.defaults()) : parsed.asDelete();
      return new Plan.Task(done -> admin.change(edit, isForced, replying(done)));
    } catch (IllegalArgumentException refused) {
      throw new ReplyException(Reply.err(String.valueOf(refused.getMessage())));
    }
  }

  static String prefix(byte[] word) throws ReplyException {
    String text = new String(word, UTF_8);
    if (word.length > MAX_PREFIX_BYTES || !Arrays.equals(word, text.getBytes(UTF_8))) {
      throw new ReplyException(
          Reply.err("a prefix is UTF-8 text of at most " + MAX_PREFIX_BYTES + " bytes"));
    }
    return text.equals("default") ? "" : text;
  }

  private static Consumer<@Nullable String> replying(Consumer<Reply> done) {
    return refusal -> done.accept(refusal == null ? Reply.OK : Reply.err(refusal));
  }

  /** A line for each keyspace. */
  public static Plan list(Call call) {
    KeyspaceAdmin admin = call.services().ring().admin().keyspaces();
    return new Plan.Task(done -> done.accept(listOf(admin.status().keyspaces())));
  }

  /** The reply of RING KEYSPACE LIST for these keyspaces. */
  public static Reply listOf(Keyspaces keyspaces) {
    StringBuilder text = new StringBuilder();
    Comparator<Keyspace> order =
        Comparator.comparingInt(Keyspace::database).thenComparing(Keyspace::prefix);
    for (Keyspace keyspace : keyspaces.all().stream().sorted(order).toList()) {
      Map<String, String> settings = keyspace.texts();
      KeyspaceOptions.DEFAULTS.texts().forEach(settings::remove);
      Line line = naming(keyspace, text);
      settings.forEach(line::pair);
      line.end();
    }
    return new Reply.Verbatim(text.toString());
  }

  /** RING POLICY: the settings that apply to a key at this node. */
  static Reply policy(Call call) throws ReplyException {
    // Without a ring, a node knows only its own file.
    var _ = call.services().ownership();
    KeyPolicy policy =
        call.services().ring().admin().keyspaces().policyOf(call.keyNamed(call.arg(2)));
    StringBuilder text = new StringBuilder();
    Line line = naming(policy.source(), text);
    policy.settings().texts().forEach(line::pair);
    line.pair("home", Objects.requireNonNullElse(policy.home(), ""))
        .pair("pending", String.join(",", policy.pending()))
        .end();
    return new Reply.Verbatim(text.toString());
  }

  private static Line naming(Keyspace keyspace, StringBuilder text) {
    return new Line(text)
        .pair("keyspace", keyspace.prefix().isEmpty() ? "default" : shown(keyspace.prefix()))
        .pair("db", keyspace.database() == Database.ALL ? "all" : keyspace.database());
  }

  /** With escapes as in redis-cli, so that no prefix can break a line or a pair. */
  static String shown(String prefix) {
    StringBuilder text = new StringBuilder();
    for (byte b : prefix.getBytes(UTF_8)) {
      boolean isPlain = b > ' ' && b < 0x7f && b != '\\';
      text.append(isPlain ? String.valueOf((char) b) : String.format("\\x%02x", b));
    }
    return text.toString();
  }

  private static Reply status(KeyspaceAdmin.Status status) {
    KeyspaceChange change = status.change();
    StringBuilder text = new StringBuilder();
    for (KeyspaceAdmin.MemberProgress member : status.members()) {
      KeyspaceChange.Step step = member.step();
      new Line(text)
          .pair("name", member.name())
          .pair("step", step == null ? "unknown" : step.word())
          .pair("partitions-left", member.partitionsLeft())
          .end();
    }
    new Line(text)
        .pair("change", change.epoch())
        .pair("step", change.step().word())
        .pair("partitions-left", status.partitionsLeft())
        .pair("waiting-for", Members.names(status.awaited()))
        .pair("forced", change.isForced() ? "yes" : "no")
        .pair("source", change.followsFiles() ? "files" : "commands")
        .pair("own-file", status.matchesFile() ? "same" : "differs")
        .end();
    return new Reply.Verbatim(text.toString());
  }
}
