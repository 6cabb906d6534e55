package io.cartwheel.resp.command.keys;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.resp.command.argument.OneSlot;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
  static final Opcode PUT = new Opcode(74, in -> new Put(in.bytes(), in.bytes()));
  static final Opcode REMOVE = new Opcode(75, in -> new Remove(in.bytes()));
  static final Opcode LOOK = new Opcode(76, in -> new Look());

  /** A key that is written without a pause would be copied for ever. */
  private static final int MOST_ATTEMPTS = 8;

  private static final Reply.Error RESTLESS =
      new Reply.Error("ERR the keys kept changing while one was copied to another slot");
  private static final Reply TOO_LARGE =
      new Reply.Error(OneSlot.CROSS_SLOT.text() + ", and the source is too large for one step");

  /** A transaction is given both keys, and refuses them. */
  Plan plan() {
    return new Plan.Steps(
        new Plan.Write(target, new Look()),
        this::onLooked,
        new Plan.Write(List.of(source, target), new RenameUpdate(true), null, 0));
  }

  private Plan onLooked(Reply reply) {
    return reply instanceof Reply.Bulk context
        ? new Plan.Steps(new Plan.Write(source, new Read()), read -> onRead(read, context.bytes()))
        : ending(reply, hasWritten);
  }

  private Plan onRead(Reply reply, byte[] targetContext) {
    if (!(reply instanceof Reply.Array read)) {
      return ending(reply, hasWritten);
    }
    byte[] version = ((Reply.Bulk) read.items().get(0)).bytes();
    byte[] contents = ((Reply.Bulk) read.items().get(1)).bytes();
    return new Plan.Steps(
        new Plan.Write(target, new Put(contents, targetContext)), put -> onPut(put, version));
  }

  private Plan onPut(Reply reply, byte[] version) {
    return reply instanceof Reply.Error
        ? ending(reply, hasWritten)
        : new Plan.Steps(
            new Plan.Write(source, new Remove(version)), removed -> ending(removed, true));
  }

  private Plan ending(Reply reply, boolean isWritten) {
    if (reply.equals(RESTLESS) && attempt < MOST_ATTEMPTS) {
      return new RenameAcrossSlots(source, target, attempt + 1, isWritten).plan();
    }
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

  /** Answers the context of the destination. */
  private record Look() implements CommandUpdate.OfElements {
    @Override
    public byte[] run(List<Draft> keys, @Nullable List<Event> events) {
      return ReplyBytes.encode(Reply.bulk(contextOf(keys.get(0))));
    }

    @Override
    public boolean isQuery() {
      return true;
    }

    @Override
    public byte[] encode() {
      return LOOK.begin(0).toBytes();
    }
  }

  /** Answers the version and the contents of the source. */
  private record Read() implements CommandUpdate.OfElements {
    @Override
    public byte[] run(List<Draft> keys, @Nullable List<Event> events) {
      return ReplyBytes.encode(read(keys.get(0)));
    }

    private Reply read(Draft key) {
      if (key.type() == Draft.NONE) {
        return RenameUpdate.NO_SUCH_KEY;
      } else if (key.reading().isConflict()) {
        return KeyUpdate.conflict(key.reading().live().size());
      } else if (!CopyElementsUpdate.fitsOneStep(key, List.of(key.key()))) {
        return TOO_LARGE;
      }
      byte[] contents = Contents.of(key);
      return new Reply.Array(List.of(Reply.bulk(versionOf(key, contents)), Reply.bulk(contents)));
    }

    @Override
    public boolean isQuery() {
      return true;
    }

    @Override
    public byte[] encode() {
      return READ.begin(0).toBytes();
    }
  }

  /** Overwrites the destination, unless somebody else has: perhaps by the same RENAME. */
  private record Put(byte[] contents, byte[] context) implements CommandUpdate.OfElements {
    @Override
    public byte[] run(List<Draft> keys, @Nullable List<Event> events) {
      if (!Arrays.equals(context, contextOf(keys.get(0)))) {
        return ReplyBytes.encode(RESTLESS);
      }
      Contents.put(contents, keys.get(0));
      if (events != null) {
        events.addAll(List.of(KeyEvent.NEW.of(0), KeyEvent.RENAME_TO.of(0)));
      }
      return ReplyBytes.encode(Reply.OK);
    }

    @Override
    public int valueBytes() {
      return contents.length;
    }

    @Override
    public byte[] encode() {
      return PUT.begin(2 * Integer.BYTES + contents.length + context.length)
          .bytes(contents)
          .bytes(context)
          .toBytes();
    }
  }

  /** Removes the source if it is still of this version. */
  private record Remove(byte[] version) implements CommandUpdate.OfElements {
    @Override
    public byte[] run(List<Draft> keys, @Nullable List<Event> events) {
      Draft key = keys.get(0);
      if (key.reading().live().size() != 1
          || !Arrays.equals(version, versionOf(key, Contents.of(key)))) {
        return ReplyBytes.encode(RESTLESS);
      }
      Contents.remove(key);
      if (events != null) {
        events.add(KeyEvent.RENAME_FROM.of(0));
      }
      return ReplyBytes.encode(Reply.OK);
    }

    @Override
    public byte[] encode() {
      return REMOVE.begin(Integer.BYTES + version.length).bytes(version).toBytes();
    }
  }
}
