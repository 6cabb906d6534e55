package io.cartwheel.resp.push;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * One published message on its way to the subscribers of this node. Their outputs refer to one
 * payload, which is counted once, for as long as any of them has it. Safe for use by all threads.
 */
public final class Broadcast {
  /** A shorter payload is copied into each output, which is cheaper than referring to it. */
  private static final int MIN_SHARED_BYTES = 512;

  /** What a delivery takes besides the message's bytes. */
  private static final int DELIVERY_BYTES = 128;

  private final MessageBudget budget;
  private final int channelBytes;
  private final byte[] payload;
  private final AtomicInteger outputs = new AtomicInteger();

  /** Below zero while deliveries arrive before {@link #onSent} has counted them. */
  private final AtomicInteger inTransit = new AtomicInteger();

  private volatile long transitBytes;

  Broadcast(MessageBudget budget, byte[] channel, byte[] payload) {
    this.budget = budget;
    this.channelBytes = channel.length;
    this.payload = payload;
  }

  /** About how long it is for each subscriber. */
  public long sizeBytes() {
    return (long) channelBytes + payload.length;
  }

  /** Whether this very array is a payload that outputs share. */
  public boolean shares(byte[] bytes) {
    return bytes == payload && payload.length >= MIN_SHARED_BYTES;
  }

  /** It has been handed to so many receivers; once. */
  void onSent(int receivers) {
    long copiedBytes = shares(payload) ? channelBytes : sizeBytes();
    transitBytes = payload.length + receivers * (DELIVERY_BYTES + copiedBytes);
    budget.countTransit(transitBytes);
    addInTransit(receivers);
  }

  /** It has reached the event loop of one of them. */
  public void onArrived() {
    addInTransit(-1);
  }

  private void addInTransit(int change) {
    if (inTransit.addAndGet(change) == 0) {
      budget.countTransit(-transitBytes);
    }
  }

  /** An output refers to the payload, until it calls {@link #release}. */
  public void retain() {
    if (outputs.getAndIncrement() == 0) {
      budget.countPayload(payload.length);
    }
  }

  public void release() {
    if (outputs.decrementAndGet() == 0) {
      budget.countPayload(-payload.length);
    }
  }
}
