package io.cartwheel.resp.command.keys;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.Plan.Join;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.update.DeleteUpdate;
import io.cartwheel.resp.command.update.ExpireUpdate;
import io.cartwheel.resp.command.update.FlushUpdate;
import io.cartwheel.resp.command.update.PersistUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/** All commands on keys; here DEL, UNLINK, EXISTS, TOUCH, TYPE. */
public final class KeyCommands {
  private static final Reply NONE = new Reply.Simple("none");
  private static final Plan.MetadataView TYPE = KeyCommands::type;
  private static final Plan.MetadataView EXISTENCE =
      (key, reading) -> reading.exists() ? Reply.ONE : Reply.ZERO;

  private KeyCommands() {}

  public static List<CommandSpec> specs() {
    List<CommandSpec> all = new ArrayList<>();
    all.addAll(ownSpecs());
    all.addAll(ExpiryCommands.specs());
    all.addAll(MoveCommands.specs());
    all.add(ObjectCommands.spec());
    all.addAll(SortCommands.specs());
    all.addAll(WalkCommands.specs());
    return all;
  }

  /** The opcodes of the updates that they make. */
  public static List<UpdateCode> opcodes() {
    return List.of(
        DeleteUpdate.OPCODE,
        FlushUpdate.OPCODE,
        ExpireUpdate.OPCODE,
        PersistUpdate.OPCODE,
        CopyUpdate.OPCODE,
        RenameUpdate.OPCODE,
        CopyElementsUpdate.OPCODE);
  }

  private static List<CommandSpec> ownSpecs() {
    return List.of(
        ofMany("del", "1.0.0", "RM", "delete")
            .flags("write")
            .build("Deletes keys with all their values.", KeyCommands::del),
        ofMany("unlink", "4.0.0", "RM", "delete")
            .flags("write", "fast")
            .build("The same as DEL.", KeyCommands::del),
        ofMany("exists", "1.0.0", "RO")
            .flags("readonly", "fast")
            .build("Counts which of the keys have a value.", KeyCommands::exists),
        ofMany("touch", "3.2.1", "RO")
            .flags("readonly", "fast")
            .build(
                "Resets the idle times of keys, and counts those that exist.", KeyCommands::exists),
        command("type", 2, "generic", "1.0.0")
            .flags("readonly", "fast")
            .key("RO")
            .arguments("key")
            .build(
                "Returns what kind of value a key has.", call -> new Plan.Read(call.key(), TYPE)));
  }

  private static CommandSpec.Builder ofMany(String name, String since, String... keyFlags) {
    return command(name, -2, "generic", since)
        .keys(1, -1, 1, keyFlags)
        .tips("request_policy:multi_shard", "response_policy:agg_sum")
        .complexity("O(N), N the number of keys")
        .arguments("key [key ...]");
  }

  private static Plan del(Call call) {
    List<Plan.Write> deletions =
        call.keys().stream().map(key -> new Plan.Write(key, DeleteUpdate.ALL)).toList();
    return new Plan.Each(
        Plan.Write.lastOfEachKey(deletions), Join.SUM, "deleted", /* isDeletion= */ true);
  }

  private static Plan exists(Call call) {
    List<Plan.Read> reads =
        call.keys().stream().map(each -> new Plan.Read(each, EXISTENCE)).toList();
    return new Plan.Each(reads, Join.SUM, "read");
  }

  private static Reply type(Key key, Reading reading) {
    if (!reading.exists()) {
      return NONE;
    }
    return new Reply.Simple(DataTypes.nameOf(reading.live().get(0).type()));
  }
}
