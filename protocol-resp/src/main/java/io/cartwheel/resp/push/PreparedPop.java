package io.cartwheel.resp.push;

import io.cartwheel.cluster.collection.BlockingQueues;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The request of a blocked client that a wave has admitted.
 *
 * @param isSingleWrite whether it goes to the key's coordinator; else it is a transaction
 * @param send called on any loop
 * @param loop runs a task on the client's loop, never within that call
 */
public record PreparedPop(
    boolean isSingleWrite, Consumer<BlockingQueues.Turn> send, Executor loop) {}
