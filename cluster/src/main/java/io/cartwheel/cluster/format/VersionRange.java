package io.cartwheel.cluster.format;

/** The cluster versions that a build supports, both ends included. */
public record VersionRange(int oldest, int newest) {
  public VersionRange {
    if (oldest < 1 || newest < oldest) {
      throw new IllegalArgumentException("cluster versions " + oldest + ".." + newest);
    }
  }

  public boolean contains(int version) {
    return oldest <= version && version <= newest;
  }

  @Override
  public String toString() {
    return oldest + ".." + newest;
  }
}
