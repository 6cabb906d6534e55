package io.cartwheel.resp.command.bitmap;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.ValueSlice;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.argument.Expiry;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.strings.StringViews;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** All commands on bits; here SETBIT, GETBIT, BITCOUNT, BITPOS, BITOP. */
public final class BitmapCommands {
  private static final Reply.Error BAD_BIT = Reply.err("bit is not an integer or out of range");
  private static final Reply MINUS_ONE = Reply.integer(-1);

  private BitmapCommands() {}

  public static List<CommandSpec> specs() {
    List<CommandSpec> all = new ArrayList<>();
    all.addAll(ownSpecs());
    all.addAll(BitfieldCommands.specs());
    return all;
  }

  /** The opcodes of the updates that they make. */
  public static List<UpdateCode> opcodes() {
    return List.of(FieldsUpdate.OPCODE, CombineBitsUpdate.OPCODE);
  }

  private static List<CommandSpec> ownSpecs() {
    return List.of(
        command("setbit", 4, "bitmap", "2.2.0")
            .flags("write", "denyoom")
            .key("RW", "access", "update")
            .arguments("key offset value")
            .build("Sets one bit of a value and returns what it was.", BitmapCommands::setBit),
        command("getbit", 3, "bitmap", "2.2.0")
            .flags("readonly", "fast")
            .key("RO", "access")
            .arguments("key offset")
            .build("Returns one bit of a value.", BitmapCommands::getBit),
        command("bitcount", -2, "bitmap", "2.6.0")
            .flags("readonly")
            .key("RO", "access")
            .complexity("O(N), N the length of the range")
            .arguments("key [start end [BYTE | BIT]]")
            .build("Counts the bits of a value that are 1.", BitmapCommands::bitCount),
        command("bitpos", -3, "bitmap", "2.8.7")
            .flags("readonly")
            .key("RO", "access")
            .complexity("O(N), N the length of the range")
            .arguments("key bit [start [end [BYTE | BIT]]]")
            .build("Finds the first bit of a value that is 0 or 1.", BitmapCommands::bitPos),
        command("bitop", -4, "bitmap", "2.6.0")
            .flags("write", "denyoom")
            .keys(2, 2, 1, "OW", "update")
            .thenKeys(-1, "RO", "access")
            .complexity("O(N), N the length of the longest value")
            .arguments("operation destkey key [key ...]")
            .build("Combines values bit by bit, and stores the result.", BitmapCommands::bitOp));
  }

  private static Plan setBit(Call call) throws ReplyException {
    long offset = BitOffset.of(call, call.arg(2), 1, false);
    OptionalLong bit = RedisNumbers.parseLong(call.arg(3));
    if (bit.isEmpty() || (bit.getAsLong() & ~1) != 0) {
      throw new ReplyException(BAD_BIT);
    }
    FieldOperation set =
        new FieldOperation(
            FieldOperation.Action.SET,
            offset,
            1,
            false,
            bit.getAsLong(),
            FieldOperation.Overflow.WRAP);
    long expiry = Expiry.ofKeyspace(call, call.key());
    return new Plan.Write(call.key(), new FieldsUpdate(List.of(set), true, expiry));
  }

  private static Plan getBit(Call call) throws ReplyException {
    long offset = BitOffset.of(call, call.arg(2), 1, false);
    return read(
        call,
        List.of(new ByteRange(offset >>> 3, offset >>> 3)),
        (length, slices) -> Reply.integer(Bits.get(slices.get(0).bytes(), offset & 7)));
  }

  private static Plan read(Call call, List<ByteRange> ranges, StringViews.SliceView view) {
    return new Plan.Read(call.key(), StringViews.ofRanges(ranges, view));
  }

  private static Plan bitCount(Call call) throws ReplyException {
    if (call.argc() == 3) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    BitRange range = BitRange.of(call.argv(), 2, false);
    return read(call, range.counting(), (length, slices) -> count(slices, length, range));
  }

  private static Reply count(List<ValueSlice> slices, int length, BitRange range) {
    if (length == StringViews.MISSING || (range.start() < 0 && range.end() < range.start())) {
      return Reply.ZERO;
    }
    long from = range.fromBit(length);
    long to = range.toBit(length);
    if (from >= to) {
      return Reply.ZERO;
    }
    long before = Bits.count(slices.get(1).bytes(), 0, from & 7);
    long behind = Bits.count(slices.get(2).bytes(), ((to - 1) & 7) + 1, 8);
    return Reply.integer(slices.get(0).count() - before - behind);
  }

  private static Plan bitPos(Call call) throws ReplyException {
    long bit = Arguments.integer(call.arg(2));
    if (bit != 0 && bit != 1) {
      throw new ReplyException(Reply.err("The bit argument must be 1 or 0."));
    }
    BitRange range = BitRange.of(call.argv(), 3, true);
    boolean endGiven = call.argc() > 4;
    return read(
        call,
        range.searchFor((int) bit),
        (length, slices) ->
            length == StringViews.MISSING
                ? Reply.integer(-bit)
                : position(
                    slices, (int) bit, range.fromBit(length), range.toBit(length), endGiven));
  }

  private static Reply position(
      List<ValueSlice> slices, int bit, long from, long to, boolean endGiven) {
    for (ValueSlice slice : slices) {
      long first = 8L * slice.offset();
      long end = Math.min(to - first, 8L * slice.bytes().length);
      long found = Bits.find(slice.bytes(), bit, Math.max(0, from - first), end);
      if (found >= 0) {
        return Reply.integer(first + found);
      }
    }
    // Without an end there are zeros behind the value, unless nothing of it is looked at.
    return bit == 0 && !endGiven && from < to ? Reply.integer(to) : MINUS_ONE;
  }

  private static Plan bitOp(Call call) throws ReplyException {
    CombineBitsUpdate.Operator operator =
        Args.constant(CombineBitsUpdate.Operator.values(), call.arg(1));
    if (operator == null) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    if (operator.needsTwoSources() && call.argc() < 5) {
      throw new ReplyException(
          Reply.err("BITOP " + operator + " must be called with at least two source keys."));
    }
    if (operator == CombineBitsUpdate.Operator.NOT && call.argc() != 4) {
      throw new ReplyException(Reply.err("BITOP NOT must be called with a single source key."));
    }

    Map<Key, Integer> placeOfKey = new LinkedHashMap<>();
    List<Integer> places = new ArrayList<>();
    for (Key key : call.keys()) {
      placeOfKey.putIfAbsent(key, placeOfKey.size());
      places.add(placeOfKey.get(key));
    }
    List<Integer> sources = places.subList(1, places.size());
    CombineBitsUpdate update =
        new CombineBitsUpdate(operator, sources, Expiry.ofKeyspace(call, call.key()));
    return new Plan.Write(List.copyOf(placeOfKey.keySet()), update, null, 0);
  }
}
