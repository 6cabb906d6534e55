package io.cartwheel.resp.command.keys;

import static io.cartwheel.resp.command.CommandSpec.command;
import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Databases;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/** COPY, MOVE, RENAME, RENAMENX, and the refusal of SWAPDB. */
final class MoveCommands {
  private static final Reply SAME = Reply.err("source and destination objects are the same");

  private static final Reply NO_SWAP =
      Reply.err(
          "SWAPDB is not supported: the number of its database is part of each key; use MOVE");

  private MoveCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        command("copy", -3, "generic", "6.2.0")
            .flags("write", "denyoom")
            .key("RO", "access")
            .thenKeys(2, "OW", "update")
            .acrossDatabases(MoveCommands::keysOfCopy)
            .complexity("O(N), N the length of the value")
            .arguments("key destkey [DB destination-db] [REPLACE]")
            .build("Copies a value and its expiry to another key.", MoveCommands::copy),
        renaming("rename", "update")
            .flags("write")
            .build("Gives a key another name.", call -> rename(call, true)),
        renaming("renamenx", "insert")
            .flags("write", "fast")
            .build("Gives a key another name, if that is free.", call -> rename(call, false)),
        command("move", 3, "generic", "1.0.0")
            .flags("write", "fast")
            .key("RW", "access", "update")
            .acrossDatabases((named, argv) -> List.of(named.get(0), in(argv[2], named.get(0))))
            .complexity("O(N), N the length of the value")
            .arguments("key db")
            .build(
                "Moves a key to another database, if its name is free there.", MoveCommands::move),
        command("swapdb", 3, "server", "4.0.0")
            .flags("write", "fast")
            .acl("keyspace", "dangerous")
            .arguments("index1 index2")
            .build("Refused, unless both numbers are the same.", local(MoveCommands::swap)));
  }

  private static CommandSpec.Builder renaming(String name, String keyFlag) {
    return command(name, 3, "generic", "1.0.0")
        .key("RW", "access", "delete")
        .thenKeys(2, "OW", keyFlag)
        .complexity("O(N), N the length of the value")
        .arguments("key newkey");
  }

  /** The destination is in the database that the last DB option names. */
  private static List<Key> keysOfCopy(List<Key> named, byte[][] argv) {
    Key destination = named.get(1);
    for (int at = 3; at + 1 < argv.length; at++) {
      if (Args.is(argv[at], "DB")) {
        destination = in(argv[at + 1], destination);
      }
    }
    return List.of(named.get(0), destination);
  }

  /** The same name in another database. A wrong number is refused when the command is planned. */
  private static Key in(byte[] database, Key key) {
    return new Key(Databases.numberOr(database, key.database()), key.bytes());
  }

  private static Plan copy(Call call) throws ReplyException {

    boolean replaces = false;
    int at = 3;
    while (at < call.argc()) {
      byte[] word = call.arg(at++);
      if (Args.is(word, "REPLACE")) {
        replaces = true;
      } else if (Args.is(word, "DB") && at < call.argc()) {
        checkDestination(call, call.arg(at++), "Copying to another database");
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    if (isToItself(call)) {
      throw new ReplyException(SAME);
    }
    return CopyElementsUpdate.plan(call::services, call.keys(), false, replaces);
  }

  private static Plan rename(Call call, boolean replaces) throws ReplyException {
    if (isToItself(call)) {
      Reply stays = replaces ? Reply.OK : Reply.ZERO;
      return new Plan.Read(
          call.key(),
          (Plan.MetadataView)
              (key, reading) -> reading.exists() ? stays : RenameUpdate.NO_SUCH_KEY);
    }
    return CopyElementsUpdate.plan(call::services, call.keys(), true, replaces);
  }

  private static boolean isToItself(Call call) {
    return call.key().equals(call.keys().get(1));
  }

  private static Plan move(Call call) throws ReplyException {
    checkDestination(call, call.arg(2), "MOVE");
    if (isToItself(call)) {
      throw new ReplyException(SAME);
    }
    return CopyElementsUpdate.plan(call::services, call.keys(), true, false);
  }

  private static void checkDestination(Call call, byte[] word, String what) throws ReplyException {
    if (call.databases().isClusterPort() && Databases.numberOr(word, 0) != 0) {
      throw Databases.notInClusterMode(what);
    }
    var _ = call.databases().parse(word);
  }

  private static Reply swap(Call call) throws ReplyException {
    int first = index(call.arg(1), "first");
    int second = index(call.arg(2), "second");
    Databases databases = call.databases();
    if (databases.isClusterPort() && first != second) {
      throw Databases.notInClusterMode("SWAPDB");
    } else if (!databases.has(first) || !databases.has(second)) {
      return Databases.OUT_OF_RANGE;
    }
    return first == second ? Reply.OK : NO_SWAP;
  }

  private static int index(byte[] word, String which) throws ReplyException {
    long index = RedisNumbers.parseLong(word).orElse(Long.MAX_VALUE);
    if (index != (int) index) {
      throw new ReplyException(Reply.err("invalid " + which + " DB index"));
    }
    return (int) index;
  }
}
