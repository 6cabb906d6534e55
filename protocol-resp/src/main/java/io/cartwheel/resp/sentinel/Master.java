package io.cartwheel.resp.sentinel;

import java.util.Comparator;

/**
 * A choice of the node to which clients are sent. Of two choices the greater one wins.
 *
 * @param epoch grows by one with each fail-over
 * @param address {@code host:port} of the node's plain port
 * @param beat raised by that node while it serves; a sign of life that other Sentinels pass on
 */
record Master(long epoch, String address, long beat) {
  static final Master NONE = new Master(0, "", 0);

  static final Comparator<Master> ORDER =
      Comparator.comparingLong(Master::epoch)
          .thenComparing(Master::address)
          .thenComparingLong(Master::beat);

  Master withNextBeat() {
    return new Master(epoch, address, beat + 1);
  }

  boolean isChosen() {
    return epoch > 0;
  }
}
