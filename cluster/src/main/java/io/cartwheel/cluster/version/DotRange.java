package io.cartwheel.cluster.version;

/** The dots of one actor from one counter to another, both included. */
public record DotRange(long actor, long first, long last) {
  public DotRange {
    if (first < 1 || last < first) {
      throw new MalformedException("dots from " + first + " to " + last);
    }
  }

  public Dot firstDot() {
    return new Dot(actor, first);
  }

  public Dot lastDot() {
    return new Dot(actor, last);
  }
}
