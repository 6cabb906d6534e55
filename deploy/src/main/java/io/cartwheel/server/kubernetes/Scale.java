package io.cartwheel.server.kubernetes;

/** What Kubernetes says of the number of pods. */
public sealed interface Scale {
  /** So many pods are wanted, at least one. */
  record Wanted(int replicas) implements Scale {}

  /** All pods are to stop: none is wanted, or the release or its namespace is being deleted. */
  record None(String reason) implements Scale {}

  /** Kubernetes has given no answer that could be used. */
  record Unknown(String reason) implements Scale {}
}
