package io.cartwheel.storage;

import java.util.List;

/**
 * What a {@link Salvage} has found.
 *
 * @param files the paths of the damaged or missing files
 * @param losses the ranges that could not be read; none if only redundant parts were damaged
 * @param mayLackMore whether the engine's list of its files is suspect, so that writes outside the
 *     losses can be missing too
 */
public record Damage(List<String> files, List<Loss> losses, boolean mayLackMore) {
  public static final Damage NONE = new Damage(List.of(), List.of(), false);

  /** A range of one table. */
  public record Loss(Table table, KeyRange range) {}

  /** The lost ranges of a table, disjoint and in order. */
  public List<KeyRange> lostIn(Table table) {
    return KeyRange.union(
        losses.stream().filter(loss -> loss.table.equals(table)).map(Loss::range).toList());
  }

  public boolean touches(Table table) {
    return !lostIn(table).isEmpty();
  }
}
