package io.cartwheel.resp.command.stream;

/** What a command that removes entries does about the consumer groups that refer to them. */
enum ReferencePolicy {
  /** The entries go, and stay in the groups' pending lists. */
  KEEPREF,
  /** The entries also go from all pending lists. */
  DELREF,
  /** Only entries that every group has read and acknowledged go. */
  ACKED
}
