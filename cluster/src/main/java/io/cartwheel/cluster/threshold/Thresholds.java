package io.cartwheel.cluster.threshold;

import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * One {@link Threshold} for each constant of an enum. They are not settings: production always has
 * the standard values. A simulation makes them tiny, so that small data reaches the code for large
 * data, as FoundationDB's simulation does with its knobs. Immutable.
 */
@NullMarked
public final class Thresholds<N extends Enum<N> & Thresholds.Name> {
  /** Names a threshold. Any value from 1 up must be correct, so none may define a format. */
  public interface Name {
    /** The value in production. */
    int standard();
  }

  private final Class<N> names;
  private final Consumer<N> onCrossed;
  private final Threshold[] byOrdinal;

  /**
   * @param onCrossed see {@link Threshold#onCrossed}
   */
  public Thresholds(Class<N> names, ToIntFunction<N> values, Consumer<N> onCrossed) {
    this.names = names;
    this.onCrossed = onCrossed;
    this.byOrdinal =
        Stream.of(names.getEnumConstants())
            .map(name -> new Threshold(values.applyAsInt(name), () -> onCrossed.accept(name)))
            .toArray(Threshold[]::new);
  }

  public static <N extends Enum<N> & Name> Thresholds<N> standard(Class<N> names) {
    return new Thresholds<>(names, name -> name.standard(), name -> {});
  }

  /** The same with another value for one of them. */
  public Thresholds<N> with(N changed, int value) {
    return new Thresholds<>(names, name -> name == changed ? value : get(name).value(), onCrossed);
  }

  @SuppressWarnings("EnumOrdinal") // An index, as in an EnumMap.
  public Threshold get(N name) {
    return byOrdinal[name.ordinal()];
  }
}
