package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.PipelinedLoad.Operation;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The loads of the table of budgets. Each needs only an empty cluster. */
final class CostRows {
  private static final String VALUE = "v".repeat(100);
  private static final String[] FIELDS = {"name", "Ada", "visits", "7", "token", VALUE};
  private static final String LIMITER =
      "local n = redis.call('INCR', KEYS[1]) redis.call('EXPIRE', KEYS[1], 600) return n";

  private static final String ENQUEUE =
      "redis.call('HSET', KEYS[1], 'data', ARGV[1], 'state', 'waiting')"
          + " redis.call('RPUSH', KEYS[2], KEYS[1]) return redis.call('LPOP', KEYS[2])";

  private static final String TRANSFER =
      "redis.call('DECR', KEYS[1]) return redis.call('INCR', KEYS[2])";

  private CostRows() {}

  /** The loads for a consistency level, by name. SET and HSET write new keys. */
  static Map<String, Function<Simulation, CostLoad>> at(Consistency level) {
    Map<String, Function<Simulation, CostLoad>> rows = new LinkedHashMap<>();
    rows.put("set", cluster -> new PipelinedLoad(cluster, CostRows::set));
    rows.put("get", cluster -> after(cluster, CostRows::set, CostRows::get));
    rows.put("incr", cluster -> new PipelinedLoad(cluster, CostRows::incr));
    rows.put("hset", cluster -> new PipelinedLoad(cluster, CostRows::hset));
    rows.put("hgetall", cluster -> after(cluster, CostRows::hset, CostRows::hgetall));
    rows.put("rate-limiter", CostRows::rateLimiter);
    // The writes raise a new node's concurrency limit, which would hold the transactions back.
    rows.put("multi", cluster -> after(cluster, CostRows::set, CostRows::multi));
    rows.put("job", JobQueueLoad::new);
    if (!level.isTransactional()) {
      rows.put("full-cache", FullCacheLoad::new);
      rows.put("hset-expiring", CostRows::hsetExpiring);
      rows.put("two-key-script", CostRows::twoKeyScript);
    }
    for (ChainedPipeline chained : ChainedPipeline.values()) {
      rows.put(chained.row, cluster -> chained.at(cluster, 0));
    }
    return rows;
  }

  /** The loads of clients that wait for each reply, by name. */
  static Map<String, Function<Simulation, CostLoad>> unpipelined() {
    Map<String, Function<Simulation, CostLoad>> rows = new LinkedHashMap<>();
    rows.put("set", cluster -> new PipelinedLoad(cluster, 1, 1, CostRows::set));
    rows.put("incr", cluster -> new PipelinedLoad(cluster, 1, 1, CostRows::incr));
    rows.put("hset", cluster -> new PipelinedLoad(cluster, 1, 1, CostRows::hset));
    rows.put("48-sets", cluster -> new PipelinedLoad(cluster, 48, 1, CostRows::set));
    return rows;
  }

  /** The same for reads. */
  static Map<String, Function<Simulation, CostLoad>> unpipelinedReads() {
    Map<String, Function<Simulation, CostLoad>> rows = new LinkedHashMap<>();
    rows.put(
        "get", cluster -> new PipelinedLoad(filled(cluster, CostRows::set), 1, 1, CostRows::get));
    rows.put(
        "hgetall",
        cluster -> new PipelinedLoad(filled(cluster, CostRows::hset), 1, 1, CostRows::hgetall));
    rows.put(
        "48-gets",
        cluster -> new PipelinedLoad(filled(cluster, CostRows::set), 48, 1, CostRows::get));
    rows.put(
        "48-hgetalls",
        cluster -> new PipelinedLoad(filled(cluster, CostRows::hset), 48, 1, CostRows::hgetall));
    return rows;
  }

  /** The loads for a cluster with many owner sets, by name. Their clients wait for each reply. */
  static Map<String, Function<Simulation, CostLoad>> acrossOwnerSets() {
    Map<String, Function<Simulation, CostLoad>> rows = new LinkedHashMap<>();
    rows.put("96-sets", cluster -> ofManyClients(warm(cluster), CostRows::set));
    rows.put("busy-sets", cluster -> ofManyClients(busy(cluster), CostRows::set));
    rows.put("96-gets", cluster -> ofManyClients(filled(cluster, CostRows::set), CostRows::get));
    rows.put("busy-hsets", cluster -> ofManyClients(busy(cluster), CostRows::hset));
    rows.put("96-mgets", cluster -> ofManyClients(filled(cluster, CostRows::set), CostRows::mget));
    rows.put("96-scripts", cluster -> ofManyClients(warm(cluster), CostRows::transfer));
    rows.put("job", JobQueueLoad::new);
    rows.put("light-sets", cluster -> new PipelinedLoad(cluster, 6, 1, CostRows::set));
    return rows;
  }

