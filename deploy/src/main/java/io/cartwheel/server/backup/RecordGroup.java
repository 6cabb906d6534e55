package io.cartwheel.server.backup;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.backup.KeyPart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The records that a restore judges together: all siblings of a string or JSON document, oldest
 * first, or one part of a collection. No segment ends within a group.
 *
 * @param parts the same records, decoded
 */
record RecordGroup(List<StoredPart> records, List<KeyPart> parts) {
  @FunctionalInterface
  interface Visitor {
    /** Takes the index of the group's first record in its segment. */
    void visit(int index, RecordGroup group) throws IOException;
  }

  /** Visits the groups of a segment that the options select, as the target gets them. */
  static void forEach(ByteReader segment, RestoreOptions options, Visitor visitor)
      throws IOException {
    for (int index = 0; segment.remaining() > 0; index++) {
      StoredPart first = options.toWrite(StoredPart.read(segment));
      if (first != null) {
        RecordGroup group = beginningWith(first, segment);
        visitor.visit(index, group);
        index += group.records.size() - 1;
      }
    }
  }

  private static RecordGroup beginningWith(StoredPart first, ByteReader segment) {
    List<StoredPart> records = new ArrayList<>(1);
    List<KeyPart> parts = new ArrayList<>(1);
    for (StoredPart next = first; true; next = StoredPart.read(segment)) {
      KeyPart part = KeyPart.decode(next.part());
      records.add(new StoredPart(first.database(), first.key(), next.part()));
      parts.add(part);
      if (!part.isValue() || part.isLast()) {
        return new RecordGroup(records, parts);
      }
    }
  }

  /** The same key with other siblings. */
  RecordGroup with(List<KeyPart> siblings) {
    List<KeyPart> placed = new ArrayList<>();
    for (KeyPart sibling : siblings) {
      placed.add(sibling.placed(placed.isEmpty(), placed.size() == siblings.size() - 1));
    }
    return new RecordGroup(placed.stream().map(first()::with).toList(), placed);
  }

  StoredPart first() {
    return records.get(0);
  }

  /** Of siblings, the one that shows where only the newest does. */
  KeyPart last() {
    return parts.get(parts.size() - 1);
  }

  boolean hasSiblings() {
    return parts.size() > 1;
  }

  /** Whether all its siblings have expired, or its collection has. */
  boolean hasExpired(long nowMillis) {
    return parts.stream().noneMatch(part -> isLive(part.expiryMillis(), nowMillis));
  }

  static boolean isLive(long expiryMillis, long nowMillis) {
    return expiryMillis == Sibling.NO_EXPIRY || expiryMillis > nowMillis;
  }

  KeySizes sizes() {
    KeySizes sizes = KeySizes.NONE;
    for (int i = 0; i < parts.size(); i++) {
      sizes = sizes.plus(records.get(i), parts.get(i));
    }
    return sizes;
  }
}
