package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Runs an {@link Action.Removal} that was too large for one transaction as several, one after the
 * other. Only the result of a committed part moves it on. So a part that is run again, after a
 * conflict or the loss of a member, neither skips nor counts an element twice.
 */
@NullMarked
final class RemovalInParts implements Plan.Sequel {
  /** One part. It stays a transaction even if its key's level is lowered meanwhile. */
  private record PartUpdate(Invocation invocation, Action action, RemovalPart part)
      implements CommandUpdate {
    @Override
    public UpdateResult execute(WorkingSet keys) {
      return action.runIn(new Step(invocation, keys).asPart(part));
    }

    @Override
    public Traits traits() {
      return Traits.READ_MODIFY_WRITE.with(Trait.USES_ELEMENTS).with(Trait.USES_UNDECLARED_KEYS);
    }

    @Override
    public byte[] encode() {
      throw new IllegalStateException("a transaction runs at its client's node");
    }
  }

  private final List<Key> keys;
  private final Action.Parser parser;
  private CollectionUpdate rest;
  private RemovalPart part = RemovalPart.FIRST;
  private long removed;
  private boolean hasChanged;

  private RemovalInParts(List<Key> keys, CollectionUpdate whole, Action.Parser parser) {
    this.keys = keys;
    this.rest = whole;
    this.parser = parser;
  }

  /** The whole command, which is first tried as one transaction. To be carried out once. */
  static Plan ifTooLarge(List<Key> keys, CollectionUpdate whole, Action.Parser parser) {
    // If the level is lowered before the command runs, it takes steps at the key's coordinator.
    Plan.Steps usual = new Progress(keys, whole, parser, List.of()).plan();
    return new Plan.Steps(
        usual.first(),
        result ->
            result.exceedsTransaction()
                ? new RemovalInParts(keys, whole, parser).plan()
                : usual.sequel().after(result));
  }

  /** The next part, and all that follows it. */
  private Plan plan() {
    return new Plan.Steps(
        new Plan.Write(keys, new PartUpdate(rest.invocation(), rest.action(), part), null, 0),
        this);
  }

  @Override
  public Plan after(UpdateResult result) {
    if (result instanceof UpdateResult.Partial partial) {
      removed += partial.soFar() instanceof Reply.Int count ? count.value() : 0;
      hasChanged |= !partial.soFar().equals(Reply.ZERO);
      rest = rest.withWords(partial.argv(), parser);
      part = part.next();
      return plan();
    } else if (result.exceedsTransaction() && part.canShrink()) {
      part = part.smaller();
      return plan();
    }
    Reply reply = result.reply();
    if (reply instanceof Reply.Error error && hasChanged) {
      return Plan.answering(Failures.afterCommit(error));
    }
    return Plan.answering(
        reply instanceof Reply.Int last ? Reply.integer(removed + last.value()) : reply);
  }
}
