package io.cartwheel.resp.simulate;

/** The faults that a seed can choose from. */
enum Fault {
  /** Messages between nodes are lost. */
  LOST,
  /** Messages arrive a second time, up to half a second later. */
  DOUBLED,
  /** Messages are delayed, and with them all later ones on their connection. */
  LATE,
  /** Two groups of nodes lose their connections. */
  CUT,
  /** One direction of a link silently drops everything. */
  ONE_WAY,
  /** One node at a time is killed, and restarted. */
  KILL,
  /** Any number of nodes are killed at once, and restarted. */
  KILL_MANY,
  /** A node's process is suspended. */
  PAUSE,
  /** A client's connection breaks. */
  DISCONNECT
}
