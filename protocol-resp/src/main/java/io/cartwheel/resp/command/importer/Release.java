package io.cartwheel.resp.command.importer;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.version.HeldExpiry;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Objects;

/**
 * IMPORTER RELEASE replaces the {@linkplain HeldExpiry held expiries} of keys and fields by their
 * real times. It is refused while an import is open, so a late one cannot release the next
 * import's.
 */
final class Release {
  /** Of one hash in one transaction. */
  private static final int MAX_FIELDS = 1_024;

  private static final Reply.Error OPEN =
      new Reply.Error("STALE an import is open; nothing was written");

  private Release() {}

  static Plan plan(Call call) throws ReplyException {
    long from = Sweep.parseCursor(call.arg(2));
    Sweep sweep =
        new Sweep(
            call,
            Database.ALL,
            state -> state.isOpen() ? OPEN : null,
            Release::mayBeHeld,
            Release::release);
    return new Plan.Task(done -> sweep.run(from, done));
  }

  /** The head of a hash does not show whether fields expire. */
  private static boolean mayBeHeld(Reading key) {
    return key.live().stream()
        .anyMatch(value -> value.type() == Sibling.HASH || HeldExpiry.isHeld(value.expiryMillis()));
  }

  private static UpdateResult release(WorkingSet keys) {
    Draft key = keys.drafts().get(0);
    key.keepImportMark();
    Reading reading = key.reading();
    // A write would replace the siblings of a string, which only a client may resolve.
    Sibling value = reading.isConflict() ? null : reading.single();
    if (value == null) {
      return new UpdateResult.Done(Reply.ZERO);
    }
    int fields = value.type() == Sibling.HASH ? releaseFields(key.elements(ElementKind.FIELD)) : 0;
    if (fields == MAX_FIELDS) {
      return new UpdateResult.Done(Sweep.UNFINISHED);
    }
    boolean isHeld = HeldExpiry.isHeld(value.expiryMillis());
    if (isHeld) {
      keys.apply(0, Update.Change.expiring(value, HeldExpiry.real(value.expiryMillis())));
    }
    return new UpdateResult.Done(isHeld || fields > 0 ? Reply.ONE : Reply.ZERO);
  }

  private static int releaseFields(Elements fields) {
    List<byte[]> names = fields.held(MAX_FIELDS);
    fields.expect(names);
    for (byte[] name : names) {
      Element field = Objects.requireNonNull(fields.get(name));
      fields.expireAt(field, HeldExpiry.real(field.expiryMillis()));
    }
    return names.size();
  }
}
