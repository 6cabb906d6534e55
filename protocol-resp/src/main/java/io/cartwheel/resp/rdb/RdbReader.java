package io.cartwheel.resp.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads an RDB file from start to end, in memory that does not depend on its size.
 *
 * <p>The checksum comes last, so damage inside a string is noticed only after all records have been
 * returned. Whoever must not act on damaged data reads the file twice.
 */
public final class RdbReader {
  /**
   * The auxiliary field in which Valkey describes a slot. Redis's opcode is returned as one too.
   */
  public static final String SLOT_INFO = "slot-info";

  private static final Pattern HEADER = Pattern.compile("REDIS(00[0-7]\\d)|VALKEY(\\d{3})");
  private static final String LATER = "later than Redis 8.10's and Valkey 9.1's";
  private static final int HEADER_BYTES = 9;
  private static final int FIRST_VERSION_WITH_CHECKSUM = 5;
  private static final int METADATA_CLASS_BYTES = 4;

  private final RdbInput in;
  private final int version;
  private int database;
  private long expiryMillis = Part.NO_EXPIRY;
  private boolean hasMetadata;
  private @Nullable ValueReader value;
  private boolean hasEnded;

  /**
   * @param maxValueBytes a key with a longer name, string or element is skipped: its value throws
   *     {@link TooLargeException}
   */
  public RdbReader(InputStream source, int maxValueBytes) throws IOException {
    this.in = new RdbInput(source, maxValueBytes);
    Matcher header = HEADER.matcher(new String(in.raw(HEADER_BYTES), ISO_8859_1));
    if (!header.matches()) {
      throw new RdbException(0, "no RDB header");
    }
    this.version = Integer.parseInt(header.group(header.group(1) != null ? 1 : 2));
    if (!RdbVersion.isTolerated(version)) {
      throw new RdbException(0, "RDB version " + version + ", which is far " + LATER + ",");
    }
  }

  /** What to tell the user about a version that is newer than the known ones. */
  public Optional<String> versionWarning() {
    return RdbVersion.isKnown(version)
        ? Optional.empty()
        : Optional.of(
            "RDB version %s is %s; anything unknown in the snapshot stops the import"
                .formatted(version, LATER));
  }

  /** Whether a file that begins with these bytes, at least six, claims to be an RDB file. */
  public static boolean isRdb(byte[] start) {
    String text = new String(start, ISO_8859_1);
    return text.startsWith("REDIS") || text.startsWith("VALKEY");
  }

  /** How many bytes have been decoded; after the last record, the length of the snapshot. */
  public long offset() {
    return in.offset();
  }

  /** Skips what is unread of the previous key. Null at the end, once the checksum is verified. */
  public @Nullable RdbRecord next() throws IOException {
    try {
      if (value != null) {
        value.skip();
      }
    } catch (TooLargeException unwanted) {
      // The value has been passed over, and nobody had asked for it.
    }
    value = null;
    RdbRecord record = null;
    while (record == null && !hasEnded) {
      record = read(in.u8());
    }
    return record;
  }

  /** Null after an opcode that only changes the reader's state. */
  private @Nullable RdbRecord read(int code) throws IOException {
    switch (code) {
      case Opcodes.END -> verifyChecksum();
      case Opcodes.SELECT_DATABASE -> {
        long number = in.length();
        in.require(number >= 0 && number <= Integer.MAX_VALUE, "an impossible database");
        database = (int) number;
      }
      // An expiry of 0 or less has passed, and must not be taken for NO_EXPIRY.
      case Opcodes.EXPIRY_SECONDS -> expiryMillis = Math.max(1, in.signed(Integer.BYTES) * 1000);
      case Opcodes.EXPIRY_MILLIS -> expiryMillis = Math.max(1, in.signed(Long.BYTES));
      case Opcodes.FREQUENCY -> in.skip(1);
      case Opcodes.IDLE_TIME, Opcodes.RAM_LRU -> skipLengths(1);
      case Opcodes.RESIZE_DATABASE -> skipLengths(2);
      case Opcodes.SLOT_INFO -> {
        String slotAndSizes = in.length() + "," + in.length() + "," + in.length();
        return new RdbRecord.Auxiliary(SLOT_INFO, slotAndSizes.getBytes(ISO_8859_1));
      }
      case Opcodes.AUXILIARY -> {
        return unlessTooLarge(
            "an auxiliary field",
            new RdbRecord.Auxiliary(new String(in.string(), ISO_8859_1), in.string()));
      }
      case Opcodes.FUNCTION -> {
        return unlessTooLarge("a library of functions", new RdbRecord.Library(in.string()));
      }
      case Opcodes.MODULE_AUXILIARY -> {
        String type = ModuleData.skip(in);
        return ModuleData.SEARCH_TYPES.contains(type)
            ? RdbRecord.Skipped.SEARCH
            : new RdbRecord.Skipped("the global data of the module type " + type);
      }
      case Opcodes.KEY_METADATA_OR_SLOT_IMPORT -> {
        if (RdbVersion.isValkey(version)) {
          return skipSlotImport();
        }
        skipKeyMetadata();
      }
      default -> {
        return readKey(code);
      }
    }
    return null;
  }

  private RdbRecord unlessTooLarge(String what, RdbRecord record) {
    try {
      in.endValue();
      return record;
    } catch (TooLargeException e) {
      return new RdbRecord.Skipped(what + ": " + e.getMessage());
    }
  }

  private RdbRecord readKey(int code) throws IOException {
    RdbType type = RdbType.of(code, version);
    if (type == null) {
      throw new RdbException(in.offset() - 1, RdbType.describeUnknown(code, version));
    }
    byte[] name = in.string();
    value = new ValueReader(in, type);
    Parts parts =
        hasMetadata
            ? value.followedBy(Parts.of(List.of(new Part.Unsupported("a module's key metadata"))))
            : value;
    RdbRecord key = new RdbRecord.Key(database, name, expiryMillis, value.kind(), parts);
    expiryMillis = Part.NO_EXPIRY;
    hasMetadata = false;
    return key;
  }

  private void skipKeyMetadata() throws IOException {
    for (long classes = in.count(); classes > 0; classes--) {
      in.skip(METADATA_CLASS_BYTES);
      ModuleData.skipItems(in);
      hasMetadata = true;
    }
  }

  /** The name of a job, and its ranges of slots. */
  private RdbRecord skipSlotImport() throws IOException {
    in.skipString();
    for (long ranges = in.count(); ranges > 0; ranges--) {
      skipLengths(2);
    }
    return RdbRecord.Skipped.SLOT_IMPORT;
  }

  private void skipLengths(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      in.length();
    }
  }

  private void verifyChecksum() throws IOException {
    hasEnded = true;
    if (version >= FIRST_VERSION_WITH_CHECKSUM) {
      long offset = in.offset();
      long computed = in.checksum();
      long stored = in.signed(Long.BYTES);
      // A server with "rdbchecksum no" writes 0.
      if (stored != 0 && stored != computed) {
        throw new RdbException(offset, "a checksum that does not match the bytes before it");
      }
    }
  }
}
