package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a {@link BlockedCommand}.
 *
 * @param claims for the first keys of the request
 */
record BlockedAttemptUpdate(
    CollectionUpdate command, List<BlockingQueues.Claim> claims, boolean hasWaited)
    implements CommandUpdate.OfElements {
  private static final int CODE = 78;
  private static final Opcode WRITTEN = opcode(name -> null);

  /**
   * @param parsers as for {@link CollectionUpdate#opcode}
   */
  static Opcode opcode(Function<String, Action.@Nullable Parser> parsers) {
    return new Opcode(
        CODE,
        in ->
            new BlockedAttemptUpdate(
                CollectionUpdate.read(in, parsers), readClaims(in), in.readBoolean()));
  }

  private static List<BlockingQueues.Claim> readClaims(ByteReader in) {
    List<BlockingQueues.Claim> claims = new ArrayList<>();
    for (int left = in.readSize(); left > 0; left--) {
      claims.add(
          new BlockingQueues.Claim(
              LeaveUpdate.readPlace(in),
              in.readLong(),
              in.readBoolean(),
              in.readLong(),
              in.readInt()));
    }
    return claims;
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    Step step = new Step(command.invocation(), keys.drafts(), keys.events());
    Demand demand = command.action().demand();
    if (demand == null) {
      return new UpdateResult.WithKeys(command.action().runIn(step), new BitSet());
    }
    BlockedAttempt turn = new BlockedAttempt(demand, claims, keys.drafts(), hasWaited);
    UpdateResult result = command.action().runIn(step.inTurn(turn));
    return new UpdateResult.WithKeys(
        result,
        turn.end(result instanceof UpdateResult.Done done && done.reply() instanceof Reply.Error));
  }

  @Override
  public Access access() {
    return command.access();
  }

  @Override
  public int valueBytes() {
    return command.valueBytes();
  }

  @Override
  public byte[] encode() {
    ByteWriter out = command.write(WRITTEN.begin(valueBytes())).writeInt(claims.size());
    for (BlockingQueues.Claim claim : claims) {
      LeaveUpdate.writePlace(claim.place(), out);
      out.writeLong(claim.arrivalMicros()).writeBoolean(claim.isCalled());
      out.writeLong(claim.nextMicros()).writeInt(claim.othersWaiting());
    }
    return out.writeBoolean(hasWaited).finish();
  }
}
