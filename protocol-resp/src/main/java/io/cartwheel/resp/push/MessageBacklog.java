package io.cartwheel.resp.push;

import io.cartwheel.cluster.request.ChannelMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The part of the clients' memory that the messages of scripts and transactions take until all
 * nodes have them. Their writes have run, so the messages are counted without asking, and a full
 * backlog holds back the next commands instead. Safe for use by all threads.
 */
@NullMarked
public final class MessageBacklog {
  /** The backlog is full at one part in this many of the clients' memory. */
  private static final int SHARE = 4;

  private final ClientsMemory clients;
  private final AtomicLong bytes = new AtomicLong();

  /** At most one task for each script thread. */
  private final List<Runnable> waiting = new ArrayList<>();

  MessageBacklog(ClientsMemory clients) {
    this.clients = clients;
  }

  public boolean isFull() {
    long held = bytes.get();
    return held > 0 && held > clients.maxBytes() / SHARE;
  }

  /** Counts the messages until the returned callback is called, which calls {@code done}. */
  public <T> Consumer<T> countUntil(List<ChannelMessage> messages, Consumer<T> done) {
    if (messages.isEmpty()) {
      return done;
    }
    long sizeBytes = ChannelMessage.sizeOf(messages);
    count(sizeBytes);
    return result -> {
      count(-sizeBytes);
      done.accept(result);
    };
  }

  /**
   * Returns false unless the backlog is full. Then the task runs, on any thread, once it is not.
   */
  public boolean defers(Runnable task) {
    if (!isFull()) {
      return false;
    }
    synchronized (this) {
      return isFull() && waiting.add(task);
    }
  }

  void count(long changeBytes) {
    bytes.addAndGet(changeBytes);
    clients.count(changeBytes);
    if (changeBytes < 0 && !isFull()) {
      takeWaiting().forEach(Runnable::run);
    }
  }

  private synchronized List<Runnable> takeWaiting() {
    List<Runnable> tasks = List.copyOf(waiting);
    waiting.clear();
    return tasks;
  }
}
