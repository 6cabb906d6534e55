package io.cartwheel.resp.rdb;

import io.cartwheel.resp.protocol.RedisNumbers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one value of any {@link RdbType}. It holds one unit in memory at a time: an element, a
 * packed sequence, or a node of a stream.
 */
public final class ValueReader implements Parts {
  /** What a node of a list may be. */
  private static final int PLAIN_NODE = 1;

  private static final int PACKED_NODE = 2;

  /** The tags of an array's elements that are followed by eight bytes, not by a string. */
  private static final int ARRAY_INTEGER = 1;

  private static final int ARRAY_DOUBLE = 2;

  /** These stand in place of the length of a score in decimal. */
  private static final int SCORE_NAN = 253;

  private static final int SCORE_INFINITY = 254;
  private static final int SCORE_NEGATIVE_INFINITY = 255;

  /** Redis has so many bits for the expiry of a field. */
  private static final int EXPIRY_BITS = 48;

  private final RdbInput in;
  private final RdbType type;
  private final ValueKind kind;
  private final long moduleId;
  private final @Nullable Parts moduleParts;
  private final @Nullable StreamDecoder stream;
  private final Queue<Part> ahead = new ArrayDeque<>();
  private final long leastExpiryMillis;
  private long unitsLeft;
  private boolean hasEnded;

  /**
   * @param in positioned at the value, after the type and any key
   */
  public ValueReader(RdbInput in, RdbType type) throws IOException {
    this.in = in;
    this.moduleId = type == RdbType.MODULE ? in.length() : 0;
    this.type = type;
    this.kind = type == RdbType.MODULE ? ValueKind.ofModule(moduleId) : type.kind();
    ModuleCodec codec = kind.moduleCodec();
    this.moduleParts = codec == null ? null : codec.reader(ModuleData.encodingOf(moduleId), in);
    this.stream = kind == ValueKind.STREAM ? new StreamDecoder(in, type) : null;
    this.leastExpiryMillis =
        type == RdbType.EXPIRING_HASH || type == RdbType.EXPIRING_HASH_LISTPACK
            ? in.signed(Long.BYTES)
            : 0;
    this.unitsLeft =
        switch (type) {
          case LIST, SET, HASH, ZSET, ZSET_TEXT_SCORES, LIST_ZIPLISTS, LIST_LISTPACKS -> in.count();
          case EXPIRING_HASH, VALKEY_EXPIRING_HASH -> in.count();
          default -> 1;
        };
  }

  public ValueKind kind() {
    return kind;
  }

  public RdbType type() {
    return type;
  }

  @Override
  public @Nullable Part next() throws IOException {
    while (ahead.isEmpty() && !hasEnded) {
      hasEnded = !readUnit();
      if (in.isSkipping()) {
        ahead.clear();
      }
      if (hasEnded) {
        in.endValue();
      }
    }
    return ahead.poll();
  }

  /** Moves the input to the end of the value without decoding the rest. */
  void skip() throws IOException {
    ahead.clear();
    if (!hasEnded) {
      in.startSkipping();
      next();
    }
  }

