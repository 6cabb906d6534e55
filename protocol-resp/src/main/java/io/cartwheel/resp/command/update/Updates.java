package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/**
 * Reads updates: a version, an {@link UpdateCode}, and whatever fields that opcode's reader takes.
 * A version or an opcode that this build does not know, sent by a newer node, becomes an update
 * that changes nothing and answers an error. Safe for use by all threads.
 */
public final class Updates implements Update.Decoder, UpdateCode.Decoder {
  private final UpdateCode[] byCode = new UpdateCode[256];

  /**
   * @param opcodes of all the updates that commands make
   * @throws IllegalArgumentException if two of them have the same code
   */
  public Updates(List<UpdateCode> opcodes) {
    for (UpdateCode opcode : opcodes) {
      if (byCode[opcode.code()] != null) {
        throw new IllegalArgumentException("two updates with the opcode " + opcode.code());
      }
      byCode[opcode.code()] = opcode;
    }
  }

  @Override
  public CommandUpdate decode(byte[] update) {
    try {
      return read(update);
    } catch (MalformedException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private CommandUpdate read(byte[] update) {
    ByteReader in = new ByteReader(update);
    int version = in.readByte();
    if (version != UpdateCode.VERSION) {
      return refusal(update, "updates of version " + version);
    }
    int code = in.readByte();
    if (byCode[code] == null) {
      return refusal(update, "update " + code);
    }
    CommandUpdate decoded = byCode[code].reader().apply(in, this);
    in.expectEnd();
    return decoded;
  }

  private static CommandUpdate refusal(byte[] update, String what) {
    return new Unknown(
        update,
        Reply.err("the coordinator of this key does not know " + what + "; upgrade its node"));
  }

  /** An update that this build cannot read; another node may. */
  private record Unknown(byte[] encode, Reply reply) implements ValueUpdate {
    @Override
    public Decision decide(List<Reading> current, long nowMillis) {
      return ValueUpdate.unchanged(current, reply);
    }

    @Override
    public int valueBytes() {
      return encode.length;
    }
  }
}
