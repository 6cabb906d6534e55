package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.simulate.PipelinedLoad.Operation;

/** Sets new keys in a full cache, so that each operation includes an eviction. */
final class FullCacheLoad implements CostLoad {
  /** For about a thousand keys at each node. */
  private static final int LIMIT_BYTES = 180_000;

  private static final String VALUE = "v".repeat(100);

  private final Simulation simulation;
  private final PipelinedLoad writes;

  FullCacheLoad(Simulation simulation) {
    this.simulation = simulation;
    this.writes =
        new PipelinedLoad(
            simulation, i -> Operation.of(new Call("SET", CacheFixture.PREFIX + i, VALUE), "OK"));
  }

  @Override
  public void warmUp() {
    CacheFixture cache = new CacheFixture(simulation, LIMIT_BYTES);
    for (int runs = 0; cache.evicted() < 2 * PipelinedLoad.OPERATIONS; runs++) {
      assertTrue(runs < 30, "the cache does not evict");
      writes.run();
    }
  }

  /** What the evictor allocates varies by a fifth between runs. */
  @Override
  public int runs() {
    return 8;
  }

  @Override
  public int run() {
    return writes.run();
  }

  @Override
  public int independentOperations() {
    return writes.independentOperations();
  }
}
