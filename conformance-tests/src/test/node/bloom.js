// The Bloom filter interface of node-redis, for BloomClientsTest: node bloom.js PORT
import { deepEqual, rejects } from "node:assert/strict";
import { createClient, RESP_TYPES } from "redis";

for (const RESP of [2, 3]) {
  const client = await createClient({ RESP, socket: { host: "127.0.0.1", port: Number(process.argv[2]) } }).connect();
  const { bf } = client;
  const [key, copy] = [`bloom:node:${RESP}`, `bloom:node:copy:${RESP}`];

  deepEqual(await bf.reserve(key, 0.001, 2, { EXPANSION: 4 }), "OK");
  await rejects(bf.reserve(key, 0.001, 2), /item exists/);
  deepEqual([await bf.add(key, "Zoë"), await bf.add(key, "Zoë")], [true, false]);
  deepEqual(await bf.mAdd(key, ["Zoë", "Ada"]), [false, true]);
  deepEqual(await bf.insert(key, ["Ada", "Bob"], { NOCREATE: true }), [false, true]);
  deepEqual([await bf.exists(key, "Bob"), await bf.exists(key, "Eve")], [true, false]);
  deepEqual(await bf.card(key), 3);
  deepEqual(
    { ...(await bf.info(key)) },
    { Capacity: 10, Size: 192, "Number of filters": 2, "Number of items inserted": 3, "Expansion rate": 4 },
  );

  const binary = client.withTypeMapping({ [RESP_TYPES.BLOB_STRING]: Buffer });
  for (let at = await binary.bf.scanDump(key, 0); at.iterator !== 0; at = await binary.bf.scanDump(key, at.iterator)) {
    deepEqual(await bf.loadChunk(copy, at.iterator, at.chunk), "OK");
  }
  deepEqual(await bf.mExists(copy, ["Zoë", "Bob", "Eve"]), [true, true, false]);
  deepEqual(await client.multi().bf.add(copy, "Eve").bf.exists(key, "Eve").exec(), [true, false]);
  await client.close();
}
