package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import org.jspecify.annotations.NullMarked;

/**
 * A step that only puts a message, or the mark that later ones are deferred, among the results of a
 * transaction. The cluster finds it there, in order with the messages of scripts.
 */
@NullMarked
public record MessageStep(UpdateResult result) implements CommandUpdate {
  public static final UpdateCode OPCODE =
      new UpdateCode(153, in -> new MessageStep(ResultCodec.INSTANCE.decode(in.readBytes())));

  @Override
  public UpdateResult execute(WorkingSet keys) {
    return result;
  }

  @Override
  public Traits traits() {
    return Traits.QUERY.with(Trait.IGNORES_VALUES);
  }

  @Override
  public int valueBytes() {
    return Math.toIntExact(results().sizeOf(result));
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(valueBytes()).writeBytes(results().encode(result)).finish();
  }
}
