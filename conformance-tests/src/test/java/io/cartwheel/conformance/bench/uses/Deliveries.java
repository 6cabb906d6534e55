package io.cartwheel.conformance.bench.uses;

import static io.cartwheel.conformance.bench.load.Step.atLeast;
import static io.cartwheel.conformance.bench.load.Step.bytes;
import static io.cartwheel.conformance.bench.load.Step.read;
import static io.cartwheel.conformance.bench.load.Step.values;
import static io.cartwheel.conformance.bench.load.Step.write;

import io.cartwheel.conformance.bench.load.BlockingConnection;
import io.cartwheel.conformance.bench.load.Outcome;
import io.cartwheel.conformance.bench.load.Step;
import io.cartwheel.conformance.bench.load.Target;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Uses in which one client waits for what another sends, one message at a time. Only the time from
 * sending until both clients have their replies counts, so the rate is the inverse of its mean.
 */
final class Deliveries {
  /** Lets a BRPOP find its list empty and block. No server reports that moment to its client. */
  private static final long BLOCK_MILLIS = 10;

  private static final String BRPOP_TIMEOUT_SECONDS = "20";

  /** Delivers one message. */
  private interface Delivery {
    /** Returns how long the message took. */
    long nanos() throws IOException;
  }

  private Deliveries() {}

  static Outcome wakeBrpop(Target target, long millis) throws IOException {
    // A failed run may leave an element behind, with which no later BRPOP would block.
    String key = "wake:" + Draw.below(Integer.MAX_VALUE);
    List<Step> pop =
        target.confirmed(
            List.of(write(bytes(Data.VALUE_BYTES), "BRPOP", key, BRPOP_TIMEOUT_SECONDS)));
    try (BlockingConnection sender = BlockingConnection.open(target);
        BlockingConnection receiver = BlockingConnection.open(target)) {
      return repeat(
          millis,
          () -> {
            receiver.send(pop);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(BLOCK_MILLIS));
            Step push = write(atLeast(1), "LPUSH", key, Data.value(Data.VALUE_BYTES));
            return deliver(sender, target.confirmed(List.of(push)), receiver, pop);
          });
    }
  }

  static Outcome publish(Target target, int messageBytes, long millis) throws IOException {
    String channel = "news:" + Draw.below(Integer.MAX_VALUE);
    List<Step> message = List.of(read(values(3).and(bytes(messageBytes)), "SUBSCRIBE"));
    try (BlockingConnection sender = BlockingConnection.open(target);
        BlockingConnection receiver = BlockingConnection.open(target)) {
      receiver.call(List.of(read(atLeast(1), "SUBSCRIBE", channel)));
      return repeat(
          millis,
          () -> {
            Step publish = read(atLeast(1), "PUBLISH", channel, Data.value(messageBytes));
            return deliver(sender, List.of(publish), receiver, message);
          });
    }
  }

  /** The sender's replies are read first, because after its error nothing would be delivered. */
  private static long deliver(
      BlockingConnection sender, List<Step> sent, BlockingConnection receiver, List<Step> awaited)
      throws IOException {
    long begunNanos = System.nanoTime();
    sender.call(sent);
    receiver.receive(awaited);
    return System.nanoTime() - begunNanos;
  }

  private static Outcome repeat(long millis, Delivery delivery) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    long count = 0;
    long nanos = 0;
    do {
      nanos += delivery.nanos();
      count++;
    } while (System.nanoTime() < deadline);
    return new Outcome(count, nanos, Map.of(), false);
  }
}
