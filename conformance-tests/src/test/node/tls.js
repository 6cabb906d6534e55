// ioredis over TLS, for LocalTlsTest: node tls.js DIRECTORY PORT CLUSTER-PORT SENTINEL-PORT
// Writes and reads keys of many slots in each mode, and prints the modes that have worked.
import assert from "node:assert";
import { readFileSync } from "node:fs";
import Redis from "ioredis";

const [directory, ...ports] = process.argv.slice(2);
const [single, cluster, sentinel] = ports.map((port) => ({ host: "127.0.0.1", port: Number(port) }));
const read = (name) => readFileSync(`${directory}/${name}`);
const tls = { ca: read("ca.crt"), cert: read("client.crt"), key: read("client.key") };

const clients = {
  plain: () => new Redis({ ...single, tls }),
  cluster: () => new Redis.Cluster([cluster], { redisOptions: { tls }, slotsRefreshTimeout: 30000 }),
  sentinel: () =>
    new Redis({ sentinels: [sentinel], name: "mymaster", tls, sentinelTLS: tls, enableTLSForSentinelMode: true }),
};
for (const [mode, connect] of Object.entries(clients)) {
  const redis = connect();
  for (let i = 0; i < 30; i++) {
    await redis.set(`ioredis:${mode}:${i}`, i);
    assert.equal(await redis.get(`ioredis:${mode}:${i}`), String(i));
  }
  console.log(mode);
}
process.exit();
