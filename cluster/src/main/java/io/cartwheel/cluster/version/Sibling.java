package io.cartwheel.cluster.version;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One value (or tombstone) of a row, under the dot that names it. Immutable; the array is not
 * copied and must not be changed. Two siblings with the same dot are the same write, and may differ
 * only in their {@link Form}.
 *
 * <p>The fields of its dot and its request are kept here, not behind references: most siblings that
 * a node touches are not in the processor's cache, and each object would cost another wait.
 */
public final class Sibling {
  public static final long NO_EXPIRY = 0;

  /** The {@link #importMark} of a client's write. */
  public static final int NOT_IMPORTED = 0;

  /** Shorthands for the codes of {@link KeyType}; a further type needs none. */
  public static final byte STRING = KeyType.STRING.code();

  public static final byte JSON = KeyType.JSON.code();
  public static final byte SET = KeyType.SET.code();
  public static final byte HASH = KeyType.HASH.code();
  public static final byte SORTED_SET = KeyType.SORTED_SET.code();
  public static final byte LIST = KeyType.LIST.code();
  public static final byte STREAM = KeyType.STREAM.code();

  /**
   * Of the dead sibling that a collection leaves when it is emptied or expires. It deletes no
   * string.
   */
  public static final byte EMPTIED = 15;

  private static final Form[] FORMS = Form.values();

  private final long actor;
  private final long counter;
  private final long time;
  private final long expiryMillis;
  private final long requestProcess;
  private final long requestSequence;
  private final int importMark;
  private final int storedBytes;

  /** Null, an array, or the {@link BlockString} of a large string that has been edited. */
  private final @Nullable Object value;

  /**
   * Null, a {@link Tally} or a {@link Derived}: two fields would add eight bytes to every sibling.
   */
  private final @Nullable Object history;

  /** An index into {@link #FORMS}: a reference would add eight bytes to every sibling. */
  private final byte form;

  private final byte type;
  private final boolean readModifyWrite;

  private record Derived(@Nullable Tally tally, Derivation derivation) {}

  /** How much of the value a copy holds. When copies of one dot are merged, the later form wins. */
  public enum Form {
    /**
     * The write has expired, and its bytes are gone. Any copy with the value wins, because the
     * clock that stripped this one may have been wrong.
     */
    STRIPPED,
    /** The value exists but was left out of this copy, which tells versions only; never stored. */
    OMITTED,
    /** The value is here. */
    VALUE,
    /** The write was a delete. */
    TOMBSTONE
  }

  /**
   * @param dot the write's name
   * @param time hybrid time of the write, see {@link HybridClock}
   * @param expiryMillis milliseconds since 1970 from which it is dead, or {@link #NO_EXPIRY}
   * @param type what the value is: for a key's own row, a {@link KeyType#code} or {@link #EMPTIED}
   * @param form how much of the value is here
   * @param value the bytes for {@link Form#VALUE}, else null
   * @param request the request that wrote it
   * @param readModifyWrite whether it was computed from what its coordinator read
   */
  public Sibling(
      Dot dot,
      long time,
      long expiryMillis,
      byte type,
      Form form,
      byte @Nullable [] value,
      RequestId request,
      boolean readModifyWrite) {
    this(
        dot.actor(),
        dot.counter(),
        time,
        expiryMillis,
        type,
        form,
        value,
        0,
        request.process(),
        request.sequence(),
        readModifyWrite);
  }

  /**
   * The same without the objects for its dot and its request.
   *
   * @param value as the field
   */
  Sibling(
      long actor,
      long counter,
      long time,
      long expiryMillis,
      byte type,
      Form form,
      @Nullable Object value,
      int omittedBytes,
      long requestProcess,
      long requestSequence,
      boolean readModifyWrite) {
    if (time < 0 || (form == Form.VALUE) != (value != null)) {
      throw new IllegalArgumentException(new Dot(actor, counter) + " at " + time + ": " + form);
    }
    this.actor = actor;
    this.counter = counter;
    this.time = time;
    this.expiryMillis = expiryMillis;
    this.type = type;
    this.form = indexOf(form);
    this.value = value;
    this.storedBytes = value == null ? omittedBytes : lengthOf(value);
    this.history = null;
    this.importMark = NOT_IMPORTED;
    this.requestProcess = requestProcess;
    this.requestSequence = requestSequence;
    this.readModifyWrite = readModifyWrite;
  }

  /** The same write, with less of its value, a tally or a mark. */
  private Sibling(Sibling whole, Form form, @Nullable Tally tally, int importMark) {
    this(whole, form, whole.value, tally, importMark, whole.derivation());
  }

