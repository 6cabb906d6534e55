/**
 * Hashes, sets, sorted sets, lists and streams as versions. Pure.
 *
 * <p>Each element is a row of its own, with its own context and siblings: it is merged, hinted,
 * moved and reaped as a string is, and so an add or an update wins over a concurrent remove. The
 * key's own row is the <em>head</em>. It has the type and the expiry, and a <em>floor</em>:
 * whatever was written below it is deleted ({@link io.cartwheel.cluster.version.ElementContext}). A
 * write stamps the head and the elements that it changes under one dot. Each replica keeps an
 * {@link io.cartwheel.cluster.collection.ElementIndex} of what lives, which is never sent: sizes,
 * ranks and digests come from it.
 *
 * <p>A command works on a {@link io.cartwheel.cluster.collection.Draft}, as if all were in memory.
 * Where it is not, the draft is thrown away, and the command runs again after the disk has
 * answered. Begin there.
 *
 * <p>May import {@code version}, {@code ring} and {@code threshold}.
 */
package io.cartwheel.cluster.collection;
