package io.cartwheel.resp.command.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.Args;
import java.util.Arrays;
import java.util.List;

/**
 * A call of a script as it travels.
 *
 * @param words its KEYS, then its ARGV
 */
record ScriptCall(
    Source source, List<byte[]> words, int keyCount, boolean isReadOnly, Caller caller) {
  /** Its KEYS, with any repeats. */
  List<Key> keys() {
    return words.subList(0, keyCount).stream()
        .map(name -> new Key(caller.database(), name))
        .toList();
  }

  ScriptCall digestOnly() {
    return new ScriptCall(source.digestOnly(), words, keyCount, isReadOnly, caller);
  }

  long sizeBytes() {
    return 64
        + caller.sizeBytes()
        + source.body().length
        + source.function().length()
        + words.stream().mapToLong(word -> (long) Integer.BYTES + word.length).sum();
  }

  ByteWriter write(ByteWriter out) {
    out.writeBytes(source.sha().getBytes(ISO_8859_1))
        .writeBytes(source.body())
        .writeBytes(source.function().getBytes(ISO_8859_1))
        .writeInt(words.size());
    words.forEach(out::writeBytes);
    caller.write(out.writeInt(keyCount).writeBoolean(isReadOnly));
    return out;
  }

  static ScriptCall read(ByteReader in) {
    Source source =
        new Source(Args.text(in.readBytes()), in.readBytes(), Args.text(in.readBytes()));
    byte[][] words = new byte[in.readSize()][];
    Arrays.setAll(words, i -> in.readBytes());
    return new ScriptCall(source, List.of(words), in.readInt(), in.readBoolean(), Caller.read(in));
  }
}
