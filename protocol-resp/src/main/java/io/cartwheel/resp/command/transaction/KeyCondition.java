package io.cartwheel.resp.command.transaction;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.resp.command.update.Coded;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.Arrays;

/**
 * An IF item of TXN: the step that ends the transaction unless its key is as expected.
 *
 * @param value for {@link Kind#EQ}, else empty
 * @param context of the token for {@link Kind#TOKEN}, else empty
 */
record KeyCondition(Kind kind, byte[] value, VersionVector context) implements CommandUpdate {
  static final UpdateCode OPCODE = new UpdateCode(58, KeyCondition::read);

  /** Named as in the command. */
  enum Kind implements Coded {
    /** The key has not been written since the token was read. */
    TOKEN(0),
    /** The key holds exactly one string, which is equal to the value. */
    EQ(1),
    /** The key does not exist. */
    NX(2),
    /** The key exists. */
    XX(3);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }

    boolean hasOperand() {
      return this == TOKEN || this == EQ;
    }
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    Reading key = keys.original(0);
    return UpdateResult.ofCondition(
        switch (kind) {
          // The token may also be ahead: its reader saw a write that only one replica has.
          case TOKEN -> context.covers(key.context()) && key.context().covers(context);
          case EQ ->
              key.live().size() == 1
                  && key.live().get(0).type() == Sibling.STRING
                  && Arrays.equals(key.live().get(0).value(), value);
          case NX -> !key.exists();
          case XX -> key.exists();
        });
  }

  @Override
  public int valueBytes() {
    return value.length;
  }

  @Override
  public Traits traits() {
    return Traits.READ_MODIFY_WRITE.with(Trait.IGNORES_VALUES, kind != Kind.EQ);
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(64 + value.length).writeByte(kind.code()).writeBytes(value);
    RowCodec.writeVector(out, context);
    return out.finish();
  }

  private static KeyCondition read(ByteReader in) {
    return new KeyCondition(
        Coded.of(Kind.values(), in.readByte()), in.readBytes(), RowCodec.readVector(in));
  }
}
