package io.cartwheel.resp.command.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.restore.RestoreService.Step;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.OwnerSync;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import java.util.Comparator;
import java.util.List;

/** RESTORER and its subcommands. */
public final class RestorerCommands {
  /** In the cluster, so that a restore can resume from any machine and a read-only backup. */
  private static final Key PROGRESS =
      new Key(Database.SYSTEM, "restore/progress".getBytes(US_ASCII));

  /** The most parts that can share a restore. Each has a ring key like {@link #PROGRESS}. */
  public static final int MAX_PARTS = 256;

  private static final Reply NOT_SYNCED =
      new Reply.Error("TRYAGAIN the keys before this position are not on the disks yet");

  private static final int FIRST_PIECE = 4;
  private static final String PAGE = "fingerprint id milliseconds piece [piece ...]";

  private RestorerCommands() {}

  public static CommandSpec spec() {
    return CommandSpec.command("restorer", -2)
        .group("ring")
        .arguments(
            "LOAD key <KEEP | REPLACE> piece [piece ...] | PROGRESS [text] | PART number [text]"
                + " | PLACEMENT | <CREATE | COPY | SETTLE> "
                + PAGE
                + " | SYNC fingerprint | HELP")
        .subcommands(
            List.of(
                CommandSpec.subcommand("restorer", "load", -5)
                    .flags("admin", "noscript", "no_multi", "write", "denyoom")
                    .keys(2, 2, 1, "OW", "update")
                    .group("ring")
                    .arguments("key <KEEP | REPLACE> piece [piece ...]")
                    .complexity("O(N), N the length of the pieces")
                    .build("Writes a key of a backup, or a part of it.", RestorerCommands::load),
                subcommand("progress", -2)
                    .arguments("[text]")
                    .build(
                        "Shows or stores how far a restore has come.", RestorerCommands::progress),
                subcommand("part", -3)
                    .arguments("number [text]")
                    .build("The same for a part of a restore.", RestorerCommands::part),
                subcommand("placement", 2)
                    .complexity("O(N), N the number of partitions")
                    .build("Shows this node's place among all owners.", RestorePage::placement),
                page("create", Step.CREATE, "Creates keys of a backup at their first owner."),
                page("copy", Step.COPY, "Stores created keys at a further owner."),
                page("settle", Step.SETTLE, "Stores keys that may have reached only some owners."),
                subcommand("sync", 3)
                    .arguments("fingerprint")
                    .build("Waits until the stored keys are on the disk.", RestorePage::sync),
                CommandSpec.subcommand("restorer", "help", 2)
                    .flags("loading", "stale")
                    .acl("admin", "dangerous")
                    .group("ring")
                    .build("Describes the subcommands.", help())))
        .build("Writes for cartwheel restore.", null);
  }

  private static CommandSpec.Builder subcommand(String name, int arity) {
    return CommandSpec.subcommand("restorer", name, arity)
        .flags("admin", "noscript", "no_multi")
        .order(CommandSpec.Order.ALL)
        .group("ring");
  }

  private static CommandSpec page(String name, Step step, String summary) {
    return CommandSpec.subcommand("restorer", name, -6)
        .flags("admin", "noscript", "no_multi", "write", "denyoom")
        .order(CommandSpec.Order.ALL)
        .group("ring")
        .arguments(PAGE)
        .complexity("O(N), N the length of the pieces")
        .build(summary, call -> RestorePage.store(call, step));
  }

  public static List<UpdateCode> opcodes() {
    return List.of(LoadUpdate.OPCODE);
  }

  private static Handler help() {
    return Help.of(
        "RESTORER",
        "LOAD <key> KEEP|REPLACE <piece> [<piece> ...]",
        "Write a part of a key. These subcommands are for cartwheel restore.",
        "PROGRESS [<text>]",
        "Return or store the position of an unfinished restore.",
        "PART <number> [<text>]",
        "The same for a part of a restore.",
        "PLACEMENT",
        "Return a fingerprint of the ring, and this node's place among each partition's owners.",
        "CREATE|COPY|SETTLE <fingerprint> <id> <milliseconds> <piece> [<piece> ...]",
        "Store a page of keys at this node: as first owner, as a further one, or after a failure.",
        "SYNC <fingerprint>",
        "Wait until the pages are on the disk.");
  }

  /** A part comes in pieces, because it can be longer than an argument may be. */
  private static Plan load(Call call) throws ReplyException {
    boolean keeps = Args.is(call.arg(3), "KEEP");
    if (!keeps && !Args.is(call.arg(3), "REPLACE")) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    KeyPart part;
    try {
      part = KeyPart.decode(PartInput.joinedFrom(call, FIRST_PIECE));
    } catch (MalformedException e) {
      throw new ReplyException(Reply.err("this is no part of a backup: " + e.getMessage()));
    }
    PartInput.requireStorable(part, call);
    return new LoadUpdate(part, keeps && part.isFirst()).on(call.key());
  }

  private static Plan progress(Call call) throws ReplyException {
    return position(call, PROGRESS, 2);
  }

  private static Plan part(Call call) throws ReplyException {
    long number = Arguments.integer(call.arg(2));
    if (number < 1 || number > MAX_PARTS) {
      throw new ReplyException(Reply.err("a part has a number from 1 to " + MAX_PARTS));
    }
    return position(
        call, new Key(Database.SYSTEM, ("restore/part/" + number).getBytes(US_ASCII)), 3);
  }

  /** Reads the ring key, or writes it if the call has a text at this index. */
  private static Plan position(Call call, Key ringKey, int textAt) throws ReplyException {
    if (call.argc() > textAt + 1) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    } else if (!call.services().scope().equals(PartitionSet.ALL)) {
      // A restore would find and delete only this node's share of the keys.
      throw new ReplyException(Reply.err("a restore needs resp.port, not the cluster port"));
    } else if (call.argc() == textAt) {
      return new Plan.Read(ringKey, (key, reading) -> latest(reading));
    }
    KeyPart text =
        new KeyPart(Sibling.STRING, true, true, Sibling.NO_EXPIRY, call.arg(textAt), List.of());
    Plan store = new LoadUpdate(text, false).on(ringKey);
    return new Plan.Deferred(next ->
        OwnerSync.run(
            call.services().ring(),
            call.services().coordinator(),
            isSynced ->
                call.client()
                    .run(() -> next.accept(isSynced ? store : Plan.answering(NOT_SYNCED)))));
  }

  private static Reply latest(Reading reading) {
    return reading.live().stream()
        .max(Comparator.comparingLong(Sibling::time))
        .map(text -> Reply.bulk(text.value()))
        .orElse(Reply.bulk(""));
  }
}
