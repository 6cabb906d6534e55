package io.cartwheel.conformance.bench.load;

import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import org.apache.commons.rng.sampling.distribution.DiscreteSampler;
import org.apache.commons.rng.sampling.distribution.RejectionInversionZipfSampler;

/** Draws numbers of keys, from 0. */
public final class Keys {
  private static final double ZIPF_EXPONENT = 1;

  private Keys() {}

  /** All alike. */
  public static IntSupplier uniform(int keys, SplittableRandom random) {
    return () -> random.nextInt(keys);
  }

  /** The Nth key a Nth as often as the first. */
  public static IntSupplier zipf(int keys, SplittableRandom random) {
    DiscreteSampler ranks = RejectionInversionZipfSampler.of(random::nextLong, keys, ZIPF_EXPONENT);
    return () -> ranks.sample() - 1;
  }
}