  private Sibling(
      Sibling whole,
      Form form,
      @Nullable Object value,
      @Nullable Tally tally,
      int importMark,
      @Nullable Derivation derivation) {
    this.actor = whole.actor;
    this.counter = whole.counter;
    this.time = whole.time;
    this.expiryMillis = whole.expiryMillis;
    this.type = whole.type;
    this.form = indexOf(form);
    this.value = form == Form.VALUE ? value : null;
    this.storedBytes = !hasValue() ? 0 : value == null ? whole.storedBytes : lengthOf(value);
    this.history = derivation == null ? tally : new Derived(tally, derivation);
    this.importMark = importMark;
    this.requestProcess = whole.requestProcess;
    this.requestSequence = whole.requestSequence;
    this.readModifyWrite = whole.readModifyWrite;
  }

  private static int lengthOf(Object value) {
    return value instanceof byte[] bytes ? bytes.length : ((BlockString) value).length();
  }

  @SuppressWarnings("EnumOrdinal") // Neither stored nor sent.
  private static byte indexOf(Form form) {
    return (byte) form.ordinal();
  }

  public Dot dot() {
    return new Dot(actor, counter);
  }

  /** The actor of its dot. */
  public long actor() {
    return actor;
  }

  /** The counter of its dot. */
  public long counter() {
    return counter;
  }

  public long time() {
    return time;
  }

  /** When a client last wrote the key: a head that only drops expired fields repeats that time. */
  public long clientTime() {
    return requestProcess == RequestId.NO_PROCESS && isCollection() ? requestSequence : time;
  }

  public long expiryMillis() {
    return expiryMillis;
  }

  public byte type() {
    return type;
  }

  /** Whether it is the head of a collection, live or expired. */
  public boolean isCollection() {
    return isCollection(type);
  }

  /** Whether keys of this type have elements. */
  public static boolean isCollection(byte type) {
    return KeyType.layoutOf(type) == KeyType.Layout.ELEMENTS;
  }

  public Form form() {
    return FORMS[form];
  }

  /**
   * The value's bytes; only for {@link Form#VALUE}. This copies a value that {@link #hasBlocks}, so
   * use {@link #valueBytes} for its length and {@link #blocks} for a part.
   */
  @SuppressWarnings("NullAway")
  public byte[] value() {
    return value instanceof BlockString blocks ? blocks.toBytes() : (byte[]) value;
  }

  /** Whether the value is held as a {@link BlockString}, which it may share with other versions. */
  public boolean hasBlocks() {
    return value instanceof BlockString;
  }

  /** Whether the value {@link BlockString#isPartial}. */
  public boolean isPartial() {
    return value instanceof BlockString blocks && blocks.isPartial();
  }

  /** The value without a copy, however it is held; only for {@link Form#VALUE}. */
  public BlockString blocks() {
    return value instanceof BlockString blocks ? blocks : BlockString.of(value());
  }

  /** The same in blocks of this size; a copy only if an edited string has another size. */
  public BlockString blocksOf(int blockBytes) {
    return hasBlocks() && blocks().blockBytes() == blockBytes
        ? blocks()
        : BlockString.of(value(), blockBytes);
  }

  /** The same write with its value held as these blocks; also if this copy has omitted it. */
  public Sibling holding(BlockString blocks) {
    return new Sibling(this, Form.VALUE, blocks, tally(), importMark, derivation());
  }

  /** The same for a value in one array. */
  public Sibling holding(byte[] bytes) {
    return new Sibling(this, Form.VALUE, bytes, tally(), importMark, derivation());
  }

  /** Whether both have the same bytes here, or none. */
  public boolean hasValueOf(Sibling other) {
    if (value == null || other.value == null) {
      return value == null && other.value == null;
    }
    return (hasBlocks() || other.hasBlocks())
        ? blocks().equals(other.blocks())
        : Arrays.equals(value(), other.value());
  }

  /** How a counter came by its value; null for any other value, and where the value is not here. */
  public @Nullable Tally tally() {
    return history instanceof Derived derived ? derived.tally : (Tally) history;
  }

  /** The same write with a tally, if there is one and the value is here. */
  public Sibling with(@Nullable Tally counted) {
    return counted == null || form() != Form.VALUE
        ? this
        : new Sibling(this, form(), counted, importMark);
  }

  /**
   * Which import has brought the key's value, or {@link #NOT_IMPORTED}. The front end chooses the
   * numbers. Only strings and heads have one.
   */
  public int importMark() {
    return importMark;
  }

  /** The same write with this {@link #importMark}. */
  public Sibling marked(int mark) {
    return mark == importMark ? this : new Sibling(this, form(), tally(), mark);
  }

  /** Null unless a linked site has computed it from the value before. */
  public @Nullable Derivation derivation() {
    return history instanceof Derived derived ? derived.derivation : null;
  }

  /** The recorded one, or else that of a write that has kept nothing. */
  Derivation impliedDerivation() {
    return history instanceof Derived derived
        ? derived.derivation
        : new Derivation(time, time, time);
  }

  /** The same write with a {@link #derivation}, if there is one. */
  public Sibling derived(@Nullable Derivation from) {
    return from == null ? this : new Sibling(this, form(), value, tally(), importMark, from);
  }

  long requestProcess() {
    return requestProcess;
  }

