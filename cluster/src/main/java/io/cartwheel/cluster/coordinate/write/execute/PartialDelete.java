package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.Requester;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.message.ForwardMessages.Write;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;

/**
 * A step before a plain DEL or SET that needs more tombstones than one step can write. Its result
 * is empty if there was nothing to delete.
 */
record PartialDelete() implements Update<byte[]> {
  /** Coordinates a write that no client has asked for. */
  interface OwnWrites {
    void submitOwn(
        List<? extends EntryId> keys, Write.Kind kind, RequestId id, Requester<?> requester);
  }

  /** Deletes a part of the write's key, and then lets the write start again. */
  static void runBefore(PendingWrite write, OwnWrites pipeline, Runnable startAgain) {

    pipeline.submitOwn(
        write.entries(),
        Write.Kind.ELEMENT_OVERWRITE,
        idFor(write.write()),
        Requester.local(
            new PartialDelete(),
            (how, progress) -> {
              if (progress == null) {
                write.end(how);
              } else if (progress.length == 0) {
                write.end(AttemptResult.TOO_LARGE);
              } else {
                startAgain.run();
              }
            }));
  }

  /** Under its own ID, the write would find itself executed already. */
  static RequestId idFor(Write write) {
    return new RequestId(~write.request().process(), write.request().sequence());
  }

  @Override
  public Traits traits() {
    return Traits.READ_MODIFY_WRITE.with(Trait.USES_ELEMENTS);
  }

  @Override
  public byte[] execute(WorkingSet keys) {
    return new byte[keys.drafts().get(0).deletePart() ? 1 : 0];
  }

  @Override
  public Codec<byte[]> results() {
    return Codec.BYTES;
  }

  @Override
  public byte[] encode() {
    throw new IllegalStateException("a partial delete is never forwarded");
  }
}
