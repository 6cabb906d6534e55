package io.cartwheel.cluster.simulate;

/** What an operator does during a run, besides the faults. Ordinary seeds have none of it. */
enum Change {
  /** See {@link KeyspaceChanger}. */
  KEYSPACES,
  /** See {@link CacheWorkload}. */
  CACHES,
  /** See {@link Upgrader}. */
  UPGRADES
}
