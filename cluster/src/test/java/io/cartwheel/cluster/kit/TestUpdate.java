package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.Reading;
import java.util.List;

/** An update of a test, whose result is bytes. It overrides {@link #decide} or {@link #run}. */
public interface TestUpdate extends Update<byte[]> {
  /** One change for each key, and the result. */
  record Decision(List<Change> changes, byte[] reply) {}

  /** What it makes of the keys as a whole. */
  Decision decide(List<Reading> current, long nowMillis);

  /** What it does to drafts; asked instead of {@link #decide} if it uses elements. */
  default byte[] run(List<Draft> keys, List<Event> events) {
    throw new AssertionError("it uses no elements");
  }

  /** The events of a decision. */
  default List<Event> events() {
    return List.of();
  }

  @Override
  default byte[] execute(WorkingSet keys) {
    if (traits().has(Trait.USES_ELEMENTS)) {
      return run(keys.drafts(), keys.events());
    }
    Decision decision = decide(keys.readings(), keys.nowMillis());
    for (int k = 0; k < keys.size(); k++) {
      keys.apply(k, decision.changes().get(k));
    }
    if (keys.events() != null) {
      keys.events().addAll(events());
    }
    return decision.reply();
  }

  @Override
  default Traits traits() {
    return Traits.READ_MODIFY_WRITE;
  }

  @Override
  default Codec<byte[]> results() {
    return Codec.BYTES;
  }

  /** One that uses elements. */
  interface OfElements extends TestUpdate {
    @Override
    default Traits traits() {
      return Traits.READ_MODIFY_WRITE.with(Trait.USES_ELEMENTS);
    }

    @Override
    default Decision decide(List<Reading> current, long nowMillis) {
      throw new AssertionError("it needs drafts");
    }
  }
}
