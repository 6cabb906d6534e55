package io.cartwheel.resp.command.geo;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.math.BigDecimal;

/** The units of distances. */
enum Unit {
  M(1),
  KM(1000),
  FT(0.3048),
  MI(1609.34);

  private final double metersEach;

  Unit(double metersEach) {
    this.metersEach = metersEach;
  }

  static Unit parse(byte[] word) throws ReplyException {
    Unit unit = Args.constant(values(), word);
    if (unit == null) {
      throw new ReplyException(Reply.err("unsupported unit provided. please use M, KM, FT, MI"));
    }
    return unit;
  }

  double toMeters(double distance) {
    return distance * metersEach;
  }

  double ofMeters(double meters) {
    return meters / metersEach;
  }

  /** A distance in this unit, with four decimals. */
  Reply reply(double meters) {
    return Reply.bulk(
        BigDecimal.valueOf((long) Math.rint(ofMeters(meters) * 1e4), 4).toPlainString());
  }
}
