package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Lines;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.FieldReader;
import io.cartwheel.resp.command.update.FieldWriter;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a {@link Waiter}.
 *
 * @param claims for the first keys of the request
 */
record TurnUpdate(CollectionUpdate command, List<Lines.Claim> claims, boolean hasWaited)
    implements CommandUpdate.OfElements {
  private static final int CODE = 78;
  private static final Opcode WRITTEN = opcode(name -> null);

  /**
   * What the coordinator answers.
   *
   * @param open as {@link Turn#end} returns it
   */
  record Answer(Reply reply, BitSet open) {
    byte[] encode() {
      return ReplyBytes.encode(new Reply.Array(List.of(reply, Reply.bulk(open.toByteArray()))));
    }

    static Answer decode(byte[] bytes) {
      List<Reply> parts = ((Reply.Array) ReplyBytes.decode(bytes)).items();
      return new Answer(parts.get(0), BitSet.valueOf(((Reply.Bulk) parts.get(1)).bytes()));
    }
  }

  /**
   * @param parsers as for {@link CollectionUpdate#opcode}
   */
  static Opcode opcode(Function<String, Action.@Nullable Parser> parsers) {
    return new Opcode(
        CODE,
        in -> new TurnUpdate(CollectionUpdate.read(in, parsers), readClaims(in), in.u8() != 0));
  }

  private static List<Lines.Claim> readClaims(FieldReader in) {
    List<Lines.Claim> claims = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      claims.add(
          new Lines.Claim(LeaveUpdate.readPlace(in), in.i64(), in.u8() != 0, in.i64(), in.i32()));
    }
    return claims;
  }

  @Override
  public byte[] run(List<Draft> keys, @Nullable List<Event> events) {
    Step step = new Step(command.invocation(), keys, events);
    Demand demand = command.action().demand();
    if (demand == null) {
      return new Answer(command.reply(step), new BitSet()).encode();
    }
    Turn turn = new Turn(demand, claims, keys, hasWaited);
    Reply reply = command.reply(step.inTurn(turn));
    return new Answer(reply, turn.end(reply instanceof Reply.Error)).encode();
  }

  @Override
  public boolean isQuery() {
    return command.isQuery();
  }

  @Override
  public int valueBytes() {
    return command.valueBytes();
  }

  @Override
  public byte[] encode() {
    FieldWriter out = command.write(WRITTEN.begin(valueBytes())).i32(claims.size());
    for (Lines.Claim claim : claims) {
      LeaveUpdate.writePlace(claim.place(), out);
      out.i64(claim.arrivalMicros()).u8(claim.isCalled() ? 1 : 0);
      out.i64(claim.nextMicros()).i32(claim.othersWaiting());
    }
    return out.u8(hasWaited ? 1 : 0).toBytes();
  }
}
