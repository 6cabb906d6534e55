package io.cartwheel.resp.command.keys;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.resp.command.argument.OneSlot;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.command.update.UpdateResult.Changed;
import io.cartwheel.resp.command.update.UpdateResult.Continued;
import io.cartwheel.resp.command.update.UpdateResult.Done;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;

/**
 * RENAME of keys that have no coordinator in common. It reads the source, overwrites the
 * destination, and removes the source, each only if nobody has written it since the beginning; else
 * it begins again. So wherever it fails, the value is under at least one of the names. For a moment
 * it is under both.
 *
 * @param attempt from 1
 * @param hasWritten whether an earlier one has
 */
record RenameAcrossSlots(Key source, Key target, int attempt, boolean hasWritten) {
  static final Opcode READ = new Opcode(73, in -> new Read());
  static final Opcode PUT = new Opcode(74, in -> new Put(in.readBytes(), in.readBytes()));
  static final Opcode REMOVE = new Opcode(75, in -> new Remove(in.readBytes()));
  static final Opcode LOOK = new Opcode(76, in -> new Look());

  /** A key that is written without a pause would be copied for ever. */
  private static final int MAX_ATTEMPTS = 8;

  private static final Reply.Error RESTLESS =
      new Reply.Error("ERR the keys kept changing while one was copied to another slot");
  private static final Reply TOO_LARGE =
      new Reply.Error(OneSlot.CROSS_SLOT.text() + ", and the source is too large for one step");

  /** A transaction is given both keys, and refuses them. */
  Plan plan() {
    return new Plan.Steps(
        new Plan.Write(target, new Look()),
        this::onLooked,
        new Plan.Write(List.of(source, target), new RenameUpdate(true, false), null, 0));
  }

  private Plan onLooked(UpdateResult result) {
    return result instanceof Continued context
        ? new Plan.Steps(new Plan.Write(source, new Read()), read -> onRead(read, context.state()))
        : ending(result, hasWritten);
  }

  private Plan onRead(UpdateResult result, byte[] targetContext) {
    if (!(result instanceof Continued read)) {
      return ending(result, hasWritten);
    }
    ByteReader in = new ByteReader(read.state());
    byte[] version = in.readBytes();
    return new Plan.Steps(
        new Plan.Write(target, new Put(in.readBytes(), targetContext)), put -> onPut(put, version));
  }

  private Plan onPut(UpdateResult result, byte[] version) {
    return result instanceof Done
        ? new Plan.Steps(
            new Plan.Write(source, new Remove(version)), removed -> ending(removed, true))
        : ending(result, hasWritten);
  }

  private Plan ending(UpdateResult result, boolean isWritten) {
    if (result instanceof Changed && attempt < MAX_ATTEMPTS) {
      return new RenameAcrossSlots(source, target, attempt + 1, isWritten).plan();
    }
    Reply reply = result instanceof Changed ? RESTLESS : result.reply();
    return Plan.answering(
        isWritten && reply instanceof Reply.Error error ? Failures.afterSteps(error) : reply);
  }

  /**
   * The context alone would miss an element that has come without its head. The contents alone
   * would let a RENAME there and one back remove both keys.
   */
  private static byte[] versionOf(Draft key, byte[] contents) {

    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(contextOf(key));
      return digest.digest(contents);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  private static byte[] contextOf(Draft key) {
    ByteWriter context = new ByteWriter();
    RowCodec.writeVector(context, key.original().context());
    return context.toByteArray();
  }

  /** Yields the context of the destination. */
  private record Look() implements CommandUpdate.OfElements {
    @Override
    public UpdateResult execute(WorkingSet keys) {
      return new Continued(contextOf(keys.drafts().get(0)));
    }

    @Override
    public Access access() {
      return Access.QUERY;
    }

    @Override
    public byte[] encode() {
      return LOOK.begin(0).finish();
    }
  }

  /** Yields the version and the contents of the source. */
  private record Read() implements CommandUpdate.OfElements {
    @Override
    public UpdateResult execute(WorkingSet keys) {

      Draft key = keys.drafts().get(0);
      if (key.type() == Draft.NONE) {
        return new Done(RenameUpdate.NO_SUCH_KEY);
      } else if (key.reading().isConflict()) {
        return new Done(KeyUpdate.conflict(key.reading().live().size()));
      } else if (!CopyElementsUpdate.fitsOneStep(key, List.of(key.key()))) {
        return new Done(TOO_LARGE);
      }
      byte[] contents = Contents.of(key);
      return new Continued(
          new ByteWriter().writeBytes(versionOf(key, contents)).writeBytes(contents).finish());
    }

    @Override
    public Access access() {
      return Access.QUERY;
    }

    @Override
    public byte[] encode() {
      return READ.begin(0).finish();
    }
  }

  /** Overwrites the destination, unless somebody else has: perhaps by the same RENAME. */
  private record Put(byte[] contents, byte[] context) implements CommandUpdate.OfElements {
    @Override
    public UpdateResult execute(WorkingSet keys) {
      List<Event> events = keys.events();

      if (!Arrays.equals(context, contextOf(keys.drafts().get(0)))) {
        return new Changed();
      }
      Contents.put(contents, keys.drafts().get(0));
      if (events != null) {
        events.addAll(List.of(KeyEvent.NEW.of(0), KeyEvent.RENAME_TO.of(0)));
      }
      return new Done(Reply.OK);
    }

    @Override
    public int valueBytes() {
      return contents.length;
    }

    @Override
    public byte[] encode() {
      return PUT.begin(2 * Integer.BYTES + contents.length + context.length)
          .writeBytes(contents)
          .writeBytes(context)
          .finish();
    }
  }

  /** Removes the source if it is still of this version. */
  private record Remove(byte[] version) implements CommandUpdate.OfElements {
    @Override
    public UpdateResult execute(WorkingSet keys) {
      List<Event> events = keys.events();

      Draft key = keys.drafts().get(0);
      if (key.reading().live().size() != 1
          || !Arrays.equals(version, versionOf(key, Contents.of(key)))) {
        return new Changed();
      }
      Contents.remove(key);
      if (events != null) {
        events.add(KeyEvent.RENAME_FROM.of(0));
      }
      return new Done(Reply.OK);
    }

    @Override
    public byte[] encode() {
      return REMOVE.begin(Integer.BYTES + version.length).writeBytes(version).finish();
    }
  }
}
