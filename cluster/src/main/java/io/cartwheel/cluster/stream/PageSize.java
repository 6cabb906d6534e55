package io.cartwheel.cluster.stream;

/**
 * How large the next page from a source may be. Pages shrink after timeouts, so that a slow link
 * gets some through, and grow while they come early. On the shard's loop only.
 */
public final class PageSize {
  /** Pages shrink to a 32nd at most. */
  private static final int MAX_HALVINGS = 5;

  private int halvings;

  private PageSize(int halvings) {
    this.halvings = halvings;
  }

  static PageSize largest() {
    return new PageSize(0);
  }

  /** For a link that may be slow: a page that comes too late has taken its bandwidth in vain. */
  public static PageSize smallest() {
    return new PageSize(MAX_HALVINGS);
  }

  int bytes(int maxBytes) {
    return Math.max(1, maxBytes >> halvings);
  }

  void shrink() {
    halvings = Math.min(MAX_HALVINGS, halvings + 1);
  }

  void grow() {
    halvings = Math.max(0, halvings - 1);
  }
}
