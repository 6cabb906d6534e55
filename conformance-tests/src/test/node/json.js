// The JSON interface of node-redis, for JsonClientsTest: node json.js PORT
import { deepEqual } from "node:assert/strict";
import { createClient } from "redis";

for (const RESP of [2, 3]) {
  const client = await createClient({ RESP, socket: { host: "127.0.0.1", port: Number(process.argv[2]) } }).connect();
  const { json } = client;
  const [key, other] = [`json:node:${RESP}`, `json:node:other:${RESP}`];

  deepEqual(await json.set(key, "$", { name: "Zoë", n: 1, on: true, tags: [] }), "OK");
  deepEqual(await json.set(key, "$.n", 2, { NX: true }), null);
  deepEqual(await json.arrAppend(key, "$.tags", "a", { c: 1 }), [2]);
  deepEqual(await json.arrInsert(key, "$.tags", 1, "b"), [3]);
  deepEqual(await json.arrIndex(key, "$.tags", "b"), [1]);
  deepEqual(await json.arrPop(key, { path: "$.tags" }), [{ c: 1 }]);
  deepEqual(await json.arrTrim(key, "$.tags", 1, 1), [1]);
  deepEqual(await json.arrLen(key, { path: ".tags" }), 1);
  deepEqual(await json.numIncrBy(key, "$.n", 1.5), [2.5]);
  deepEqual(await json.numMultBy(key, "$.n", 2), [5]);
  deepEqual(await json.toggle(key, "$.on"), [0]);
  deepEqual(await json.strAppend(key, "!", { path: "$.name" }), [5]);
  deepEqual(await json.type(key), "object");
  deepEqual(await json.type(key, { path: "$.tags" }), ["array"]);
  deepEqual(await json.merge(key, "$", { on: null }), "OK");
  deepEqual(await json.objKeys(key), ["name", "n", "tags"]);
  deepEqual(await json.clear(key, { path: "$.tags" }), 1);
  deepEqual(await json.mSet([{ key: other, path: "$", value: { n: 7 } }]), "OK");
  deepEqual(await json.mGet([key, other, "json:none"], "$.n"), [[5], [7], null]);
  deepEqual(await client.multi().json.del(other).json.get(key).exec(), [1, { name: "Zoë!", n: 5, tags: [] }]);
  await client.close();
}
