package io.cartwheel.resp.command.set;

import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.argument.Name;
import io.cartwheel.resp.command.argument.OneSlot;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Combines sets of several slots at the client's node. They are read one after the other, each
 * whole and by its own quorum; together they may have no more than a step may read. For one thread
 * at a time.
 */
final class SetBySet implements Plan.Sequel {
  private final List<Key> keys;
  private final EncodingLimits limits;
  private final long maxBytes;
  private final Function<Key, Plan.Single> reader;
  private final BiConsumer<Set<Name>, Set<Name>> combine;
  private final Set<Name> result = new LinkedHashSet<>();
  private int read;
  private long count;
  private long bytes;

  /**
   * @param reader answers the members of a key
   * @param combine changes the result so far by the next set
   */
  SetBySet(Call call, Function<Key, Plan.Single> reader, BiConsumer<Set<Name>, Set<Name>> combine) {
    this.keys = call.keys();
    this.limits = call.encodingLimits();
    this.maxBytes = OneSlot.maxValueBytes(call);
    this.reader = reader;
    this.combine = combine;
  }

  @Override
  public @Nullable Plan after(UpdateResult step) {
    if (!(step.reply() instanceof Reply.Set set)) {
      return null;
    }
    Set<Name> members = new LinkedHashSet<>();
    set.items().forEach(item -> members.add(new Name(((Reply.Bulk) item).bytes())));
    bytes += members.stream().mapToLong(name -> name.bytes().length).sum();
    count += members.size();
    if (count > ExecutionContext.MAX_READ || bytes > maxBytes) {
      return Plan.answering(Failures.reply(new Failure.TooLarge()));
    }
    if (read++ == 0) {
      result.addAll(members);
    } else {
      combine.accept(result, members);
    }
    return read < keys.size()
        ? new Plan.Steps(reader.apply(keys.get(read)), this)
        : Plan.answering(Sets.reply(result.stream().map(Name::bytes).toList(), limits));
  }
}
