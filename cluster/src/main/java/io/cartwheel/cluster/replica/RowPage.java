package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.ring.StorageKey;
import java.util.List;

/**
 * The first keys of a range with their versions, as many as fit.
 *
 * @param until all wanted keys before this place are here
 * @param mismatches how many keys before that place lack the wanted prefix
 */
record RowPage(List<KeyedRow> rows, StorageKey until, int mismatches) {}
