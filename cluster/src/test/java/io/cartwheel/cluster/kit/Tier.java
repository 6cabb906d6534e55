package io.cartwheel.cluster.kit;

import java.util.List;

/** How much a test does, and with which seeds. {@code deploy/bin/test} sets the properties. */
public final class Tier {
  private Tier() {}

  /** Whether this is a group of the long tier, at either size. */
  public static boolean isLong() {
    return Boolean.getBoolean("cartwheel.long") || isRelease();
  }

  public static boolean isRelease() {
    return Boolean.getBoolean("cartwheel.release");
  }

  /** A number of rounds, seeds or keys for each tier; the group {@code safety} takes the first. */
  public static int size(int quick, int inLongRun, int inRelease) {
    return isRelease() ? inRelease : isLong() ? inLongRun : quick;
  }

  /** The same for a test with the tag {@code long}. */
  public static int size(int inLongRun, int inRelease) {
    return size(inLongRun, inLongRun, inRelease);
  }

  /**
   * The first seed of this run: new for each long run, and {@code fixed} in the stages that CI
   * runs.
   */
  public static int firstSeed(int fixed) {
    return Integer.getInteger("cartwheel.seed", fixed);
  }

  /** All of these slow cases for a release; otherwise one, which the run's seed chooses. */
  public static <T> List<T> inRotation(List<T> cases) {
    return isRelease() ? cases : List.of(cases.get(Math.floorMod(firstSeed(0), cases.size())));
  }
}
