package io.cartwheel.resp.command.transaction;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.resp.command.session.KeyVersion;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;

/** The step of EXEC that ends it if a watched key has changed. */
record WatchCondition(KeyVersion watched) implements CommandUpdate {
  static final UpdateCode OPCODE = new UpdateCode(52, WatchCondition::read);

  @Override
  public UpdateResult execute(WorkingSet keys) {
    return UpdateResult.ofCondition(watched.matches(keys.original(0)));
  }

  @Override
  public Traits traits() {
    return Traits.READ_MODIFY_WRITE.with(Trait.IGNORES_VALUES);
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(64);
    RowCodec.writeVector(out, watched.context());
    return out.writeList(
            watched.dots(), (to, dot) -> to.writeLong(dot.actor()).writeVarint(dot.counter()))
        .finish();
  }

  private static WatchCondition read(ByteReader in) {
    return new WatchCondition(
        new KeyVersion(
            RowCodec.readVector(in),
            in.readList(dot -> new Dot(dot.readLong(), dot.readVarint()))));
  }
}
