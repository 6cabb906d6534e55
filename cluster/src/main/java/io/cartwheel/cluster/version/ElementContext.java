package io.cartwheel.cluster.version;

/**
 * What the row of a key knows of the key's elements, which have rows of their own. With it one
 * write deletes any number of them, and spares those that it had not heard of. Merges only add to
 * it.
 *
 * @param written the writes that have changed elements
 * @param floor the writes whose elements are deleted, wherever they may still be stored
 */
public record ElementContext(Frontier written, Frontier floor) {
  /** Of a key that has never been a collection. */
  public static final ElementContext NONE = new ElementContext(Frontier.EMPTY, Frontier.EMPTY);

  public boolean isEmpty() {
    return written.isEmpty() && floor.isEmpty();
  }

  /** Whether it knows all that the other does. */
  // Identity is only a short cut: all strings have the same.
  @SuppressWarnings("ReferenceEquality")
  public boolean covers(ElementContext other) {
    return other == this || (written.covers(other.written) && floor.covers(other.floor));
  }

  /** What both know. */
  public ElementContext join(ElementContext other) {
    return covers(other)
        ? this
        : new ElementContext(written.join(other.written), floor.join(other.floor));
  }

  /** With the elements of these writes deleted. */
  public ElementContext without(Frontier deleted) {
    return floor.covers(deleted) ? this : new ElementContext(written, floor.join(deleted));
  }

  /** Whether elements of a write after this time may live. */
  public boolean hasWritesAfter(long time) {
    return written.latestBeyond(floor) > time;
  }

  int sizeBytes() {
    return isEmpty() ? 0 : written.sizeBytes() + floor.sizeBytes();
  }

  public void write(ByteWriter out) {
    written.write(out);
    floor.write(out);
  }

  /**
   * @throws MalformedException if the bytes are not what {@link #write} writes
   */
  public static ElementContext read(ByteReader in) {
    return new ElementContext(Frontier.read(in), Frontier.read(in));
  }
}
