package io.cartwheel.cluster.stream;

import java.util.ArrayList;
import java.util.List;

/**
 * Runs the streams of one shard in the order in which they were asked for, one at a time:
 * interleaved streams make the engine compact more. Only short streams, whose time goes into round
 * trips, run side by side. Two streams of one partition never do, since the second needs only what
 * the first has not brought. On the shard's loop only.
 */
public final class StreamQueue {
  private static final int SHORT_AT_ONCE = 4;

  /** After a stream that has passed more than this, the next ones are taken to be long too. */
  private static final long SHORT_BYTES = 64 << 10;

  private final StreamPorts ports;
  private final List<PageStream> waiting = new ArrayList<>();
  private final List<PageStream> running = new ArrayList<>();
  private final boolean isWideArea;
  private boolean areShort;

  public StreamQueue(StreamPorts ports) {
    this(ports, false);
  }

  /**
   * @param isWideArea whether round trips are so long that all streams count as short
   */
  StreamQueue(StreamPorts ports, boolean isWideArea) {
    this.isWideArea = isWideArea;
    this.ports = ports;
  }

  /** Queues a stream. The caller limits their number, and hears nothing before this returns. */
  public void add(StreamSource source, Cursor cursor, PageStream.Caller caller) {
    waiting.add(new PageStream(ports, source, cursor, caller));
    ports.shard().loop().execute(this::startNext);
  }

  private void startNext() {
    if (running.size() >= (areShort || isWideArea ? SHORT_AT_ONCE : 1)) {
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
    areShort = stream.isShorterThan(SHORT_BYTES);
    ports.shard().loop().execute(this::startNext);
  }
}
