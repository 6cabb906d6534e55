package io.cartwheel.resp.command.collection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.update.FieldReader;
import io.cartwheel.resp.command.update.FieldWriter;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * A command as it travels.
 *
 * @param name its full one, in lower case
 * @param places of each key among its words, repeats included, among the keys of the request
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

  /** For a request that has only the keys at these ascending places; the others get -1. */
  Invocation onKeys(List<Integer> kept) {
    int[] among =
        Arrays.stream(places)
            .map(place -> Math.max(-1, Collections.binarySearch(kept, place)))
            .toArray();
    return new Invocation(name, argv, among, protocolVersion, limits, isInTransaction);
  }

  /** The same command with one key, and no other words. */
  Invocation withOnly(Key key) {
    return new Invocation(
        name,
        new byte[][] {argv[0], key.bytes()},
        new int[1],
        protocolVersion,
        limits,
        isInTransaction);
  }

  Invocation withWords(byte[][] words) {
    return new Invocation(name, words, places, protocolVersion, limits, isInTransaction);
  }

  FieldWriter write(FieldWriter out) {
    out.bytes(name.getBytes(ISO_8859_1)).i32(argv.length);
    for (byte[] word : argv) {
      out.bytes(word);
    }
    out.i32(places.length);
    for (int place : places) {
      out.i32(place);
    }
    boolean hasOwnLimits = !limits.equals(EncodingLimits.DEFAULT);
    out.u8(hasOwnLimits ? 1 : 0);
    if (hasOwnLimits) {
      limits.values().forEach(out::i64);
    }
    return out.u8(protocolVersion).u8(isInTransaction ? 1 : 0);
  }

  static Invocation read(FieldReader in) {
    String name = new String(in.bytes(), ISO_8859_1);
    byte[][] argv = new byte[in.count()][];
    Arrays.setAll(argv, i -> in.bytes());
    int[] places = new int[in.count()];
    Arrays.setAll(places, i -> in.i32());
    EncodingLimits limits =
        in.u8() == 0 ? EncodingLimits.DEFAULT : EncodingLimits.of(setting -> in.i64());
    return new Invocation(name, argv, places, in.u8(), limits, in.u8() != 0);
  }
}
