package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.Carrier;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;

/** The procedures whose copies a {@link CarryOracle} judges. */
@NullMarked
interface Copies {
  /**
   * What one procedure has made.
   *
   * @param usesRedisFormats as {@link Carrier#usesRedisFormats}
   * @param views by the places of the originals
   * @param nowMillis the time of the copy's cluster after the views were read
   */
  record Copy(
      String procedure,
      boolean usesRedisFormats,
      SortedMap<KeyView.Place, KeyView> views,
      List<Carrier.Problem> problems,
      long nowMillis) {}

  /** Before the nodes of the source start. */
  default void prepare(Simulation source) {}

  /** Copies the keys, leaves them as they are, and reads the copies. */
  List<Copy> make(Simulation source, List<KeyView.Place> keys);

  /**
   * Whether all happens in virtual time, so that the seed determines the rest of the run. Only then
   * does a run go on after the copies.
   */
  boolean isDeterministic();
}
