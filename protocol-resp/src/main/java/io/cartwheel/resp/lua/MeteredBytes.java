package io.cartwheel.resp.lua;

import java.io.ByteArrayOutputStream;

/** A string that is being made; the meter hears of each part before it is added. */
public final class MeteredBytes {
  private final Meter meter;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  public MeteredBytes(Meter meter) {
    this.meter = meter;
    meter.onBytes(Meter.OBJECT_BYTES);
  }

  public MeteredBytes add(int oneByte) {
    meter.onBytes(1);
    meter.onWork(1);
    bytes.write(oneByte);
    return this;
  }

  public MeteredBytes add(String text) {
    return add(LuaValue.valueOf(text));
  }

  public MeteredBytes add(LuaString string) {
    return add(string, 0, string.length());
  }

  public MeteredBytes add(LuaString string, int from, int to) {
    meter.onBytes(to - from);
    meter.onWork(1);
    bytes.write(string.bytes, from, to - from);
    return this;
  }

  /** The lowest bytes of a number; zeros beyond its eight. */
  public MeteredBytes addInteger(long bits, int count, boolean isBigEndian) {
    for (int i = 0; i < count; i++) {
      int place = isBigEndian ? count - 1 - i : i;
      add(place < Long.BYTES ? (int) (bits >>> (Byte.SIZE * place)) : 0);
    }
    return this;
  }

  public int size() {
    return bytes.size();
  }

  public byte[] toBytes() {
    return bytes.toByteArray();
  }

  public LuaString toLua() {
    return new LuaString(toBytes());
  }
}