  long requestSequence() {
    return requestSequence;
  }

  public RequestId request() {
    return new RequestId(requestProcess, requestSequence);
  }

  public boolean readModifyWrite() {
    return readModifyWrite;
  }

  /** Whether this request wrote it. */
  public boolean isOf(RequestId request) {
    return requestSequence == request.sequence() && requestProcess == request.process();
  }

  /** Whether one request wrote both. */
  public boolean isOfRequestOf(Sibling other) {
    return requestSequence == other.requestSequence && requestProcess == other.requestProcess;
  }

  /** Compares like {@link Dot#compareTo}; 0 for the same write. */
  public int compareDots(Sibling other) {
    int byActor = Long.compareUnsigned(actor, other.actor);
    return byActor != 0 ? byActor : Long.compare(counter, other.counter);
  }

  /** Whether its value is still stored, expired or not; this copy may have left it out. */
  public boolean hasValue() {
    return form() == Form.VALUE || form() == Form.OMITTED;
  }

  /** Whether it shows a value to readers at this time. */
  public boolean isLive(long nowMillis) {
    return hasValue() && (expiryMillis == NO_EXPIRY || nowMillis < expiryMillis);
  }

  /**
   * The same write without its value's bytes. A head keeps its few: {@link Deadlines} needs them.
   */
  public Sibling versionOnly() {
    return form() == Form.VALUE && !isCollection()
        ? new Sibling(this, Form.OMITTED, null, importMark)
        : this;
  }

  /** The same write after its expiry, without its value's bytes. */
  public Sibling stripped() {
    return new Sibling(this, Form.STRIPPED, null, importMark);
  }

  /** The same write, as readers see it together with concurrent ones that expire then. */
  Sibling expiringAt(long millis) {
    return new Sibling(
            actor,
            counter,
            time,
            millis,
            type,
            form(),
            value,
            storedBytes,
            requestProcess,
            requestSequence,
            readModifyWrite)
        .marked(importMark);
  }

  /** Whether it comes after the other by hybrid time, and then by dot. */
  public boolean isLaterThan(Sibling other) {
    return time != other.time ? time > other.time : compareDots(other) > 0;
  }

  /**
   * The length of the value, also if this node has omitted it from a row of its own. Most messages
   * do not carry the length of an omitted value, so {@link #equals} ignores it.
   */
  public int storedBytes() {
    return storedBytes;
  }

  /** This sibling, which is {@link Form#OMITTED}, with its {@link #storedBytes}. */
  public Sibling omitting(int bytes) {
    return new Sibling(
            actor,
            counter,
            time,
            expiryMillis,
            type,
            form(),
            null,
            bytes,
            requestProcess,
            requestSequence,
            readModifyWrite)
        .marked(importMark)
        .derived(derivation());
  }

  /** The length of the value that is here, 0 if there is none. */
  public int valueBytes() {
    return value == null ? 0 : storedBytes;
  }

  /** The same, but a partial value counts only with its edits. */
  public int heldBytes() {
    return value instanceof BlockString blocks ? blocks.heldBytes() : valueBytes();
  }

  /** The same, with about what its tally and derivation take. */
  public int contentBytes() {
    Tally tally = tally();
    return heldBytes()
        + (tally == null ? 0 : TallyCodec.sizeBytes(tally))
        + (history instanceof Derived derived ? derived.derivation.sizeBytes() : 0);
  }

  public boolean isCoveredBy(Frontier writes) {
    return time() <= writes.timeOf(actor());
  }

  /** As {@link Derivation#source}. */
  @Nullable Frontier source() {
    Derivation derived = derivation();
    return derived == null ? null : derived.source();
  }

  /** The writes whose value it repeats, if it is the renewal of a field; else null. */
  @Nullable Frontier renewed() {
    Derivation derived = derivation();
    return derived != null && hasValue() && derived.valueTime() < time ? derived.source() : null;
  }

  /** Whether it renews a field whose value is among the removed writes. */
  boolean isVoidedBy(Frontier removed) {
    Frontier renewed = renewed();
    return renewed != null && removed.covers(renewed);
  }

  /** Whether it is a removal that voids renewals which the floor does not. */
  boolean voidsMoreThan(Frontier floor) {
    Frontier source = source();
    return source != null && !hasValue() && !floor.covers(source);
  }

  /** Compares contents, including the value's bytes. */
  @Override
  public boolean equals(Object other) {
    return other instanceof Sibling that
        && compareDots(that) == 0
        && time == that.time
        && expiryMillis == that.expiryMillis
        && importMark == that.importMark
        && type == that.type
        && form() == that.form()
        && isOfRequestOf(that)
        && readModifyWrite == that.readModifyWrite
        && hasValueOf(that)
        && Objects.equals(history, that.history);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(31 * actor + counter);
  }

  @Override
  public String toString() {
    return dot() + "=" + (value == null ? form() : form() + "(" + storedBytes + " B)");
  }
}
