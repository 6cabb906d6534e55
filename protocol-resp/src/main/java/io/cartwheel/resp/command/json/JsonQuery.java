package io.cartwheel.resp.command.json;

import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.Coded;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.ResultSizes;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.json.JsonException;
import io.cartwheel.resp.json.WorkBudget;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/**
 * A read of one document. The client's node answers it if the document is small or at hand.
 * Otherwise it travels to the key's coordinator, so that the document need not.
 *
 * @param maxBytes of a document
 */
record JsonQuery(JsonRead read, int protocolVersion, long maxBytes, byte[][] argv)
    implements CommandUpdate {
  static final UpdateCode OPCODE = new UpdateCode(181, JsonQuery::decode);

  Reply replyTo(Reading reading) {
    if (read == JsonRead.MGET && !isDocument(reading)) {
      return Reply.NULL;
    }
    WorkBudget budget = new WorkBudget();
    try {
      byte[] document = JsonInvocation.documentOf(reading, budget);
      return read.run(
          new JsonInvocation(argv, protocolVersion, maxBytes, budget, document).readOnly());
    } catch (ReplyException e) {
      return e.reply();
    } catch (JsonException e) {
      return JsonReplies.of(e);
    }
  }

  static boolean isDocument(Reading reading) {
    return reading.exists() && reading.live().get(0).type() == Sibling.JSON;
  }

  /** A reply can be longer than any document, and than a message. Then the document is sent. */
  @Override
  public UpdateResult execute(WorkingSet keys) {
    Reading reading = keys.reading(0);
    Reply reply = replyTo(reading);
    return ResultSizes.of(reply) > maxBytes
        ? new UpdateResult.Read(reading)
        : new UpdateResult.Done(reply);
  }

  @Override
  public Traits traits() {
    return Traits.QUERY;
  }

  @Override
  public int valueBytes() {
    int bytes = 0;
    for (byte[] word : argv) {
      bytes += word.length;
    }
    return bytes;
  }

  @Override
  public byte[] encode() {
    return OPCODE
        .begin(valueBytes() + 32)
        .writeByte(read.code())
        .writeByte(protocolVersion)
        .writeVarint(maxBytes)
        .writeList(List.of(argv), ByteWriter::writeBytes)
        .finish();
  }

  private static JsonQuery decode(ByteReader in) {
    return new JsonQuery(
        Coded.of(JsonRead.values(), in.readByte()),
        in.readByte(),
        in.readVarint(),
        in.readList(ByteReader::readBytes).toArray(byte[][]::new));
  }
}
