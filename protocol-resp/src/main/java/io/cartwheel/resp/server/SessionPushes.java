package io.cartwheel.resp.server;

import io.cartwheel.resp.protocol.Reply;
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
 * What is pushed to one client, on its way from any thread to a place between two replies. Nobody
 * is slowed down for a client that does not take it: that is disconnected, as in Redis.
 */
final class SessionPushes {
  /** What a push takes on its way besides its bytes. */
  private static final int OVERHEAD_BYTES = 96;

  /** A client that has left no more than this untaken is not to blame if memory is short. */
  private static final int LITTLE_BYTES = 16 * 1024;

  private final Connection connection;
  private final ClientState client;
  private final ClientBudget budget;
  private final SessionReplies replies;
  private final SessionOutput output;
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicBoolean isBrokenOff = new AtomicBoolean();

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
  }

  /** How much has not reached the output yet. */
  long waitingBytes() {
    return waitingBytes.get();
  }

  /** As {@link io.cartwheel.resp.push.Receiver#push}. */
  void offer(long sizeBytes, Supplier<@Nullable Reply> push) {
    if (isBrokenOff.get()) {
      return;
    }
    long bytes = sizeBytes + OVERHEAD_BYTES;
    long beforeBytes = waitingBytes.getAndAdd(bytes);
    long untakenBytes = beforeBytes + output.waitingBytes();
    long hardBytes =
        connection.services().config().outputLimits().of(client.isSubscribed()).hardBytes();
    if (hardBytes > 0 && untakenBytes + bytes > hardBytes) {
      breakOff("has left more messages unread than client-output-buffer-limit allows");
    } else if (untakenBytes > LITTLE_BYTES && !budget.mayGrow(untakenBytes)) {
      breakOff(
          "has left " + untakenBytes + " bytes unread and memory is short (clients.max-memory)");
    } else {
      client.run(
          () -> {
            replies.whenBetween(() -> send(bytes, push.get()));
            connection.count();
          });
    }
  }

  private void send(long bytes, @Nullable Reply push) {
    waitingBytes.addAndGet(-bytes);
    if (push != null && !connection.isClosed()) {
      output.write(push, client.protocolVersion());
    }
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
