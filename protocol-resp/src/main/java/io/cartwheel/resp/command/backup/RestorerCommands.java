package io.cartwheel.resp.command.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.type.ValueType;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.protocol.Reply;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** RESTORER and its subcommands. */
public final class RestorerCommands {
  /** In the cluster, so that a restore can resume from any machine and a read-only backup. */
  private static final Key PROGRESS =
      new Key(Database.SYSTEM, "restore/progress".getBytes(US_ASCII));

  private static final int FIRST_PIECE = 4;

  private RestorerCommands() {}

  public static CommandSpec spec() {
    return CommandSpec.command("restorer", -2)
        .group("ring")
        .arguments("LOAD key <KEEP | REPLACE> piece [piece ...] | PROGRESS [text] | HELP")
        .subcommands(
            List.of(
                CommandSpec.subcommand("restorer", "load", -5)
                    .flags("admin", "noscript", "no_multi", "write", "denyoom")
                    .keys(2, 2, 1, "OW", "update")
                    .group("ring")
                    .arguments("key <KEEP | REPLACE> piece [piece ...]")
                    .complexity("O(N), N the length of the pieces")
                    .build("Writes a key of a backup, or a part of it.", RestorerCommands::load),
                CommandSpec.subcommand("restorer", "progress", -2)
                    .flags("admin", "noscript", "no_multi")
                    .order(CommandSpec.Order.ALL)
                    .group("ring")
                    .arguments("[text]")
                    .build(
                        "Shows or stores how far a restore has come.", RestorerCommands::progress),
                CommandSpec.subcommand("restorer", "help", 2)
                    .flags("loading", "stale")
                    .acl("admin", "dangerous")
                    .group("ring")
                    .build("Describes the subcommands.", help())))
        .build("Writes for cartwheel restore.", null);
  }

  public static List<Opcode> opcodes() {
    return List.of(LoadUpdate.OPCODE);
  }

  private static Handler help() {
    return Help.of(
        "RESTORER",
        "LOAD <key> KEEP|REPLACE <piece> [<piece> ...]",
        "Write a part of a key. These subcommands are for cartwheel restore.",
        "PROGRESS [<text>]",
        "Return or store the position of an unfinished restore.");
  }

  /** A part comes in pieces, because it can be longer than an argument may be. */
  private static Plan load(Call call) throws ReplyException {
    boolean keeps = Args.is(call.arg(3), "KEEP");
    if (!keeps && !Args.is(call.arg(3), "REPLACE")) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    int length = 0;
    for (int i = FIRST_PIECE; i < call.argc(); i++) {
      length += call.arg(i).length;
    }
    ByteWriter joined = new ByteWriter(length);
    for (int i = FIRST_PIECE; i < call.argc(); i++) {
      joined.writeRaw(call.arg(i));
    }
    KeyPart part;
    try {
      part = KeyPart.decode(joined.finish());
    } catch (MalformedException e) {
      throw new ReplyException(Reply.err("this is no part of a backup: " + e.getMessage()));
    }
    if (longestValue(part) > call.maxValueSizeBytes()) {
      throw new ReplyException(Reply.err("a value is longer than max-value-size"));
    }
    DataType type = Objects.requireNonNull(DataTypes.ofCode(part.type()));
    type.requireActive(call);
    if (type instanceof ValueType single && !single.isStoredForm(part.value())) {
      throw new ReplyException(
          Reply.err("this is no part of a backup: a malformed " + single.noun()));
    }
    return new LoadUpdate(part, keeps && part.isFirst()).on(call.key());
  }

  /** A stream's elements have a form of their own, which can be longer than what a client sent. */
  private static int longestValue(KeyPart part) {
    int longest = part.value().length;
    for (Element element : part.type() == Sibling.STREAM ? List.<Element>of() : part.elements()) {
      longest = Math.max(longest, element.value().length);
    }
    return longest;
  }

  private static Plan progress(Call call) throws ReplyException {
    if (call.argc() > 3) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    } else if (!call.services().scope().equals(PartitionSet.ALL)) {
      // A restore would find and delete only this node's share of the keys.
      throw new ReplyException(Reply.err("a restore needs resp.port, not the cluster port"));
    } else if (call.argc() == 2) {
      return new Plan.Read(PROGRESS, (key, reading) -> latest(reading));
    }
    KeyPart text =
        new KeyPart(Sibling.STRING, true, true, Sibling.NO_EXPIRY, call.arg(2), List.of());
    return new LoadUpdate(text, false).on(PROGRESS);
  }

  private static Reply latest(Reading reading) {
    return reading.live().stream()
        .max(Comparator.comparingLong(Sibling::time))
        .map(text -> Reply.bulk(text.value()))
        .orElse(Reply.bulk(""));
  }
}
