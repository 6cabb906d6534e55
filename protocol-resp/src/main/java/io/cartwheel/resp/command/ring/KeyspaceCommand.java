package io.cartwheel.resp.command.ring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.node.KeyspaceAdmin;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.Comparator;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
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
                + " [FSYNC mode] [DURABLE-REPLICAS count] [MAX-SIZE size] [CONSISTENCY level] | DEL prefix [DB index] | LIST | STATUS"
                + " | FORCE")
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
    UnaryOperator<Keyspaces> edit =
        switch (action) {
          case "SET" -> KeyspaceEdit.parse(call).asSet();
          case "DEL" -> KeyspaceEdit.parse(call).asDelete();
          default -> throw new ReplyException(SYNTAX);
        };
    String engine = call.services().facts().storageEngine();
    return new Plan.Task(
        done ->
            admin.change(present -> requireDurable(edit.apply(present), engine), replying(done)));
  }

  private static Keyspaces requireDurable(Keyspaces wanted, String engine) {
    if (wanted.hasLinearizable() && engine.equals("memory")) {
      throw new IllegalArgumentException(Consistency.NOT_DURABLE);
    }
    return wanted;
  }

  private static Consumer<@Nullable String> replying(Consumer<Reply> done) {
    return refusal -> done.accept(refusal == null ? Reply.OK : Reply.err(refusal));
  }

  /** A line for each keyspace. */
  public static Plan list(Call call) {
    KeyspaceAdmin admin = call.services().ring().admin().keyspaces();
    return new Plan.Task(done -> done.accept(list(admin.status().keyspaces())));
  }

  private static Reply list(Keyspaces keyspaces) {
    StringBuilder text = new StringBuilder();
    Comparator<Keyspace> order =
        Comparator.comparingInt(Keyspace::database).thenComparing(Keyspace::prefix);
    for (Keyspace keyspace : keyspaces.all().stream().sorted(order).toList()) {
      boolean syncsOne = keyspace.fsync() == Keyspace.Fsync.ONE;
      Line line = new Line(text);
      line.pair("keyspace", keyspace.prefix().isEmpty() ? "default" : shown(keyspace.prefix()))
          .pair("db", keyspace.database() == Database.ALL ? "all" : keyspace.database())
          .pair("n", keyspace.n())
          .pair("r", keyspace.r())
          .pair("w", keyspace.w())
          .pair("conflicts", lower(keyspace.conflicts()))
          .pair("default-ttl", keyspace.defaultTtlMillis() + "ms")
          .pair("fsync", lower(syncsOne ? Keyspace.Fsync.ALWAYS : keyspace.fsync()))
          .pair("durable-replicas", syncsOne ? "1" : "all");
      keyspace.options().nonDefaultTexts().forEach(line::pair);
      line.end();
    }
    return new Reply.Verbatim(text.toString());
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

  private static String lower(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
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
