// ioredis and node-redis, with their defaults or with the settings of docs/reference/without-a-gateway.md.
// The class Applications of ClientFailoverTest describes the arguments and the output.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { createSecureContext } from "node:tls";
import Redis from "ioredis";
import { createClient, createCluster, createSentinel } from "redis";

const PACE_MILLIS = Number(process.env.PACE_MILLIS);
const tls = process.env.CA_FILE && { secureContext: createSecureContext({ ca: readFileSync(process.env.CA_FILE) }) };
const ignore = () => undefined;

function ioredis(mode, isTuned, nodes) {
  const timeouts = { tls, ...(isTuned && { connectTimeout: 1000, socketTimeout: 3000 }) };
  const client = {
    standalone: () => new Redis({ ...nodes[0], ...timeouts }),
    sentinel: () =>
      new Redis({
        sentinels: nodes,
        name: "mymaster",
        ...timeouts,
        ...(isTuned && { failoverDetector: true, sentinelCommandTimeout: 1000 }),
        ...(tls && { sentinelTLS: tls, enableTLSForSentinelMode: true }),
      }),
    cluster: () => new Redis.Cluster(nodes, { redisOptions: timeouts, ...(isTuned && { slotsRefreshInterval: 5000 }) }),
  }[mode]();
  client.on("error", ignore);
  return {
    client,
    pop: async (key) => (await client.brpop(key, 1))?.[1],
    listen: async (inbox) => {
      await client.subscribe(process.env.CHANNEL);
      client.on("message", (_, text) => inbox(text));
    },
    subscriberPort: () => client.subscriber.getInstance().options.port,
    close: () => client.disconnect(),
  };
}

async function nodeRedis(mode, isTuned, nodes) {
  const socket = {
    ...(tls && { tls: true, ...tls }),
    ...(isTuned && { connectTimeout: 1000, socketTimeout: 3000, reconnectStrategy: 100 }),
  };
  const options = { socket, ...(isTuned && { pingInterval: 1000 }) };
  const client = {
    standalone: () => createClient({ ...options, socket: { ...socket, ...nodes[0] } }),
    sentinel: () =>
      createSentinel({
        name: "mymaster",
        sentinelRootNodes: nodes,
        nodeClientOptions: options,
        sentinelClientOptions: options,
      }),
    cluster: () =>
      createCluster({
        rootNodes: nodes.map((node) => ({ socket: node })),
        defaults: options,
        ...(isTuned && { topologyRefreshOnReconnectionAttemptStrategy: 100 }),
      }),
  }[mode]();
  await client.on("error", ignore).connect();
  return {
    client,
    pop: async (key) => (await client.brPop(key, 1))?.element,
    listen: (inbox) => client.subscribe(process.env.CHANNEL, inbox),
    subscriberPort: () => client.pubSubNode.address.split(":")[1],
    close: () => client.destroy(),
  };
}

async function run(role, [prefix, name, mode, tuned, ports]) {
  const report = (start, result) => process.stdout.write(`${prefix} ${role} ${start} ${Date.now()} ${result}\n`);
  const nodes = ports.split(",").map((port) => ({ host: "127.0.0.1", port: Number(port) }));
  let library;
  for (let number = 1; !process.stdin.readableEnded; number++) {
    const start = Date.now();
    try {
      library ??= await (name === "ioredis" ? ioredis : nodeRedis)(mode, tuned === "true", nodes);
      if (role === "SUBSCRIBER") {
        await library.listen((text) => report(Date.now(), text));
        // A cluster client subscribes at a random node, but it is the first one that will fail.
        // With TLS, drawing again and again would cost too many handshakes.
        if (mode !== "cluster" || tls || Number(library.subscriberPort()) === nodes[0].port) {
          return;
        }
        library.close();
        library = undefined;
        continue;
      }
      if (role === "WORKER") {
        const job = await library.pop(`${prefix}:jobs`);
        if (job) {
          report(start, job);
        }
        continue;
      }
      await library.client.set(`${prefix}:register`, String(number));
      await library.client.incr(`${prefix}:${number}`);
      report(start, number);
    } catch (error) {
      report(start, `${number} ${error.constructor.name}: ${error.message}`);
    }
    await sleep(PACE_MILLIS);
  }
}

// The clients share this process, so one library's stray rejection must not end the others.
process.on("unhandledRejection", (error) => process.stderr.write(`unhandled rejection: ${error?.stack}\n`));
process.stdin.resume();
const clients = process.argv.slice(2).map((client) => client.split(" "));
await Promise.all(["WRITER", "WORKER", "SUBSCRIBER"].flatMap((role) => clients.map((client) => run(role, client))));
