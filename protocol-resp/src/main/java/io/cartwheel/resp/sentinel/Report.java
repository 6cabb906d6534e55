package io.cartwheel.resp.sentinel;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;

/**
 * What a Sentinel tells the others with each of its node's heartbeats.
 *
 * @param address {@code host:port} of its Sentinel port
 * @param isServing whether its node reaches its quorums
 * @param master its current choice
 * @param isMasterDown its vote for a fail-over from that master
 */
record Report(
    String runId, String address, boolean isServing, Master master, boolean isMasterDown) {

  byte[] encode() {
    return new ByteWriter()
        .writeString(runId)
        .writeString(address)
        .writeBoolean(isServing)
        .writeVarint(master.epoch())
        .writeString(master.address())
        .writeVarint(master.beat())
        .writeBoolean(isMasterDown)
        .toByteArray();
  }

  static Report decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    return new Report(
        in.readString(),
        in.readString(),
        in.readBoolean(),
        new Master(in.readVarint(), in.readString(), in.readVarint()),
        in.readBoolean());
  }
}
