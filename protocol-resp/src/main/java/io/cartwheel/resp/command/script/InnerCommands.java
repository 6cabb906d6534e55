package io.cartwheel.resp.command.script;

import io.cartwheel.resp.acl.Denial;
import io.cartwheel.resp.acl.Needs;
import io.cartwheel.resp.acl.Permissions;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.Rights;
import io.cartwheel.resp.command.TouchRules;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The commands of one run of a script: which are allowed, and what they answer. */
final class InnerCommands {
  private static final Reply NOT_ALLOWED =
      Reply.err("This Redis command is not allowed from script");
  private static final Reply READ_ONLY =
      Reply.err("Write commands are not allowed from read-only scripts.");
  private static final long MICROS_PER_SECOND = 1_000_000;

  /** Commands that need the client's node, but change nothing and do not use the connection. */
  private static final Set<String> AT_NODE =
      Set.of(
          "keys",
          "scan",
          "randomkey",
          "dbsize",
          "info",
          "lastsave",
          "cluster|keyslot",
          "command",
          "command|count",
          "command|docs",
          "command|getkeys",
          "command|getkeysandflags",
          "command|info",
          "command|list",
          "lolwut",
          "object|idletime",
          "pubsub|channels",
          "pubsub|numpat",
          "pubsub|numsub",
          "pubsub|shardchannels",
          "pubsub|shardnumsub");

  private final CommandTable table;
  private final DistinctMicros micros;
  private final ScriptCall script;
  private final ScriptKeys keys;
  private final Effects effects;
  private final ScriptRecorder recorder;

  /** A script's SELECT holds until it ends, and not for its client. */
  private int database;

  /** The reply of TIME; 0 until it is called. */
  private long toldMicros;

  private boolean hasWritten;

  /** The error of the latest command that is not possible in a script. */
  private @Nullable String refusal;

  InnerCommands(
      Engine engine, ScriptCall script, ScriptKeys keys, Effects effects, ScriptRecorder recorder) {
    this.table = engine.commands();
    this.micros = engine.micros();
    this.script = script;
    this.keys = keys;
    this.effects = effects;
    this.recorder = recorder;
    this.database = script.caller().database();
  }

  /** Whether the script has called a command that may write or publish. */
  boolean hasWritten() {
    return hasWritten;
  }

  boolean knows(byte[][] argv) {
    return table.resolve(argv) != null;
  }

  /** Whether the script's user may run a command that the table {@link #knows}. */
  boolean permits(byte[][] argv) {
    CommandSpec spec = table.resolve(argv);
    Permissions permissions = script.caller().permissions();
    // Scripts may ask with just the name, which does not say where the keys are.
    return spec != null
        && (spec.fits(argv.length)
            ? Rights.check(permissions, spec, argv) == null
            : permissions.check(new Needs(spec.name(), spec.aclCategories(), null)) == null);
  }

  /**
   * @param isReplyDiscarded whether the script is certain to ignore the reply
   * @throws Halt if it needs what no transaction has: the script must not be left half done for
   *     that
   */
  Reply run(byte[][] argv, int protocolVersion, BooleanSupplier isReplyDiscarded) {
    CommandSpec spec = table.resolve(argv);
    if (spec == null) {
      return Reply.err("Unknown Redis command called from script");
    } else if (!spec.fits(argv.length) || spec.handler() == null) {
      return Reply.err("Wrong number of args calling Redis command from script");
    } else if (spec.has("noscript")) {
      return NOT_ALLOWED;
    }
    Denial denial = Rights.check(script.caller().permissions(), spec, argv);
    if (denial != null) {
      return new Reply.Error(script.caller().onDenied(denial));
    }
    for (byte[] word : argv) {
      if (word.length > script.caller().maxValueSizeBytes()) {
        throw Halt.beyond("max-value-size in a word of a command");
      }
    }
    boolean isMessage = spec.order() == CommandSpec.Order.MESSAGE;
    if (script.isReadOnly() && (spec.isWrite() || isMessage)) {
      return READ_ONLY;
    }
    hasWritten |= spec.isWrite() || isMessage;
    Call call =
        new InnerCall(
            spec.name(),
            argv,
            database,
            spec.keysOf(argv, database),
            protocolVersion,
            script.caller(),
            keys);
    Call.ScriptListener trace = script.caller().trace();
    if (trace != null) {
      trace.onCommand(call);
    }
    recorder.onBegun();
    Reply reply = isMessage ? publish(call, isReplyDiscarded) : execute(spec, call);
    recorder.onAnswered(spec, call, reply);
    return reply;
  }

  private Reply execute(CommandSpec spec, Call call) {
    byte[][] argv = call.argv();
    boolean isAtNode = AT_NODE.contains(spec.name()) || spec.name().endsWith("|help");
    if (isAtNode || spec.hasKeys()) {
      keys.beginCommand(call);
      call.touch(call.keys(), TouchRules.of(spec));
      Reply reply =
          isAtNode ? keys.runAtNode(spec, call) : ScriptExecutor.run(spec.plan(call), keys);
      keys.endCommand(reply);
      return reply;
    }
    return switch (spec.name()) {
      case "ping" ->
          argv.length > 2
              ? Arguments.wrongArity("ping")
              : argv.length == 2 ? Reply.bulk(argv[1]) : Reply.PONG;
      case "echo", "wait", "waitaof" -> ScriptExecutor.run(spec.plan(call), keys);
      case "select" -> select(call);
      case "time" -> time();
      default -> refuse(spec);
    };
  }

  /** The instant can move on in a script that was late too often; what it was told stays. */
  private Reply time() {
    toldMicros = toldMicros == 0 ? micros.within(keys.nowMillis()) : toldMicros;
    return new Reply.Array(
        List.of(
            Reply.bulk(Args.of(toldMicros / MICROS_PER_SECOND)),
            Reply.bulk(Args.of(toldMicros % MICROS_PER_SECOND))));
  }

  /** A script may ask whether a command is there, but must not go on without one that writes. */
  private Reply refuse(CommandSpec spec) {
    refusal = "ERR '" + spec.name() + "' is not possible in a script";
    if (spec.isWrite()) {
      throw halt();
    }
    return new Reply.Error(refusal);
  }

  /**
   * The script has ended with an error.
   *
   * @throws Halt if that is a refusal, after which Redis would have run the rest of the script
   */
  void onUncaught(Reply error) {
    if (refusal != null
        && error instanceof Reply.Error uncaught
        && uncaught.text().contains(refusal)) {
      throw halt();
    }
  }

  private Halt halt() {
    return new Halt(refusal + "; nothing was written");
  }

  private Reply select(Call call) {
    try {
      database = call.databases().select(call.arg(1));
      return Reply.OK;
    } catch (ReplyException refused) {
      return refused.reply();
    }
  }

  /** Counting the receivers asks all nodes, so a script that ignores the reply is spared that. */
  private Reply publish(Call call, BooleanSupplier isReplyDiscarded) {
    boolean isSharded = call.name().equals("spublish");
    effects.publish(call.arg(1), call.arg(2), isSharded);
    return isReplyDiscarded.getAsBoolean()
        ? Reply.ZERO
        : Reply.integer(keys.countReceivers(new ScriptChannel(Args.text(call.arg(1)), isSharded)));
  }
}
