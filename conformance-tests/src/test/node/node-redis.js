// The methods of Driver.java and Structures.java, by node-redis.
import { createClient, createCluster } from "redis";

const SUBSCRIBE = { CHANNEL: "subscribe", PATTERN: "pSubscribe", SHARD: "sSubscribe" };
const UNSUBSCRIBE = { CHANNEL: "unsubscribe", PATTERN: "pUnsubscribe", SHARD: "sUnsubscribe" };
const WAIT_SECONDS = 20;
const px = (value) => ({ type: "PX", value });

export async function connect({ host, port, cluster, protocol, name }, onMessage) {
  function open(options) {
    const socket = { host, port };
    // One of the two clients of a cluster would read from replicas, and must cope with finding none.
    const useReplicas = protocol === 3;
    const client = cluster
      ? createCluster({ rootNodes: [{ socket }], defaults: { name }, RESP: protocol, useReplicas, ...options })
      : createClient({ socket, name, RESP: protocol, ...options });
    return client.connect();
  }
  const redis = await open();
  // In RESP3 one connection does both; a client of a cluster opens what it needs.
  const subscriber = cluster || protocol === 3 ? redis : await open();
  let caching;

  return {
    put: (key, value, millis) => redis.set(key, value, { expiration: px(millis) }),
    getAll: (keys) => Promise.all(keys.map((key) => redis.get(key))),
    getAndRenew: (key, millis) => redis.getEx(key, px(millis)),
    delete: async (key) => (await redis.del(key)) === 1,
    async scan(MATCH, COUNT) {
      const nodes = cluster ? await Promise.all(redis.masters.map((node) => redis.nodeClient(node))) : [redis];
      const keys = [];
      for (const node of nodes) {
        for await (const page of node.scanIterator({ MATCH, COUNT })) keys.push(...page);
      }
      return keys;
    },
    lock: async (key, token, millis) =>
      (await redis.set(key, token, { condition: "NX", expiration: px(millis) })) === "OK",
    count: async (key, seconds) => (await redis.multi().incr(key).expire(key, seconds).exec())[0],
    subscribe: (kind, topic) => subscriber[SUBSCRIBE[kind]](topic, onMessage),
    unsubscribe: (kind, topic) => subscriber[UNSUBSCRIBE[kind]](topic),
    publish: (kind, channel, message) => redis[kind === "SHARD" ? "sPublish" : "publish"](channel, message),
    async getCached(key) {
      caching ??= await open({ clientSideCache: { maxEntries: 100 } });
      return caching.get(key);
    },

    putFields: (key, fields) => redis.hSet(key, fields),
    fields: (key) => redis.hGetAll(key),
    addMember: async (key, member) => (await redis.sAdd(key, member)) === 1,
    members: (key) => redis.sMembers(key),
    enqueue: (key, job) => redis.rPush(key, job),
    take: async (key) => (await redis.blPop(key, WAIT_SECONDS)).element,
    addPoints: (key, player, points) => redis.zIncrBy(key, points, player),
    async best(key, count) {
      const members = await redis.zRangeWithScores(key, 0, count - 1, { REV: true });
      return members.map(({ value, score }) => ({ player: value, points: score }));
    },
    createGroup: (key, group) => redis.xGroupCreate(key, group, "$", { MKSTREAM: true }),
    append: (key, fields) => redis.xAdd(key, "*", fields),
    async readGroup(key, group, consumer) {
      const [{ messages }] = await redis.xReadGroup(group, consumer, { key, id: ">" });
      return messages.map(({ id, message }) => ({ id, fields: message }));
    },
    acknowledge: (key, group, id) => redis.xAck(key, group, id),
  };
}
