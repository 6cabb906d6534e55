package io.cartwheel.cluster.stream;

/**
 * How many streams of one queue may be in each stage of a page at once. The stages overlap, so the
 * sources read while this shard stores. On the shard's loop only.
 */
final class StreamStages {
  /**
   * A congestion window: it grows by one with each page that comes early, and halves otherwise.
   * Requests that queued at a slow source or link would time out together.
   */
  final Permits fetching;

  /** With one permit, a client waits for at most one slice, however many streams run. */
  final Permits storing;

  /** A large row can be far larger than all pages together. */
  final Permits fetchingLargeRows = new Permits(1);

  private final int streams;
  private final int leastWindow;

  /**
   * @param isWideArea whether the streams' time goes into round trips, to another site and to the
   *     write quorum here; {@link PageSize} alone then adapts to the link
   */
  StreamStages(int streams, boolean isWideArea) {
    this.streams = streams;
    this.leastWindow = isWideArea ? streams : 1;
    this.fetching = new Permits(leastWindow);
    this.storing = new Permits(isWideArea ? streams : 1);
  }

  /** A request for a page has been answered, or has failed. */
  void onFetched(boolean isEarly) {
    int window = fetching.limit();
    fetching.setLimit(isEarly ? Math.min(streams, window + 1) : Math.max(leastWindow, window / 2));
  }
}
