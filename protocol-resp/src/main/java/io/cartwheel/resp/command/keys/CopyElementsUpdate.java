package io.cartwheel.resp.command.keys;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.HeldExpiry;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.collection.Snapshot;
import io.cartwheel.resp.command.collection.StepSize;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.OwnerSync;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.update.AsTransaction;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A step of COPY, RENAME or RENAMENX of a collection, from the first key to the second. MOVE is a
 * RENAMENX into another database.
 *
 * <p>Across slots it is one transaction. Within a slot, what fits is done in one step, and a RENAME
 * that fits a transaction in one of those. Of a larger key a snapshot is copied slice by slice, and
 * RENAME deletes the source only with the last: so wherever it fails, the source is whole and the
 * command can be repeated. What is written to the source meanwhile stays there.
 *
 * @param replaces whether it overwrites what the second key holds, or leaves that alone
 * @param cursor null in the first step
 */
record CopyElementsUpdate(
    boolean renames, boolean replaces, boolean isOnlyStep, @Nullable Cursor cursor)
    implements CommandUpdate {
  static final UpdateCode OPCODE =
      new UpdateCode(
          71,
          in ->
              new CopyElementsUpdate(
                  in.readBoolean(),
                  in.readBoolean(),
                  in.readBoolean(),
                  in.readBoolean() ? Cursor.read(in) : null));

  private static final Reply SOURCE_GONE =
      Reply.err("the source has moved or changed too much while it was copied");
  private static final Reply TARGET_GONE =
      Reply.err("the destination was deleted or replaced while it was filled");
  private static final Reply.Error NOT_SYNCED =
      new Reply.Error("TRYAGAIN too few owners have the destination on their disks");

  /**
   * How far it has come.
   *
   * @param copied how many elements, in the order of their kinds and names; {@link #END} to tidy up
   * @param bornMillis tells the copy from another collection under its name
   */
  record Cursor(Snapshot source, long copied, long bornMillis) {
    private static final long END = -1;

    private ByteWriter write(ByteWriter out) {
      return out.writeBytes(source.encode()).writeLong(copied).writeLong(bornMillis);
    }

    private static Cursor read(ByteReader in) {
      return new Cursor(Snapshot.decode(in.readBytes()), in.readLong(), in.readLong());
    }

    private UpdateResult toResult() {
      return new UpdateResult.Continued(write(new ByteWriter()).finish());
    }
  }

  /**
   * The whole command, for a key of any type. It is tried as for a string first: that is cheaper.
   *
   * @param node asked only between steps, because a command of a script has none
   */
  static Plan plan(Supplier<Services> node, List<Key> keys, boolean renames, boolean replaces) {
    if (!SingleStep.shareCoordinator(keys)) {
      return new CopyElementsUpdate(renames, replaces, true, null).write(keys);
    }
    CopyElementsUpdate first = new CopyElementsUpdate(renames, replaces, false, null);
    return new Plan.Steps(
        new Plan.Write(keys, first.ofString(keys.get(0), keys.get(1)), null, 0),
        result ->
            result.reply().equals(KeyUpdate.WRONG_TYPE) ? first.ofCollection(node, keys) : null,
        first.write(keys));
  }

  private Plan ofCollection(Supplier<Services> node, List<Key> keys) {
    return renames
        ? new Plan.Steps(
            new Plan.Write(keys, inTransaction(), null, 0),
            result -> result.exceedsTransaction() ? steps(node, keys) : null)
        : steps(node, keys);
  }

  private CommandUpdate ofString(Key source, Key target) {
    return renames ? renaming(source, target) : new CopyUpdate(replaces);
  }

  private RenameUpdate renaming(Key source, Key target) {
    return new RenameUpdate(replaces, source.database() != target.database());
  }

  private Plan.Write write(List<Key> keys) {
    return new Plan.Write(keys, this, null, 0);
  }

  private CopyElementsUpdate at(Cursor next) {
    return new CopyElementsUpdate(renames, replaces, false, next);
  }

  private Plan steps(Supplier<Services> node, List<Key> keys) {
    return new Plan.Steps(write(keys), result -> after(node, result, keys));
  }

  /**
   * Any further step of a RENAME may delete the source. An owner that has missed the earlier ones
   * could bring that deletion through a power loss, so they must be on the disks first.
   */
  private Plan stepsAfterSync(Supplier<Services> node, List<Key> keys, Cursor from) {
    Plan givenUp = tidy(keys, from, Plan.answering(Failures.afterSteps(NOT_SYNCED)));
    return new Plan.Deferred(next ->
        OwnerSync.run(
            node.get().ring(),
            node.get().coordinator(),
            keys.get(1),
            isSynced -> next.accept(isSynced ? at(from).steps(node, keys) : givenUp)));
  }

  private Plan tidy(List<Key> keys, Cursor last, Plan end) {
    return new Plan.Steps(at(new Cursor(last.source, Cursor.END, 0)).write(keys), tidied -> end);
  }

  private @Nullable Plan after(Supplier<Services> node, UpdateResult result, List<Key> keys) {
    if (result instanceof UpdateResult.Continued next) {
      Cursor from = Cursor.read(new ByteReader(next.state()));
      return renames && from.copied > 0
          ? stepsAfterSync(node, keys, from)
          : at(from).steps(node, keys);
    } else if (cursor == null) {
      return null;
    }
    Reply reply = result.reply();
    Reply last =
        cursor.copied > 0 && reply instanceof Reply.Error error
            ? Failures.afterSteps(error)
            : reply;
    // The first slice deletes the destination, which can take more tombstones than a step writes.
    Plan end =
        cursor.copied == 0 && result.exceedsStep()
            ? new Plan.Write(keys, new AsTransaction(inTransaction()), null, 0)
            : Plan.answering(last);
    return tidy(keys, cursor, end);
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    Draft source = keys.drafts().get(0);
    Draft target = keys.drafts().get(1);
    if (cursor == null && !Sibling.isCollection(source.type())) {
      return ofString(source.key(), target.key()).execute(keys);
    }
    List<Event> events = Objects.requireNonNullElseGet(keys.events(), ArrayList::new);
    return cursor == null ? begin(source, target, events) : goOn(cursor, source, target, events);
  }

  private UpdateResult begin(Draft source, Draft target, List<Event> events) {
    if (isInTheWay(target)) {
      return new UpdateResult.Done(Reply.ZERO);
    }
    List<Key> written = renames ? List.of(source.key(), target.key()) : List.of(target.key());
    if (!isOnlyStep && !fitsOneStep(source, written)) {
      if (renames) {
        source.requireDeletable();
      }
      return new Cursor(Snapshot.take(List.of(source)), 0, 0).toResult();
    }
    if (sizeOf(source) > source.execution().maxChanged()) {
      // Before all their rows are fetched in vain.
      throw new StepTooLarge();
    }
    found(source, target, events);
    for (ElementKind kind : ElementKind.ofType(source.type())) {
      copy(source, kind, 0, source.elements(kind).size(), target);
    }
    if (renames) {
      source.delete();
      target.markMovedHere();
    }
    return done(source, target, events);
  }

  private boolean isInTheWay(Draft target) {
    return !replaces && target.type() != Draft.NONE;
  }

  /** Whether a step can write a row for each of its elements to each of these keys. */
  private static boolean fitsOneStep(Draft source, List<Key> written) {
    StepSize most = StepSize.atMost(source.execution().coordinator().maxBytes(), written);
    List<ElementKind> kinds = ElementKind.ofType(source.type());
    return sizeOf(source) <= most.elements()
        && kinds.stream()
            .map(kind -> source.elements(kind).byName())
            .allMatch(all ->
                all.fitting(0, all.size(), false, most.bytes() / kinds.size()) == all.size());
  }

  private static long sizeOf(Draft key) {
    return ElementKind.ofType(key.type()).stream()
        .mapToLong(kind -> key.elements(kind).size())
        .sum();
  }

  private UpdateResult goOn(Cursor from, Draft source, Draft target, List<Event> events) {
    if (from.copied == Cursor.END) {
      from.source.drop(List.of(source));
      if (renames && !source.hasExpired()) {
        source.settle();
      }
      return new UpdateResult.Done(Reply.OK);
    }
    List<Draft> kept = from.source.open(List.of(source));
    if (kept == null) {
      return new UpdateResult.Done(SOURCE_GONE);
    }
    Draft snapshot = kept.get(0);
    if (from.copied == 0) {
      if (isInTheWay(target)) {
        return new UpdateResult.Done(Reply.ZERO);
      }
      found(snapshot, target, events);
    } else if (target.type() != snapshot.type() || target.bornMillis() != from.bornMillis) {
      return new UpdateResult.Done(TARGET_GONE);
    }
    long copied = from.copied + copySlice(snapshot, from.copied, target);
    if (copied < sizeOf(snapshot)) {
      return new Cursor(from.source, copied, target.bornMillis()).toResult();
    }
    if (renames) {
      source.deleteAsOf(snapshot);
    }
    return done(source, target, events);
  }

  /** Returns how many elements it has. */
  private static int copySlice(Draft source, long skipped, Draft target) {
    StepSize most = StepSize.ofSlice(target.key());
    long rank = skipped;
    for (ElementKind kind : ElementKind.ofType(source.type())) {
      Ranking all = source.elements(kind).byName();
      if (rank < all.size()) {
        int count = all.fitting(rank, rank + most.elements(), false, most.bytes());
        copy(source, kind, rank, rank + count, target);
        return count;
      }
      rank -= all.size();
    }
    return 0;
  }

  private static void found(Draft source, Draft target, List<Event> events) {
    if (target.type() != Draft.NONE) {
      target.delete();
    }
    target.note(source.note());
    target.expireAt(HeldExpiry.real(source.reading().live().get(0).expiryMillis()));
    events.add(KeyEvent.NEW.of(1));
  }

  /**
   * Overwrites what others have put under these names between two steps: they have not seen the
   * values of the source, which would be lost.
   */
  private static void copy(Draft source, ElementKind kind, long from, long to, Draft target) {
    List<Element> elements = DataTypes.collection(kind).mergedRange(source, kind, from, to);
    Elements copies = target.elements(kind);
    copies.expect(elements.stream().map(Element::name).toList());
    for (Element one : elements) {
      copies.put(new Element(one.name(), one.value(), HeldExpiry.real(one.expiryMillis())));
    }
  }

  private UpdateResult done(Draft source, Draft target, List<Event> events) {
    RenameUpdate rename = renaming(source.key(), target.key());
    events.addAll(
        renames ? List.of(rename.departure(), rename.arrival()) : List.of(KeyEvent.COPY_TO.of(1)));
    return new UpdateResult.Done(renames && replaces ? Reply.OK : Reply.ONE);
  }

  @Override
  public CommandUpdate inTransaction() {
    return new CopyElementsUpdate(renames, replaces, true, null);
  }

  @Override
  public Traits traits() {
    return Traits.READ_MODIFY_WRITE
        .with(Trait.USES_ELEMENTS)
        .with(Trait.READS_SNAPSHOT, cursor != null);
  }

  @Override
  public byte[] encode() {
    ByteWriter out =
        OPCODE.begin(4).writeBoolean(renames).writeBoolean(replaces).writeBoolean(isOnlyStep);
    out.writeBoolean(cursor != null);
    return (cursor == null ? out : cursor.write(out)).finish();
  }
}
