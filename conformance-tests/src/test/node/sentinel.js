// ioredis through Sentinel, for SentinelClientsTest: node sentinel.js PASSWORD SENTINEL-PASSWORD PORT...
// Sets each key that it reads from the input, and prints the reply or the error.
import { createInterface } from "node:readline";
import Redis from "ioredis";

const [password, sentinelPassword, ...ports] = process.argv.slice(2);
const sentinels = ports.map((port) => ({ host: "127.0.0.1", port: Number(port) }));
const redis = new Redis({ sentinels, name: "mymaster", password, sentinelPassword }).on("error", () => {});

for await (const key of createInterface({ input: process.stdin })) {
  console.log(await redis.set(key, "v").catch((error) => error.message));
}
process.exit();
