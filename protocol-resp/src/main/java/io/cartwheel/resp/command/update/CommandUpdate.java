package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import java.util.List;
import java.util.function.Consumer;

/**
 * An update that a command makes. Its bytes are an {@link UpdateCode} and the fields that the
 * opcode's reader takes. Immutable. An update that executes another one is an {@link
 * UpdateWrapper}.
 */
public interface CommandUpdate extends Update<UpdateResult> {
  default boolean isQuery() {
    return traits().access() == Access.QUERY;
  }

  /** Where it may run if it is a query, as {@link QueryRequest#place}. */
  default int place() {
    return QueryRequest.COORDINATOR;
  }

  @Override
  default CommandUpdate inTransaction() {
    return this;
  }

  /**
   * As {@link #execute} in a transaction, but yields {@link UpdateResult.Unmet} in place of a reply
   * that would be sent in pages outside one.
   */
  default UpdateResult executeUnlessPaged(WorkingSet keys) {
    return execute(keys);
  }

  /** The same as a step of a transaction across slots, whose earlier steps had these results. */
  default CommandUpdate after(List<UpdateResult> earlier) {
    return this;
  }

  @Override
  default Codec<UpdateResult> results() {
    return ResultCodec.INSTANCE;
  }

  /**
   * Hands it to the cluster, as a query or as a write.
   *
   * @param caller {@link Caller#NONE} for a write that outlasts its client
   * @param w how many replicas must store a write; 0 for the keyspace's setting
   */
  default void send(
      Coordinator cluster,
      Caller caller,
      List<Key> keys,
      int w,
      Consumer<Result<UpdateResult>> done) {
    switch (traits().access()) {
      case QUERY -> cluster.query(new QueryRequest<>(keys, this, place(), caller), done);
      case OVERWRITE -> cluster.write(WriteRequest.plain(keys, this, w).from(caller), done);
      case ELEMENT_OVERWRITE ->
          cluster.write(WriteRequest.elementOverwrite(keys, this, w).from(caller), done);
      case READ_MODIFY_WRITE ->
          cluster.write(WriteRequest.readModifyWrite(keys, this, w).from(caller), done);
    }
  }
}
