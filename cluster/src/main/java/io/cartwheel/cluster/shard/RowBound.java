package io.cartwheel.cluster.shard;

/**
 * How much a step on several rows may bring into memory. A short command can name many long rows.
 * Where either callback runs, the step does not, and nothing has changed.
 *
 * @param maxBytes of the rows as they are before the step, and of all that wait for such steps in
 *     one shard
 * @param onTooLarge run if its own rows are more
 * @param onCrowded run if they are more together with the others
 */
public record RowBound(long maxBytes, Runnable onTooLarge, Runnable onCrowded) {}
