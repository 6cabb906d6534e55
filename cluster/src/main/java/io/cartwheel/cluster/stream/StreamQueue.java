package io.cartwheel.cluster.stream;

import java.util.ArrayList;
import java.util.List;

/**
 * Runs the streams of one shard in the order in which they were asked for, a few at a time. Two
 * streams of one partition never run together, since the second needs only what the first has not
 * brought. On the shard's loop only.
 */
public final class StreamQueue {
  /** Each running stream holds one page at most. */
  public static final int STREAMS_AT_ONCE = 4;

  private final StreamPorts ports;
  private final List<PageStream> waiting = new ArrayList<>();
  private final List<PageStream> running = new ArrayList<>();
  private final StreamStages stages;

  public StreamQueue(StreamPorts ports) {
    this(ports, false);
  }

  /**
   * @param isWideArea as in {@link StreamStages}
   */
  StreamQueue(StreamPorts ports, boolean isWideArea) {
    this.stages = new StreamStages(STREAMS_AT_ONCE, isWideArea);
    this.ports = ports;
  }

  /** Queues a stream. The caller limits their number, and hears nothing before this returns. */
  public void add(StreamSource source, Cursor cursor, PageStream.Caller caller) {
    waiting.add(new PageStream(ports, stages, source, cursor, caller));
    ports.shard().loop().execute(this::startNext);
  }

  private void startNext() {
    if (running.size() >= STREAMS_AT_ONCE) {
      return;
    }
    for (PageStream stream : waiting) {
      if (running.stream().noneMatch(other -> other.partition() == stream.partition())) {
        waiting.remove(stream);
        running.add(stream);
        stream.start(() -> onEnded(stream));
        ports.shard().loop().execute(this::startNext);
        return;
      }
    }
  }

  private void onEnded(PageStream stream) {
    running.remove(stream);
    ports.shard().loop().execute(this::startNext);
  }
}
