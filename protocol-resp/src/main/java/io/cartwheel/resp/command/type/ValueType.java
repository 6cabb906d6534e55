package io.cartwheel.resp.command.type;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.resp.transfer.ValueDigest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A type whose value is one byte string, and one {@link Part.Text} in the RDB format. */
public abstract non-sealed class ValueType extends DataType {
  private final String noun;
  private final String readCommand;

  ValueType(KeyType keyType, ValueKind rdbKind, String noun, String readCommand) {
    super(keyType, rdbKind);
    this.noun = noun;
    this.readCommand = readCommand;
  }

  /** What error messages call a value. */
  public final String noun() {
    return noun;
  }

  /** Takes a key, and returns its value; with CONTEXT, a token and all concurrent values. */
  public final String readCommand() {
    return readCommand;
  }

  @Override
  public Reply dump(Draft key) {
    return payloadOf(key.reading().live().get(0));
  }

  final Reply payloadOf(Sibling value) {
    return Reply.bulk(DumpPayload.encode(rdbKind(), List.of(new Part.Text(value.value()))));
  }

  /** What is stored for a value from another server; null if it is malformed or grows too long. */
  public abstract byte @Nullable [] storedForm(byte[] value, int maxBytes);

  /** Whether a value from a backup may be stored as it is. */
  public abstract boolean isStoredForm(byte[] value);

  @Override
  public void digest(Part part, ValueDigest digest) {
    byte[] stored = storedForm(((Part.Text) part).bytes(), Integer.MAX_VALUE);
    if (stored == null) {
      digest.reject("a " + noun + " that Cartwheel cannot store");
    } else {
      digest.addValue(stored, stored.length);
    }
  }
}
