// The methods of Driver.java, by ioredis.
import { Cluster, Redis } from "ioredis";

const PREFIX = { CHANNEL: "", PATTERN: "p", SHARD: "s" };

export async function connect({ host, port, cluster, protocol, name }, onMessage) {
  async function open() {
    const redisOptions = { protocol, connectionName: name };
    const ofCluster = { shardedSubscribers: true, slotsRefreshTimeout: 30_000 };
    const client = cluster
      ? new Cluster([{ host, port }], { redisOptions, lazyConnect: true, ...ofCluster })
      : new Redis({ host, port, lazyConnect: true, ...redisOptions });
    await client.connect();
    return client;
  }
  const redis = await open();
  const subscriber = await open();
  subscriber.on("message", (channel, message) => onMessage(message));
  subscriber.on("smessage", (channel, message) => onMessage(message));
  subscriber.on("pmessage", (pattern, channel, message) => onMessage(message));

  return {
    put: (key, value, millis) => redis.set(key, value, "PX", millis),
    getAll: (keys) => Promise.all(keys.map((key) => redis.get(key))),
    getAndRenew: (key, millis) => redis.getex(key, "PX", millis),
    delete: async (key) => (await redis.del(key)) === 1,
    async scan(match, count) {
      const nodes = cluster ? redis.nodes("master") : [redis];
      return (await Promise.all(nodes.map((node) => node.scanStream({ match, count }).toArray()))).flat(2);
    },
    lock: async (key, token, millis) => (await redis.set(key, token, "PX", millis, "NX")) === "OK",
    count: async (key, seconds) => (await redis.multi().incr(key).expire(key, seconds).exec())[0][1],
    subscribe: (kind, topic) => subscriber[`${PREFIX[kind]}subscribe`](topic),
    unsubscribe: (kind, topic) => subscriber[`${PREFIX[kind]}unsubscribe`](topic),
    publish: (kind, channel, message) => redis[kind === "SHARD" ? "spublish" : "publish"](channel, message),
  };
}
