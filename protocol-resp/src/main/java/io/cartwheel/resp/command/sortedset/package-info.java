/**
 * Sorted sets. A member is an element whose value is its score, so every replica has them in two
 * orders: by name for ZSCORE, and by score for ranks and ranges.
 *
 * <p>Start at {@link SortedSetCommands}. A {@link Selection} turns the bounds of a command into a
 * {@link RankRange} of ranks in O(log n), which is then counted, listed, stored or removed. Other
 * packages use {@link SortedSets} and {@link Addition}.
 */
package io.cartwheel.resp.command.sortedset;
