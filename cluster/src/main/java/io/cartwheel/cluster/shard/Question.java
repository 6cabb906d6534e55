package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * A request to one node.
 *
 * @param expected the type of its answer; {@code Reply.class} if the caller sorts the replies
 *     itself
 * @param message makes the request from a call's id, each time that it is sent
 */
@NullMarked
public record Question<R extends Message.Reply>(
    NodeName to, Class<R> expected, LongFunction<Message> message) {}
