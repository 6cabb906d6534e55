package io.cartwheel.resp.command.collection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.EncodingLimits;
import java.util.Arrays;

/**
 * A command as it travels.
 *
 * @param name its full one, in lower case
 * @param places of each key among its words, repeats included, among the keys of the request; -1 if
 *     the request lacks it
 * @param protocolVersion of the client, 2 or 3
 * @param limits of the client's node
 */
record Invocation(
    String name,
    byte[][] argv,
    int[] places,
    int protocolVersion,
    EncodingLimits limits,
    boolean isInTransaction) {
  int sizeBytes() {
    long bytes = 17L + name.length() + (long) Integer.BYTES * (places.length + argv.length);
    for (byte[] word : argv) {
      bytes += word.length;
    }
    return (int) Math.min(bytes, Integer.MAX_VALUE);
  }

  Invocation inTransaction() {
    return new Invocation(name, argv, places, protocolVersion, limits, true);
  }

  /** The same command with the words of fewer keys. */
  Invocation withKeys(byte[][] words, int[] theirPlaces) {
    return new Invocation(name, words, theirPlaces, protocolVersion, limits, isInTransaction);
  }

  Invocation withWords(byte[][] words) {
    return new Invocation(name, words, places, protocolVersion, limits, isInTransaction);
  }

  ByteWriter write(ByteWriter out) {
    out.writeBytes(name.getBytes(ISO_8859_1)).writeInt(argv.length);
    for (byte[] word : argv) {
      out.writeBytes(word);
    }
    out.writeInt(places.length);
    for (int place : places) {
      out.writeInt(place);
    }
    boolean hasOwnLimits = !limits.equals(EncodingLimits.DEFAULT);
    out.writeBoolean(hasOwnLimits);
    if (hasOwnLimits) {
      limits.values().forEach(out::writeLong);
    }
    return out.writeByte(protocolVersion).writeBoolean(isInTransaction);
  }

  static Invocation read(ByteReader in) {
    String name = new String(in.readBytes(), ISO_8859_1);
    byte[][] argv = new byte[in.readSize()][];
    Arrays.setAll(argv, i -> in.readBytes());
    int[] places = new int[in.readSize()];
    Arrays.setAll(places, i -> in.readInt());
    EncodingLimits limits =
        !in.readBoolean() ? EncodingLimits.DEFAULT : EncodingLimits.of(setting -> in.readLong());
    return new Invocation(name, argv, places, in.readByte(), limits, in.readBoolean());
  }
}