  private static CostLoad ofManyClients(Simulation cluster, IntFunction<Operation> operations) {
    return new PipelinedLoad(cluster, 96, 1, operations);
  }

  /**
   * Work takes no time here, so members never queue. Instead the gateways get to know a shorter
   * round trip, beside which the usual one looks like that of busy members.
   */
  private static Simulation busy(Simulation cluster) {
    cluster.delayAllMessages(CostMeter.DELAY_NANOS / 4);
    for (int client = 0; client < cluster.gateways.all.size(); client++) {
      cluster.query(CostLoad.connect(cluster, client), List.of(new Call("SET", "first", VALUE)));
    }
    cluster.delayAllMessages(CostMeter.DELAY_NANOS);
    return warm(cluster);
  }

  /** Raises the concurrency limits of new gateways, which would hold commands back. */
  private static Simulation warm(Simulation cluster) {
    return filled(cluster, i -> Operation.of(new Call("SET", "earlier:" + i, VALUE), "OK"));
  }

  /** Sixteen clients read the same ten keys. */
  static CostLoad sameKeys(Simulation cluster) {
    List<String> keys = IntStream.range(0, 10).mapToObj(i -> "flag:" + i).toList();
    keys.forEach(key -> cluster.query("SET", key, VALUE));
    return new PipelinedLoad(
        cluster,
        16,
        1,
        i -> new Operation(List.of(new Call("MGET", keys)), Collections.nCopies(10, VALUE)));
  }

  /** Runs a whole load of writes before the measured one. */
  private static CostLoad after(
      Simulation cluster, IntFunction<Operation> write, IntFunction<Operation> measured) {
    return new PipelinedLoad(filled(cluster, write), measured);
  }

  private static Simulation filled(Simulation cluster, IntFunction<Operation> write) {
    CostLoad writes = new PipelinedLoad(cluster, write);
    writes.warmUp();
    for (int run = 0; run < writes.runs(); run++) {
      writes.run();
    }
    return cluster;
  }

  private static Operation set(int i) {
    return Operation.of(new Call("SET", "string:" + i, VALUE), "OK");
  }

  private static Operation get(int i) {
    return Operation.of(new Call("GET", "string:" + i), VALUE);
  }

  private static Operation mget(int i) {
    List<String> keys = IntStream.range(0, 10).mapToObj(k -> key("string:", 10 * i + k)).toList();
    return new Operation(List.of(new Call("MGET", keys)), Collections.nCopies(10, VALUE));
  }

  private static Operation transfer(int i) {
    return Operation.of(
        new Call("EVAL", TRANSFER, 2, key("debit:", i), key("credit:", i)), visit(i));
  }

  private static Operation incr(int i) {
    return Operation.of(new Call("INCR", key("counter:", i)), visit(i));
  }

  private static Operation hset(int i) {
    return Operation.of(new Call("HSET", "hash:" + i, List.of(FIELDS)), "3");
  }

  private static Operation hgetall(int i) {
    return Operation.of(new Call("HGETALL", "hash:" + i), FIELDS);
  }

  /** Overwrites the fields of hashes that have a time to live. */
  private static CostLoad hsetExpiring(Simulation cluster) {
    new PipelinedLoad(cluster, CostRows::hset).run();
    new PipelinedLoad(cluster, i -> Operation.of(new Call("EXPIRE", "hash:" + i, 600), "1")).run();
    return new PipelinedLoad(
        cluster,
        i ->
            Operation.of(
                new Call("HSET", key("hash:", i), "name", i, "visits", i, "token", VALUE + i),
                "0"));
  }

  private static CostLoad twoKeyScript(Simulation cluster) {
    String sha = cluster.query("SCRIPT", "LOAD", ENQUEUE).texts().get(0);
    return new PipelinedLoad(
        cluster,
        i -> Operation.of(new Call("EVALSHA", sha, 2, "job:" + i, "queue", VALUE), "job:" + i));
  }

  private static CostLoad rateLimiter(Simulation cluster) {
    String sha = cluster.query("SCRIPT", "LOAD", LIMITER).texts().get(0);
    return new PipelinedLoad(
        cluster, i -> Operation.of(new Call("EVALSHA", sha, 1, key("limit:", i)), visit(i)));
  }

  private static Operation multi(int i) {
    return new Operation(
        Call.transaction(
            List.of(new Call("INCR", key("debit:", i)), new Call("INCR", key("credit:", i)))),
        List.of(visit(i), visit(i)));
  }

  /** The warm-up creates these keys, and the measured operations visit them again. */
  private static String key(String prefix, int operation) {
    return prefix + operation % PipelinedLoad.OPERATIONS;
  }

  private static String visit(int operation) {
    return Integer.toString(1 + operation / PipelinedLoad.OPERATIONS);
  }
}
