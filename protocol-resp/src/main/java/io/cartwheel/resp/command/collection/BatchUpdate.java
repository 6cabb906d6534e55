package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.tree.NotAtHand;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.FieldReader;
import io.cartwheel.resp.command.update.FieldWriter;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ReplyBytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands on one key, in one step: either all read or all write. It ends early after one that
 * needs more steps, or when it has done much; the others are then sent again.
 */
record BatchUpdate(List<CommandUpdate> commands, boolean isQuery)
    implements CommandUpdate.OfElements {
  static final Opcode OPCODE = new Opcode(90, BatchUpdate::read);

  private static final int ENOUGH_ELEMENTS = 1_024;
  private static final int ENOUGH_REPLY_BYTES = 32 << 10;

  /** The replies of those that have been carried out, one at least. */
  static List<byte[]> replies(byte[] answer) {
    List<byte[]> replies = new ArrayList<>();
    for (ByteReader in = new ByteReader(answer); in.remaining() > 0; ) {
      replies.add(in.readBytes());
    }
    return replies;
  }

  @Override
  public byte[] run(List<Draft> keys, @Nullable List<Event> events) {
    ByteWriter replies = new ByteWriter();
    Draft key = keys.get(0);
    for (int i = 0; i < commands.size(); i++) {
      byte[] reply;
      try {
        reply = commands.get(i).run(keys, events);
      } catch (NotAtHand missing) {
        fetchFor(commands.subList(i + 1, commands.size()), key);
        throw missing;
      }
      replies.writeBytes(reply);
      if (replies.size() > ENOUGH_REPLY_BYTES
          || key.occasion().work() > ENOUGH_ELEMENTS
          || (!isQuery && Unfinished.of(ReplyBytes.decode(reply)) != null)) {
        break;
      }
    }
    return replies.toByteArray();
  }

  /** So that the disk is asked for all of them at once; unless they want the same, as pops do. */
  private static void fetchFor(List<CommandUpdate> later, Draft key) {
    for (int i = 0; i < later.size() && key.occasion().work() <= ENOUGH_ELEMENTS; i++) {
      int missing = key.missing();
      try {
        later.get(i).run(List.of(key.afresh()), null);
      } catch (NotAtHand expected) {
        if (key.missing() == missing) {
          return;
        }
      }
    }
  }

  @Override
  public int place() {
    return QueryRequest.ANY_OWNER;
  }

  @Override
  public int valueBytes() {
    int bytes = 0;
    for (CommandUpdate command : commands) {
      bytes += command.valueBytes();
    }
    return bytes;
  }

  @Override
  public byte[] encode() {
    FieldWriter out =
        OPCODE.begin(valueBytes() + Long.BYTES * commands.size()).i32(commands.size());
    commands.forEach(command -> out.bytes(command.encode()));
    return out.u8(isQuery ? 1 : 0).toBytes();
  }

  private static BatchUpdate read(FieldReader in) {
    List<CommandUpdate> commands = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      commands.add(in.update());
    }
    return new BatchUpdate(commands, in.u8() != 0);
  }
}
