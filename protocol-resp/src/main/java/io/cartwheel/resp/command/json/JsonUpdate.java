package io.cartwheel.resp.command.json;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.Coded;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.ValueUpdate;
import io.cartwheel.resp.json.JsonException;
import io.cartwheel.resp.json.WorkBudget;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * A write of documents; an error leaves all its keys as they are. Paths and values are parsed only
 * at the coordinator, so they are parsed once, and a waiting update holds nothing but its words.
 *
 * @param maxBytes of a document
 * @param targets in the order of the keys of the request
 */
record JsonUpdate(JsonWrite write, int protocolVersion, long maxBytes, List<Target> targets)
    implements ValueUpdate {
  static final UpdateCode OPCODE = new UpdateCode(180, JsonUpdate::read);

  /**
   * @param newExpiryMillis of a key that does not exist yet
   * @param calls the command's words; for JSON.MSET, those of a JSON.SET for each triple of this
   *     key
   */
  record Target(long newExpiryMillis, List<byte[][]> calls) {}

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    WorkBudget budget = new WorkBudget();
    List<Change> changes = new ArrayList<>(targets.size());
    Reply reply = Reply.OK;
    try {
      for (int key = 0; key < targets.size(); key++) {
        KeyUpdate.Outcome outcome = edit(targets.get(key), current.get(key), budget);
        changes.add(outcome.change());
        reply = outcome.reply();
      }
      return new Decision(changes, reply);
    } catch (ReplyException e) {
      return ValueUpdate.unchanged(current, e.reply());
    } catch (JsonException e) {
      return ValueUpdate.unchanged(current, JsonReplies.of(e));
    }
  }

  private KeyUpdate.Outcome edit(Target target, Reading reading, WorkBudget budget)
      throws ReplyException {
    byte[] document = JsonInvocation.documentOf(reading, budget);
    long expiryMillis =
        document == null ? target.newExpiryMillis : reading.live().get(0).expiryMillis();
    Change change = Change.NONE;
    Reply reply = Reply.OK;
    for (byte[][] argv : target.calls) {
      JsonInvocation in = new JsonInvocation(argv, protocolVersion, maxBytes, budget, document);
      reply = write.run(in);
      if (reply instanceof Reply.Error) {
        throw new ReplyException(reply);
      } else if (in.isChanged()) {
        document = in.document();
        change =
            document == null ? Change.DELETE : new Change.Put(document, Sibling.JSON, expiryMillis);
      }
    }
    return new KeyUpdate.Outcome(change, reply);
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(write.event);
  }

  @Override
  public List<Event> events(List<Reading> current, Decision decision, long nowMillis) {
    return decision.changes().get(0) instanceof Change.Delete
        ? List.of(write.event.of(0))
        : ValueUpdate.super.events(current, decision, nowMillis);
  }

  @Override
  public int valueBytes() {
    int bytes = 0;
    for (Target target : targets) {
      for (byte[][] argv : target.calls) {
        for (byte[] word : argv) {
          bytes += word.length;
        }
      }
    }
    return bytes;
  }

  @Override
  public byte[] encode() {
    return OPCODE
        .begin(valueBytes() + 32 * targets.size())
        .writeByte(write.code())
        .writeByte(protocolVersion)
        .writeVarint(maxBytes)
        .writeList(targets, JsonUpdate::writeTarget)
        .finish();
  }

  private static void writeTarget(ByteWriter out, Target target) {
    out.writeLong(target.newExpiryMillis)
        .writeList(target.calls, (to, argv) -> to.writeList(List.of(argv), ByteWriter::writeBytes));
  }

  private static JsonUpdate read(ByteReader in) {
    return new JsonUpdate(
        Coded.of(JsonWrite.values(), in.readByte()),
        in.readByte(),
        in.readVarint(),
        in.readList(JsonUpdate::readTarget));
  }

  private static Target readTarget(ByteReader in) {
    return new Target(
        in.readLong(),
        in.readList(call -> call.readList(ByteReader::readBytes).toArray(byte[][]::new)));
  }
}
