package io.cartwheel.resp.command.hyperloglog;

/** What the dense and the sparse form of a HyperLogLog have in common. */
final class Layout {
  static final int REGISTERS = 1 << Observation.REGISTER_BITS;
  static final int HEADER_BYTES = 16;

  private Layout() {}
}
