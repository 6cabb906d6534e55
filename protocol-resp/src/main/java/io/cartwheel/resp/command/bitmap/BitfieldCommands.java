package io.cartwheel.resp.command.bitmap;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.argument.Expiry;
import io.cartwheel.resp.command.bitmap.FieldOperation.Action;
import io.cartwheel.resp.command.bitmap.FieldOperation.Overflow;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.strings.StringViews;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** BITFIELD and BITFIELD_RO. */
final class BitfieldCommands {
  private static final Reply.Error BAD_TYPE =
      Reply.err(
          "Invalid bitfield type. Use something like i16 u8."
              + " Note that u64 is not supported but i64 is.");

  private BitfieldCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        command("bitfield", -2, "bitmap", "3.2.0")
            .flags("write", "denyoom")
            .key("RW", "access", "update")
            .complexity("O(1) for each operation")
            .arguments(
                "key [GET encoding offset | [OVERFLOW <WRAP | SAT | FAIL>]"
                    + " <SET encoding offset value | INCRBY encoding offset increment> ...]")
            .build(
                "Reads and writes integers of any number of bits within a value.",
                call -> bitfield(call, operations(call))),
        command("bitfield_ro", -2, "bitmap", "6.0.0")
            .flags("readonly", "fast")
            .key("RO", "access")
            .arguments("key [GET encoding offset ...]")
            .build(
                "Reads integers of any number of bits within a value.",
                BitfieldCommands::bitfieldReadOnly));
  }

  private static Plan bitfieldReadOnly(Call call) throws ReplyException {
    List<FieldOperation> operations = operations(call);
    if (!onlyReads(operations)) {
      throw new ReplyException(Reply.err("BITFIELD_RO only supports the GET subcommand"));
    }
    return bitfield(call, operations);
  }

  private static Plan bitfield(Call call, List<FieldOperation> operations) {
    if (!onlyReads(operations)) {
      long expiry = Expiry.ofKeyspace(call, call.key());
      return new Plan.Write(call.key(), new FieldsUpdate(operations, false, expiry));
    }
    return new Plan.Read(
        call.key(),
        StringViews.ofRanges(
            operations.stream().map(FieldOperation::bytes).toList(),
            (length, slices) -> {
              List<Reply> fields = new ArrayList<>(slices.size());
              for (int i = 0; i < slices.size(); i++) {
                fields.add(operations.get(i).fromItsFirstByte().apply(slices.get(i).bytes()));
              }
              return new Reply.Array(fields);
            }));
  }

  private static boolean onlyReads(List<FieldOperation> operations) {
    return operations.stream().allMatch(operation -> operation.action() == Action.GET);
  }

  /** What the words after the key ask for. An OVERFLOW holds for all that follow it. */
  private static List<FieldOperation> operations(Call call) throws ReplyException {
    List<FieldOperation> operations = new ArrayList<>();
    Overflow overflow = Overflow.WRAP;
    int at = 2;
    while (at < call.argc()) {
      int following = call.argc() - at - 1;
      Action action = Args.constant(Action.values(), call.arg(at));
      if (action != null && following >= wordsAfter(action)) {
        operations.add(operation(call, at, action, overflow));
        at += 1 + wordsAfter(action);
      } else if (Args.is(call.arg(at), "OVERFLOW") && following >= 1) {
        overflow = Args.constant(Overflow.values(), call.arg(at + 1));
        if (overflow == null) {
          throw new ReplyException(Reply.err("Invalid OVERFLOW type specified"));
        }
        at += 2;
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    return operations;
  }

  private static int wordsAfter(Action action) {
    return action == Action.GET ? 2 : 3;
  }

  private static FieldOperation operation(Call call, int at, Action action, Overflow overflow)
      throws ReplyException {
    byte[] type = call.arg(at + 1);
    boolean signed = type.length > 0 && type[0] == 'i';
    if (!signed && (type.length == 0 || type[0] != 'u')) {
      throw new ReplyException(BAD_TYPE);
    }
    OptionalLong bits = RedisNumbers.parseLong(type, 1, type.length);
    if (bits.isEmpty() || bits.getAsLong() < 1 || bits.getAsLong() > (signed ? 64 : 63)) {
      throw new ReplyException(BAD_TYPE);
    }
    int width = (int) bits.getAsLong();
    long offset = BitOffset.of(call, call.arg(at + 2), width, true);
    long operand = action == Action.GET ? 0 : Arguments.integer(call.arg(at + 3));
    return new FieldOperation(action, offset, width, signed, operand, overflow);
  }
}
