package io.cartwheel.cluster.request;

import io.cartwheel.cluster.ring.Key;
import java.util.List;
import java.util.function.Consumer;

/**
 * A transaction on keys of any slots, whose commands are chosen while it runs.
 *
 * @param keys loaded before the body runs; without duplicates, and perhaps none
 * @param w how many acknowledgements to wait for, 0 for the keyspaces' w
 * @param body called on an event loop, so it must not block. It is called again with a new run if a
 *     run is aborted, so it must have no effect but on the run. Runs never overlap
 * @param <R> the result
 */
public record TransactionRequest<R>(List<Key> keys, int w, Consumer<TransactionRun<R>> body) {}
