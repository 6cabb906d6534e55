package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A query that also reports which version of each key it has read. */
public record VersionedQuery(CommandUpdate update) implements UpdateWrapper {
  public static final UpdateCode OPCODE =
      new UpdateCode(53, (in, updates) -> new VersionedQuery(updates.decode(in.readBytes())));

  /** Runs a query, and tells the observer of the versions before {@code done} gets the result. */
  public static void send(
      Coordinator cluster,
      Caller caller,
      List<Key> keys,
      CommandUpdate query,
      BiConsumer<Key, Reading> observer,
      Consumer<Result<UpdateResult>> done) {
    new VersionedQuery(query)
        .send(
            cluster,
            caller,
            keys,
            0,
            result -> {
              if (result.failure() != null
                  || !(result.value() instanceof UpdateResult.Sequence all)) {
                done.accept(result);
                return;
              }
              for (int k = 0; k < keys.size(); k++) {
                observer.accept(keys.get(k), ((UpdateResult.Read) all.results().get(k)).reading());
              }
              done.accept(new Result<>(all.results().get(keys.size()), null, result.owners()));
            });
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    List<UpdateResult> parts = new ArrayList<>(keys.size() + 1);
    for (int k = 0; k < keys.size(); k++) {
      Reading read = keys.original(k);
      List<Sibling> versions = read.live().stream().map(Sibling::versionOnly).toList();
      parts.add(new UpdateResult.Read(new Reading(read.context(), versions)));
    }
    parts.add(update.execute(keys));
    return new UpdateResult.Sequence(parts);
  }

  @Override
  public Traits traits() {
    return update.traits().with(Trait.USES_ELEMENTS);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(valueBytes()).writeBytes(update.encode()).finish();
  }

  @Override
  public CommandUpdate around(CommandUpdate other) {
    return new VersionedQuery(other);
  }
}
