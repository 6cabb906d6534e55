package io.cartwheel.resp.server;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.Broadcast;
import io.cartwheel.resp.push.MessageBudget;
import io.cartwheel.resp.server.dispatch.ClientState;
import io.cartwheel.resp.server.dispatch.Connection;
import io.cartwheel.resp.server.dispatch.SessionReplies;
import io.cartwheel.resp.server.flow.ClientBudget;
import io.cartwheel.resp.server.io.SessionOutput;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What is pushed to one client, on its way from any thread to a place between two replies.
 * Publishers wait for subscribers that read; a client that does not is disconnected, as in Redis.
 */
final class SessionPushes {
  /** What a push takes on its way besides its bytes. */
  private static final int OVERHEAD_BYTES = 96;

  /** A client that has left no more than this untaken is not to blame if memory is short. */
  private static final int LITTLE_BYTES = 16 * 1024;

  /** A subscriber is slow if it takes less than this per second while publishers wait. */
  private static final int SLOW_BYTES = 64 * 1024;

  private static final int MAX_SLOW_SECONDS = 2;

  private final Connection connection;
  private final MessageBudget messages;
  private final ClientState client;
  private final ClientBudget budget;
  private final SessionReplies replies;
  private final SessionOutput output;
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicBoolean isBrokenOff = new AtomicBoolean();

  /** What it has reported to {@link #messages}. */
  private long unreadBytes;

  private long refusalsAtSecond;
  private long sentAtSecond;
  private int slowSeconds;

  SessionPushes(
      Connection connection,
      ClientState client,
      ClientBudget budget,
      SessionReplies replies,
      SessionOutput output) {
    this.connection = connection;
    this.client = client;
    this.budget = budget;
    this.replies = replies;
    this.output = output;
    this.messages = connection.services().switchboard().messages();
  }

  /** How much has not reached the output yet. */
  long waitingBytes() {
    return waitingBytes.get();
  }

  /** As {@link io.cartwheel.resp.push.Receiver#push}. */
  void offer(long sizeBytes, Supplier<@Nullable Reply> push) {
    long untakenBytes = waitingBytes.get() + output.ownBytes();
    if (untakenBytes > LITTLE_BYTES && !budget.mayGrow(untakenBytes)) {
      breakOffForMemory();
    } else if (admit(sizeBytes)) {
      client.run(() -> enqueue(sizeBytes, push, null));
    }
  }

  /** As {@link io.cartwheel.resp.push.Receiver#deliver}. */
  void deliver(Broadcast message, Supplier<@Nullable Reply> push) {
    client.run(() -> {
      if (admit(message.sizeBytes())) {
        enqueue(message.sizeBytes(), push, message);
      }
      message.onArrived();
    });
  }

  private boolean admit(long sizeBytes) {
    if (isBrokenOff.get()) {
      return false;
    }
    long untakenBytes = waitingBytes.addAndGet(sizeBytes + OVERHEAD_BYTES) + output.waitingBytes();
    long hardBytes =
        connection.services().config().outputLimits().of(client.isSubscribed()).hardBytes();
    if (hardBytes > 0 && untakenBytes > hardBytes) {
      breakOff("has left more messages unread than client-output-buffer-limit allows");
    }
    return !isBrokenOff.get();
  }

  private void enqueue(
      long sizeBytes, Supplier<@Nullable Reply> push, @Nullable Broadcast message) {
    replies.whenBetween(() -> {
      waitingBytes.addAndGet(-sizeBytes - OVERHEAD_BYTES);
      Reply reply = push.get();
      if (reply != null && !connection.isClosed()) {
        output.write(reply, client.protocolVersion(), message);
      }
    });
    connection.count();
  }

  /** Reports what a subscriber has not read, apart from shared payloads. On the loop. */
  void count() {
    long bytes = client.isSubscribed() ? waitingBytes.get() + output.ownBytes() : 0;
    if (bytes != unreadBytes) {
      messages.countOutput(bytes - unreadBytes);
      unreadBytes = bytes;
    }
  }

  /** Disconnects a slow subscriber that keeps publishers waiting. On the loop. */
  void onSecond() {
    boolean isSlow =
        messages.refusals() != refusalsAtSecond
            && unreadBytes + output.sharedBytes() > 0
            && (output.isStuck() || waitingBytes.get() > LITTLE_BYTES)
            && output.sentBytes() - sentAtSecond < SLOW_BYTES;
    refusalsAtSecond = messages.refusals();
    sentAtSecond = output.sentBytes();
    slowSeconds = isSlow ? slowSeconds + 1 : 0;
    if (slowSeconds >= MAX_SLOW_SECONDS) {
      breakOffForMemory();
    }
  }

  private void breakOffForMemory() {
    long bytes = waitingBytes.get() + output.waitingBytes();
    breakOff("has left " + bytes + " bytes unread and memory is short (clients.max-memory)");
  }

  /** Disconnects the client for what it has left untaken; once. */
  void breakOff(String reason) {
    if (isBrokenOff.compareAndSet(false, true)) {
      connection.services().frontMetrics().connectionsClosedOutput.inc();
      connection.loop().execute(() -> connection.breakOff(reason));
    }
  }

  /** Whether the client has left more untaken than this share of what all may take. */
  boolean isPast(int share) {
    return waitingBytes.get() + output.waitingBytes() > budget.maxBytes() / share;
  }
}
