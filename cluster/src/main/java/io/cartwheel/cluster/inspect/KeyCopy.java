package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.message.RingCodec;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import java.util.OptionalLong;

/**
 * What one node holds of a key.
 *
 * @param versions the key's row without its values
 * @param previews one for each sibling of the row
 * @param hintsFor the nodes for which it keeps the row, or one of the key's elements
 * @param elementsDigest of a collection's live elements, if the node has told it
 */
public record KeyCopy(
    Row versions, List<Preview> previews, List<NodeName> hintsFor, OptionalLong elementsDigest) {
  private static final int PREVIEW_BYTES = 256;

  /** The values of further siblings are left out, so that the answer fits into a message. */
  private static final int MAX_PREVIEWS = 100;

  /** The beginning of a value, and its whole length. */
  public record Preview(byte[] prefix, int length) {}

  static KeyCopy of(Row row, List<NodeName> hintsFor) {
    Preview[] previews = new Preview[row.count()];
    for (int i = 0; i < previews.length; i++) {
      Sibling sibling = row.sibling(i);
      int shown = i < MAX_PREVIEWS ? Math.min(PREVIEW_BYTES, sibling.valueBytes()) : 0;
      byte[] prefix = shown == 0 ? new byte[0] : sibling.blocks().read(0, shown);
      previews[i] = new Preview(prefix, sibling.valueBytes());
    }
    return new KeyCopy(row.versionsOnly(), List.of(previews), hintsFor, OptionalLong.empty());
  }

  KeyCopy withDigest(long digest) {
    return new KeyCopy(versions, previews, hintsFor, OptionalLong.of(digest));
  }

  boolean isCollection() {
    return versions.siblings().stream().anyMatch(Sibling::isCollection);
  }

  /** Without the digest, which is asked for separately. */
  byte[] encode() {
    ByteWriter out = new ByteWriter();
    RowCodec.write(out, versions);
    return out.writeList(previews, (to, one) -> to.writeBytes(one.prefix).writeVarint(one.length))
        .writeList(hintsFor, RingCodec::writeName)
        .finish();
  }

  static KeyCopy read(ByteReader in) {
    Row versions = RowCodec.read(in);
    List<Preview> previews =
        in.readList(one -> new Preview(one.readBytes(), one.readVarint(Integer.MAX_VALUE)));
    if (previews.size() != versions.count()) {
      throw new MalformedException(previews.size() + " values of " + versions.count());
    }
    return new KeyCopy(versions, previews, in.readList(RingCodec::readName), OptionalLong.empty());
  }
}
