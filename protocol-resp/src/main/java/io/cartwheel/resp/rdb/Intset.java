package io.cartwheel.resp.rdb;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Redis's set of integers: their width and their number in four bytes each, then all in order. */
final class Intset {
  private Intset() {}

  /** The digits of each. */
  static List<byte[]> decode(byte[] packed) throws IOException {
    RdbInput in = new RdbInput(packed);
    int width = (int) in.signed(Integer.BYTES);
    in.require(
        width == Short.BYTES || width == Integer.BYTES || width == Long.BYTES, "a wrong width");
    in.require(in.signed(Integer.BYTES) * width == in.remaining(), "a wrong count");
    List<byte[]> members = new ArrayList<>();
    long previous = 0;
    while (in.remaining() > 0) {
      long member = in.signed(width);
      in.require(members.isEmpty() || member > previous, "members out of order");
      members.add(RdbInput.digits(member));
      RdbInput.requireFewEntries(members.size());
      previous = member;
    }
    return members;
  }
}
