/**
 * Copies all rows of a partition from one node to another, in pages: for moves, replacements,
 * refills and new sites.
 *
 * <p>The receiver drives a stream ({@link io.cartwheel.cluster.stream.PageStream}), and the source
 * keeps no state ({@code PageServer}). Each request names the receiver's rows in its range by
 * fingerprints, so no row travels twice, whoever has brought it and whoever has been killed. A
 * {@link io.cartwheel.cluster.stream.Cursor} also spares both sides the reading. It belongs to the
 * caller, which knows for how long the pages before it count: {@code IncomingMoves} for a move,
 * anti-entropy for a refill, and {@code SiteFill} for a new site.
 *
 * <p>A shard holds up to four pages that it has fetched, four that it serves, and one large row. At
 * a joining site it holds four more pages. {@code StreamStages} and {@link
 * io.cartwheel.cluster.stream.RateLimit} set the receiver's pace.
 *
 * <p>May import {@code replica}, {@code shard} and the floors below. Start with {@code PageStream}.
 */
@NullMarked
package io.cartwheel.cluster.stream;

import org.jspecify.annotations.NullMarked;