  /** Returns false if there was none left. */
  private boolean readUnit() throws IOException {
    if (stream != null) {
      return stream.readUnit(ahead);
    } else if (moduleParts != null) {
      Part part = moduleParts.next();
      return part != null && ahead.add(part);
    } else if (unitsLeft == 0) {
      return false;
    }
    unitsLeft--;
    switch (type) {
      case STRING, LIST, SET -> ahead.add(new Part.Text(in.string()));
      case ZSET -> addScored(in.string(), Double.longBitsToDouble(in.signed(Long.BYTES)));
      case ZSET_TEXT_SCORES -> addScored(in.string(), readTextScore());
      case HASH_ZIPMAP -> unpack(in.packed(Zipmap::decode));
      case HASH -> addField(in.string(), in.string(), Part.NO_EXPIRY);
      case EXPIRING_HASH -> {
        long later = in.length();
        addField(in.string(), in.string(), later == 0 ? 0 : leastExpiryMillis + later - 1);
      }
      case VALKEY_EXPIRING_HASH -> addField(in.string(), in.string(), readValkeyExpiry());
      case SET_INTSET -> unpack(in.packed(Intset::decode));
      case LIST_ZIPLIST, LIST_ZIPLISTS, HASH_ZIPLIST, ZSET_ZIPLIST ->
          unpack(in.packed(Ziplist::decode));
      case SET_LISTPACK, HASH_LISTPACK, ZSET_LISTPACK, EXPIRING_HASH_LISTPACK ->
          unpack(in.packed(Listpack::decode));
      case LIST_LISTPACKS -> {
        long node = in.length();
        in.require(node == PLAIN_NODE || node == PACKED_NODE, "an unknown kind of list node");
        unpack(node == PLAIN_NODE ? List.of(in.string()) : in.packed(Listpack::decode));
      }
      case MODULE -> skipModule();
      case ARRAY -> skipArray();
      default -> throw new AssertionError(type);
    }
    return true;
  }

  /** Before RDB version 8, a score is a length byte and decimal digits. */
  private double readTextScore() throws IOException {
    int length = in.u8();
    return switch (length) {
      case SCORE_NAN -> Double.NaN;
      case SCORE_INFINITY -> Double.POSITIVE_INFINITY;
      case SCORE_NEGATIVE_INFINITY -> Double.NEGATIVE_INFINITY;
      default -> RedisNumbers.parseDouble(in.raw(length)).orElse(Double.NaN);
    };
  }

  /** Valkey writes -1 for none, so its 0 is a time that has passed. */
  private long readValkeyExpiry() throws IOException {
    long millis = in.signed(Long.BYTES);
    return millis == -1 ? Part.NO_EXPIRY : millis == 0 ? 1 : millis;
  }

  private void unpack(List<byte[]> entries) throws IOException {
    int width =
        switch (kind) {
          case HASH -> type == RdbType.EXPIRING_HASH_LISTPACK ? 3 : 2;
          case ZSET -> 2;
          default -> 1;
        };
    in.require(entries.size() % width == 0, "an incomplete element");
    for (int i = 0; i < entries.size(); i += width) {
      byte[] first = entries.get(i);
      if (width == 1) {
        ahead.add(new Part.Text(first));
      } else if (kind == ValueKind.ZSET) {
        addScored(first, RedisNumbers.parseDouble(entries.get(i + 1)).orElse(Double.NaN));
      } else {
        addField(
            first,
            entries.get(i + 1),
            width == 3 ? RedisNumbers.parseLong(entries.get(i + 2)).orElse(-1) : Part.NO_EXPIRY);
      }
    }
  }

  private void addScored(byte[] member, double score) throws RdbException {
    in.require(!Double.isNaN(score), "a score that is not a number");
    ahead.add(new Part.Scored(member, score));
  }

  private void addField(byte[] name, byte[] value, long expiryMillis) throws RdbException {
    in.require(expiryMillis >>> EXPIRY_BITS == 0, "an impossible expiry of a field");
    ahead.add(new Part.Field(name, value, expiryMillis));
  }

  private void skipModule() throws IOException {
    ModuleData.skipItems(in);
    String name = ModuleData.nameOf(moduleId);
    boolean isKnown = ValueKind.named(name) != ValueKind.OTHER;
    String encoding = isKnown ? " in encoding " + ModuleData.encodingOf(moduleId) : "";
    ahead.add(new Part.Unsupported("the module type " + name + encoding));
  }

  /** A count, an optional cursor for inserts, and for each element an index, a tag and a value. */
  private void skipArray() throws IOException {
    long count = in.count();
    if (in.length() != 0) {
      long unusedCursor = in.length();
    }
    for (long i = 0; i < count; i++) {
      long unusedIndex = in.length();
      long tag = in.length();
      if (tag == ARRAY_INTEGER || tag == ARRAY_DOUBLE) {
        in.skip(Long.BYTES);
      } else {
        in.skipString();
      }
    }
    ahead.add(new Part.Unsupported("the type array"));
  }
}
