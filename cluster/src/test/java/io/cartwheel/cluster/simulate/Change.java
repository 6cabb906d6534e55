package io.cartwheel.cluster.simulate;

/** What happens in a run besides the faults of its plan. Ordinary seeds have none of it. */
enum Change {
  /** See {@link KeyspaceChanger}. */
  KEYSPACES,
  /** See {@link CacheWorkload}. */
  CACHES,
  /** See {@link Upgrader}. */
  UPGRADES,
  /** See {@link GatewayPlans}. */
  GATEWAYS,
  /** See {@link LastingPhase}. */
  LASTING_FAULT
}
