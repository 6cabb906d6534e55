package io.cartwheel.cluster.request;

import org.jspecify.annotations.NullMarked;

/** A message of PUBLISH, or of SPUBLISH, whose channels have names of their own. */
@NullMarked
public record ChannelMessage(byte[] channel, byte[] payload, boolean isSharded) {}
