package io.cartwheel.resp.rdb;

import io.cartwheel.resp.protocol.RedisNumbers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.ListIterator;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * Some entries as Redis keeps them: a base ID, and a {@link Listpack} of
 *
 * <pre>
 * living, deleted, n, n common fields, 0
 * for each entry: flags, ID minus base (two numbers), n values, how many items these were
 *     or without the common fields: flags, ID minus base, m, m fields and values, how many
 * </pre>
 */
final class StreamNode {
  private static final int DELETED = 1;
  private static final int COMMON_FIELDS = 2;

  private final ListIterator<byte[]> items;
  private final long offset;

  private StreamNode(List<byte[]> items, long offset) {
    this.items = items.listIterator();
    this.offset = offset;
  }

  /** Of one entry or more. */
  static void write(List<Part.StreamEntry> entries, RdbOutput out) {
    EntryId base = entries.get(0).id();
    List<byte[]> common = everyOther(entries.get(0).fields(), 0);
    List<byte[]> items = new ArrayList<>();
    add(items, entries.size(), 0, common.size());
    items.addAll(common);
    add(items, 0);
    for (Part.StreamEntry entry : entries) {
      long before = items.size();
      List<byte[]> fields = entry.fields();
      boolean isCommon = Arrays.deepEquals(common.toArray(), everyOther(fields, 0).toArray());
      add(
          items,
          isCommon ? COMMON_FIELDS : 0,
          entry.id().millis() - base.millis(),
          entry.id().sequence() - base.sequence());
      if (!isCommon) {
        add(items, fields.size() / 2);
      }
      items.addAll(isCommon ? everyOther(fields, 1) : fields);
      add(items, items.size() - before);
    }
    out.string(base.bytes()).string(Listpack.encode(items));
  }

  private static List<byte[]> everyOther(List<byte[]> all, int first) {
    return IntStream.range(0, all.size() / 2).mapToObj(i -> all.get(2 * i + first)).toList();
  }

  private static void add(List<byte[]> items, long... numbers) {
    for (long number : numbers) {
      items.add(RdbInput.digits(number));
    }
  }

  /** The entries of the next node that are not deleted; none while the input is skipping. */
  static List<Part.StreamEntry> read(RdbInput in) throws IOException {
    long offset = in.offset();
    byte[] base = in.string();
    StreamNode node = new StreamNode(in.packed(Listpack::decode), offset);
    if (in.isSkipping()) {
      return List.of();
    }
    node.require(base.length == EntryId.BYTES);
    return node.entries(EntryId.of(base));
  }

  private List<Part.StreamEntry> entries(EntryId base) throws RdbException {
    long living = number();
    long deleted = number();
    List<byte[]> common = new ArrayList<>();
    for (long left = number(); left != 0; left--) {
      common.add(next());
    }
    require(number() == 0);
    List<Part.StreamEntry> entries = new ArrayList<>();
    while (items.hasNext()) {
      long before = items.nextIndex();
      long flags = number();
      EntryId id = new EntryId(base.millis() + number(), base.sequence() + number());
      boolean isCommon = (flags & COMMON_FIELDS) != 0;
      long count = isCommon ? common.size() : number();
      List<byte[]> fields = new ArrayList<>();
      while (fields.size() / 2 < count) {
        fields.add(isCommon ? common.get(fields.size() / 2) : next());
        fields.add(next());
      }
      require(count > 0 && items.nextIndex() - before == number());
      if ((flags & DELETED) == 0) {
        entries.add(new Part.StreamEntry(id, fields));
      } else {
        deleted--;
      }
    }
    require(living == entries.size() && deleted == 0);
    return entries;
  }

  private byte[] next() throws RdbException {
    require(items.hasNext());
    return items.next();
  }

  private long number() throws RdbException {
    OptionalLong number = RedisNumbers.parseLong(next());
    require(number.isPresent());
    return number.getAsLong();
  }

  private void require(boolean condition) throws RdbException {
    if (!condition) {
      throw new RdbException(offset, "a damaged node of a stream");
    }
  }
}
