package io.cartwheel.server.settings;

/**
 * How much of a disk is to be left free.
 *
 * @param bytes if it is given as a size, else 0
 * @param percent if it is given as a share of the disk, else 0
 */
public record Reserve(long bytes, int percent) {
  private static final int ALL = 100;

  /** In bytes, of a disk of this size. */
  public long of(long diskBytes) {
    return bytes + diskBytes / ALL * percent;
  }

  /** As it may be written in a file. */
  @Override
  public String toString() {
    return percent > 0 ? percent + "%" : Long.toString(bytes);
  }
}
