package io.cartwheel.cluster.request;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * An update's {@link Access} and its set of {@link Trait}s, as one immutable value. A wrapper
 * passes on the whole value, and so cannot forget a trait. Each combination exists once, so that
 * deriving one allocates nothing.
 */
@SuppressWarnings("EnumOrdinal") // The ordinals are bit positions, and never leave the process.
public final class Traits {
  private static final int SETS = 1 << Trait.values().length;
  private static final Traits[] INTERNED =
      IntStream.range(0, Access.values().length * SETS)
          .mapToObj(i -> new Traits(Access.values()[i / SETS], i % SETS))
          .toArray(Traits[]::new);
  private static final int FROM_ANY = mask(Trait.Inherited.FROM_ANY);
  private static final int FROM_ALL = mask(Trait.Inherited.FROM_ALL);

  public static final Traits QUERY = of(Access.QUERY);
  public static final Traits OVERWRITE = of(Access.OVERWRITE);
  public static final Traits READ_MODIFY_WRITE = of(Access.READ_MODIFY_WRITE);

  private final Access access;
  private final int bits;

  private Traits(Access access, int bits) {
    this.access = access;
    this.bits = bits;
  }

  public static Traits of(Access access) {
    return of(access, 0);
  }

  private static Traits of(Access access, int bits) {
    return INTERNED[access.ordinal() * SETS + bits];
  }

  /**
   * The traits of an update that executes these steps in turn. Steps that differ in their access
   * make a read-modify-write, which is not retried.
   */
  public static <T> Traits ofSteps(List<T> steps, Function<T, Traits> traitsOf) {
    if (steps.isEmpty()) {
      return QUERY.with(Trait.IGNORES_VALUES);
    }
    Access access = Access.READ_MODIFY_WRITE;
    int any = 0;
    int all = FROM_ALL;
    for (int i = 0; i < steps.size(); i++) {
      Traits step = traitsOf.apply(steps.get(i));
      access = i == 0 || step.access == access ? step.access : Access.READ_MODIFY_WRITE;
      any |= step.bits;
      all &= step.has(Trait.IGNORES_VALUES) ? step.bits | bit(Trait.READS_PARTS) : step.bits;
    }
    all &= any;
    return of(access, (any & FROM_ANY) | all);
  }

  public Access access() {
    return access;
  }

  public boolean has(Trait trait) {
    return (bits & bit(trait)) != 0;
  }

  /** Whether it is a query, or has {@link Trait#LIKELY_READ_ONLY}. */
  public boolean isLikelyReadOnly() {
    return access == Access.QUERY || has(Trait.LIKELY_READ_ONLY);
  }

  public Traits with(Access other) {
    return of(other, bits);
  }

  public Traits with(Trait trait) {
    return with(trait, true);
  }

  public Traits with(Trait trait, boolean isPresent) {
    return of(access, isPresent ? bits | bit(trait) : bits & ~bit(trait));
  }

  public Traits without(Trait trait) {
    return with(trait, false);
  }

  private static int bit(Trait trait) {
    return 1 << trait.ordinal();
  }

  private static int mask(Trait.Inherited rule) {
    return Arrays.stream(Trait.values())
        .filter(trait -> trait.inherited == rule)
        .mapToInt(Traits::bit)
        .sum();
  }

  @Override
  public String toString() {
    return access + " " + Arrays.stream(Trait.values()).filter(this::has).toList();
  }
}
