package io.cartwheel.cluster.version;

import org.jspecify.annotations.Nullable;

/**
 * One write to the system database. The array is not copied and must not be changed.
 *
 * @param time hybrid time of the write
 * @param value null for a deletion
 */
public record NamedValue(Dot dot, long time, String name, byte @Nullable [] value) {
  /** What the objects that hold and index a value take on the heap. */
  public static final int OVERHEAD_BYTES = 320;

  public long sizeBytes() {
    return (long) OVERHEAD_BYTES + name.length() + (value == null ? 0 : value.length);
  }

  public void write(ByteWriter out) {
    out.writeLong(dot.actor()).writeVarint(dot.counter() - 1).writeLong(time).writeString(name);
    out.writeBoolean(value != null);
    if (value != null) {
      out.writeBytes(value);
    }
  }

  /**
   * @throws MalformedException if the bytes are not from {@link #write}
   */
  public static NamedValue read(ByteReader in) {
    long actor = in.readLong();
    long counter = in.readVarint() + 1;
    long time = in.readLong();
    if (counter < 1 || time < 0) {
      throw new MalformedException("a value with the counter " + counter + " and the time " + time);
    }
    return new NamedValue(
        new Dot(actor, counter), time, in.readString(), in.readBoolean() ? in.readBytes() : null);
  }
}
