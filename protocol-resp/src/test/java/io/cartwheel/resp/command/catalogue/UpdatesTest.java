package io.cartwheel.resp.command.catalogue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.resp.command.bitmap.CombineBitsUpdate;
import io.cartwheel.resp.command.bitmap.FieldOperation;
import io.cartwheel.resp.command.bitmap.FieldOperation.Action;
import io.cartwheel.resp.command.bitmap.FieldOperation.Overflow;
import io.cartwheel.resp.command.bitmap.FieldsUpdate;
import io.cartwheel.resp.command.dump.RestoreUpdate;
import io.cartwheel.resp.command.hyperloglog.MergeUpdate;
import io.cartwheel.resp.command.hyperloglog.Observation;
import io.cartwheel.resp.command.hyperloglog.ObserveUpdate;
import io.cartwheel.resp.command.keys.CopyUpdate;
import io.cartwheel.resp.command.keys.RenameUpdate;
import io.cartwheel.resp.command.script.PooledThreads;
import io.cartwheel.resp.command.strings.AppendUpdate;
import io.cartwheel.resp.command.strings.BoundedIncrement;
import io.cartwheel.resp.command.strings.BoundedIncrementUpdate;
import io.cartwheel.resp.command.strings.DeleteIfUpdate;
import io.cartwheel.resp.command.strings.GetDeleteUpdate;
import io.cartwheel.resp.command.strings.GetExpireUpdate;
import io.cartwheel.resp.command.strings.IncrementFloatUpdate;
import io.cartwheel.resp.command.strings.IncrementUpdate;
import io.cartwheel.resp.command.strings.SetAllUpdate;
import io.cartwheel.resp.command.strings.SetEachUpdate;
import io.cartwheel.resp.command.strings.SetIfUpdate;
import io.cartwheel.resp.command.strings.SetRangeUpdate;
import io.cartwheel.resp.command.strings.SetUpdate;
import io.cartwheel.resp.command.strings.ValueCondition;
import io.cartwheel.resp.command.update.DeleteUpdate;
import io.cartwheel.resp.command.update.ExpireUpdate;
import io.cartwheel.resp.command.update.PersistUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.command.update.Updates;
import io.cartwheel.resp.command.update.ValueUpdate;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.RespEncoder;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class UpdatesTest {
  private static final byte[] VALUE = "value".getBytes(ISO_8859_1);
  private static final long NOW = 1000;

  private final Updates updates = Commands.forNode(new PooledThreads()).updates();

  static List<ValueUpdate> all() {
    return List.of(
        new SetUpdate(0, 5000, VALUE),
        new SetUpdate(SetUpdate.GET | SetUpdate.KEEP_TTL, Sibling.NO_EXPIRY, new byte[0]),
        DeleteUpdate.ALL,
        new DeleteUpdate(
            VersionVector.of(new Dot(-7, 3), 0).join(VersionVector.of(new Dot(9, 1), 0))),
        new GetDeleteUpdate(),
        new GetExpireUpdate(Long.MAX_VALUE),
        new AppendUpdate(VALUE, 5000, 100),
        new SetRangeUpdate(3, VALUE, Sibling.NO_EXPIRY, 100),
        new IncrementUpdate(Long.MIN_VALUE, 5000),
        new IncrementFloatUpdate("1.5".getBytes(ISO_8859_1), 5000),
        new BoundedIncrementUpdate(
            new BoundedIncrement.OfIntegers(7, -1, 12), BoundedIncrementUpdate.SATURATES, 5000),
        new BoundedIncrementUpdate(
            new BoundedIncrement.OfFloats(new byte[] {'2'}, new byte[0], new byte[] {'9'}, true),
            BoundedIncrementUpdate.SETS_EXPIRY,
            5000),
        new ExpireUpdate(ExpireUpdate.IF_LATER, -5),
        new PersistUpdate(),
        new SetAllUpdate(List.of(new SetAllUpdate.Item(VALUE, 5000)), true),
        new SetAllUpdate(List.of(new SetAllUpdate.Item(VALUE, 5000)), false),
        new CopyUpdate(true),
        new RenameUpdate(false, false),
        new RenameUpdate(false, true),
        new RestoreUpdate(true, 5000, VALUE, 100),
        new FieldsUpdate(
            List.of(
                new FieldOperation(Action.GET, 3, 64, true, 0, Overflow.WRAP),
                new FieldOperation(Action.INCRBY, 9, 7, false, -5, Overflow.FAIL)),
            false,
            5000),
        new CombineBitsUpdate(CombineBitsUpdate.Operator.XOR, List.of(0, 0, 0), 5000),
        new ObserveUpdate(List.of(new Observation(16383, 51), new Observation(0, 1)), 5000),
        new MergeUpdate(5000),
        new SetIfUpdate(
            new ValueCondition(ValueCondition.Kind.IFNE, VALUE),
            new SetUpdate(SetUpdate.GET, 5000, VALUE)),
        new DeleteIfUpdate(new ValueCondition(ValueCondition.Kind.IFEQ, VALUE)),
        new SetEachUpdate(List.of(new SetUpdate(SetUpdate.IF_EXISTS, 5000, VALUE))));
  }

  private static Reading reading(String value) {
    if (value == null) {
      return Reading.NOTHING;
    }
    Dot dot = new Dot(9, 1);
    Sibling sibling =
        new Sibling(
            dot,
            1,
            Sibling.NO_EXPIRY,
            Sibling.STRING,
            Sibling.Form.VALUE,
            value.getBytes(ISO_8859_1),
            new RequestId(1, 1),
            false);
    return new Reading(VersionVector.of(dot, 1), List.of(sibling));
  }

  @ParameterizedTest
  @MethodSource("all")
  void whatIsDecoded_decidesAsWhatWasEncoded(ValueUpdate update) {
    ValueUpdate decoded = (ValueUpdate) updates.decode(update.encode());
    assertEquals(update.getClass(), decoded.getClass());
    for (String value : Arrays.asList(null, "10", "text")) {
      boolean hasTwoKeys = update instanceof CopyUpdate || update instanceof RenameUpdate;
      List<Reading> current = Collections.nCopies(hasTwoKeys ? 2 : 1, reading(value));
      ValueUpdate.Decision expected = update.decide(current, NOW);
      ValueUpdate.Decision actual = decoded.decide(current, NOW);
      assertArrayEquals(
          RespEncoder.encode(expected.reply(), 3), RespEncoder.encode(actual.reply(), 3));
      assertEquals(text(expected.changes().get(0)), text(actual.changes().get(0)));
    }
  }

  private static byte[] encode(Reply reply) {
    UpdateResult result = new UpdateResult.Done(reply);
    byte[] bytes = DeleteUpdate.ALL.results().encode(result);
    assertEquals(bytes.length, DeleteUpdate.ALL.results().sizeOf(result));
    return bytes;
  }

  private static Reply decode(byte[] bytes) {
    return DeleteUpdate.ALL.results().decode(bytes).reply();
  }

  private static String text(Update.Change change) {
    if (change instanceof Update.Change.Edit edit) {
      return Arrays.toString(edit.value().toBytes()) + edit.expiryMillis();
    }
    return change instanceof Update.Change.Put put
        ? new String(put.value(), ISO_8859_1) + " until " + put.expiryMillis()
        : change.toString();
  }

  @ParameterizedTest
  @MethodSource("all")
  void damagedBytes_areRefused(ValueUpdate update) {
    byte[] whole = update.encode();
    for (int length = 2; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThrows(IllegalArgumentException.class, () -> updates.decode(cut));
    }
    byte[] longer = Arrays.copyOf(whole, whole.length + 1);
    assertThrows(IllegalArgumentException.class, () -> updates.decode(longer));
    assertThrows(IllegalArgumentException.class, () -> updates.decode(new byte[0]));
  }

  @Test
  void opcodes_staySoThatNodesOfDifferentVersionsUnderstandEachOther() {
    Map<Integer, String> codes = new TreeMap<>();
    all().forEach(update -> codes.put((int) update.encode()[1], update.getClass().getSimpleName()));
    assertEquals(
        "{1=SetUpdate, 2=DeleteUpdate, 3=GetDeleteUpdate, 4=GetExpireUpdate, 5=AppendUpdate,"
            + " 6=SetRangeUpdate, 7=IncrementUpdate, 8=IncrementFloatUpdate, 9=ExpireUpdate,"
            + " 10=PersistUpdate, 11=SetAllUpdate, 12=CopyUpdate, 13=RenameUpdate,"
            + " 14=RestoreUpdate, 15=BoundedIncrementUpdate,"
            + " 30=FieldsUpdate, 31=CombineBitsUpdate,"
            + " 32=ObserveUpdate, 33=MergeUpdate, 34=SetIfUpdate, 35=DeleteIfUpdate,"
            + " 54=SetEachUpdate}",
        codes.toString());
    List<UpdateCode> twice = List.of(SetUpdate.OPCODE, SetUpdate.OPCODE);
    assertThrows(IllegalArgumentException.class, () -> new Updates(twice));
  }

  @Test
  void unknownUpdates_changeNothingAndAnswerAnError() {
    for (byte[] unknown : List.of(new byte[] {1, 99}, new byte[] {2, 1, 0})) {
      ValueUpdate.Decision decision =
          ((ValueUpdate) updates.decode(unknown)).decide(List.of(reading("1"), reading(null)), NOW);
      assertEquals(List.of(Update.Change.NONE, Update.Change.NONE), decision.changes());
      Reply.Error error = (Reply.Error) decision.reply();
      assertTrue(error.text().startsWith("ERR the coordinator of this key does not know"));
    }
  }

  @Test
  void plainUpdates_needNoValues() {
    Sibling bare = reading("1").live().get(0).versionOnly();
    Reading versions = new Reading(VersionVector.of(bare.dot(), 1), List.of(bare));
    assertEquals(
        Update.Change.DELETE, DeleteUpdate.ALL.decide(List.of(versions), NOW).changes().get(0));
    SetUpdate set = new SetUpdate(0, Sibling.NO_EXPIRY, VALUE);
    assertEquals(Reply.OK, set.decide(List.of(versions), NOW).reply());
  }

  @Test
  void replies_travel() {
    for (Reply reply :
        List.of(
            Reply.OK,
            Reply.NULL,
            Reply.ZERO,
            Reply.ONE,
            new Reply.Int(Long.MIN_VALUE),
            new Reply.Simple("none"),
            new Reply.Error("ERR caf\u00e9"),
            Reply.EMPTY_ARRAY,
            new Reply.Array(
                List.of(new Reply.Array(List.of(Reply.ONE, Reply.NULL)), Reply.OK, Reply.NULL)))) {
      assertEquals(reply, decode(encode(reply)));
    }
    byte[] bytes = {0, 13, 10, -1};
    Reply.Bulk bulk = (Reply.Bulk) decode(encode(new Reply.Bulk(bytes)));
    assertArrayEquals(bytes, bulk.bytes());
    assertThrows(IllegalArgumentException.class, () -> encode(new Reply.Push(List.of())));
    assertThrows(MalformedException.class, () -> decode(new byte[] {'?'}));
  }

  @Test
  void repliesOfBulksAlone_areEncodedAsIfTheyHadNotTravelled() {
    List<Reply> bulks =
        IntStream.of(0, 1, 9, 10, 99, 100, 12_345, 0)
            .mapToObj(length -> Reply.bulk("x".repeat(length)))
            .toList();
    for (Reply reply :
        List.of(new Reply.Array(bulks), new Reply.Map(bulks), new Reply.Set(bulks))) {
      byte[] bytes = encode(reply);
      Reply travelled = decode(bytes);

      assertArrayEquals(RespEncoder.encode(reply, 2), RespEncoder.encode(travelled, 2));
      assertArrayEquals(RespEncoder.encode(reply, 3), RespEncoder.encode(travelled, 3));
      assertArrayEquals(bytes, encode(travelled));
      for (int length : new int[] {bytes.length - 1, bytes.length - 9, bytes.length + 1}) {
        assertThrows(MalformedException.class, () -> decode(Arrays.copyOf(bytes, length)));
      }
    }
  }

  @Test
  void deleteThatWasCarriedOutBefore_saysSoOrDoesNotKnow() {
    UpdateResult again = new UpdateResult.Done(Reply.ZERO);
    assertEquals(Reply.ONE, DeleteUpdate.ALL.earlierResult(again).reply());
    // With a token it leaves a tombstone in any case.
    assertNull(new DeleteUpdate(VersionVector.of(new Dot(9, 1), 0)).earlierResult(again));
  }
}
