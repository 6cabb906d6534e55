// The Redis workloads of a web application, at each of GATEWAY_URLS, for RecommendedSetupTest. Nothing is retried.
// Each line of the input is a number of steps; "progress" is printed once every workload has made that many more.
// At the end of the input, the totals are checked. Any error ends the process.
const assert = require('node:assert/strict');
const { createInterface } = require('node:readline');
const { Queue, Worker } = require('bullmq');
const Redis = require('ioredis');
const { range, sleep, until } = require('./common');

const URLS = process.env.GATEWAY_URLS.split(',');
const PAGE_KEYS = 500;
const OTHER_PAGES = range(Number(process.env.OTHER_KEYS) / PAGE_KEYS);
// Few enough for contention, and enough for each member to coordinate some.
const HOT_KEYS = 12;
const PAUSE_MILLIS = 50;
const UNLOCK = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) else return 0 end";

const loops = [];
let isOver = false;

function fail(what, error) {
  console.log(`${what}:`, error);
  process.exit(1);
}

function connect(url, options = {}) {
  // Redis 7.4 refuses the probe for maintenance notifications too, and the test allows no error reply.
  return new Redis(url, { maintNotifications: 'disabled', ...options })
    .on('error', (error) => fail('connection', error))
    .on('close', () => fail('connection', 'closed'));
}

// Runs step(client, number of the step, index of the gateway) again and again at each gateway.
function repeat(name, step) {
  for (const [gateway, url] of URLS.entries()) {
    const client = connect(url);
    const loop = { name: `${name} at gateway ${gateway}`, steps: 0, longestMillis: 0 };
    const run = async () => {
      for (; !isOver; loop.steps++) {
        const start = Date.now();
        await step(client, loop.steps, gateway);
        loop.longestMillis = Math.max(loop.longestMillis, Date.now() - start);
        await sleep(PAUSE_MILLIS);
      }
    };
    loop.end = run().catch((error) => fail(loop.name, error));
    loops.push(loop);
  }
}

// Each workload starts its loops, and may return a check for the end.
async function otherKeys(client) {
  const keysOf = (page) => range(PAGE_KEYS).map((n) => `product:${page}:${n}`);
  for (const page of OTHER_PAGES) await client.mset(keysOf(page).flatMap((key) => [key, key]));
  return async () => {
    for (const page of OTHER_PAGES) assert.deepEqual(await client.mget(keysOf(page)), keysOf(page));
  };
}

function jobs() {
  const worked = new Set();
  const report = (error) => fail('BullMQ', error);
  const work = async (job) => {
    assert(!worked.has(job.data), `job ${job.data} runs twice`);
    worked.add(job.data);
  };
  const queues = URLS.map((url) => new Queue('mail', { connection: connect(url) }).on('error', report));
  for (const url of URLS) {
    new Worker('mail', work, { connection: connect(url, { maxRetriesPerRequest: null }) })
      .on('error', report)
      .on('failed', (_job, error) => report(error))
      .on('stalled', (id) => report(`job ${id} has stalled`));
  }
  repeat('BullMQ', async (_client, n, gateway) => {
    const job = await queues[gateway].add('send', `${gateway}/${n}`);
    await until(`job ${job.data} is worked`, () => worked.has(job.data));
  });
  return async () => {
    const counts = () => queues[0].getJobCounts('completed', 'failed', 'active', 'waiting');
    await until('every job is completed', async () => (await counts()).completed >= worked.size);
    assert.deepEqual(await counts(), { completed: worked.size, failed: 0, active: 0, waiting: 0 });
    assert.equal((await queues[0].getWorkers()).length, URLS.length);
  };
}

function sessions() {
  repeat('sessions', async (client, n, gateway) => {
    const key = `session:${n % HOT_KEYS}`;
    const session = JSON.parse(await client.get(key));
    assert(n < HOT_KEYS || session, `${key} is lost`);
    if (session?.gateway === gateway) assert.equal(session.n, n - HOT_KEYS, `${key} is stale`);
    await client.set(key, JSON.stringify({ gateway, n }), 'EX', 86400);
  });
}

function cache() {
  repeat('cache', async (client, n) => {
    const key = `cache:${n % HOT_KEYS}`;
    const page = await client.get(key);
    if (n >= HOT_KEYS) assert.match(page, /^page \d+$/);
    await client.set(key, `page ${n}`);
  });
}

function rateLimiter() {
  const counts = range(HOT_KEYS).map(() => []);
  repeat('rate limiter', async (client, n) => {
    const key = `rate:${n % HOT_KEYS}`;
    const replies = await client.multi().incr(key).expire(key, 86400, 'NX').exec();
    for (const [error] of replies) assert.ifError(error);
    counts[n % HOT_KEYS].push(replies[0][1] - 1);
  });
  return () => {
    for (const seen of counts) assert.deepEqual(seen.toSorted((a, b) => a - b), range(seen.length));
  };
}

function lock() {
  let holders = 0;
  repeat('lock', async (client, n, gateway) => {
    const token = `${gateway}/${n}`;
    await until('the lock is free', () => client.set('lock:stock', token, 'EX', 600, 'NX'));
    assert.equal(++holders, 1);
    await sleep(10);
    holders--;
    assert.equal(await client.eval(UNLOCK, 1, 'lock:stock', token), 1);
  });
}

async function subscribers(first) {
  const channels = URLS.map((_url, gateway) => `news:${gateway}`);
  const sent = channels.map(() => 0);
  const received = URLS.map(() => channels.map(() => 0));
  for (const [gateway, url] of URLS.entries()) {
    const onMessage = (channel, text) => {
      const expected = received[gateway][channels.indexOf(channel)]++;
      if (Number(text) !== expected) fail(`${channel} at gateway ${gateway}`, `message ${text}, not ${expected}`);
    };
    await connect(url).on('message', onMessage).subscribe(channels);
  }
  await until('all subscribers count', async () => (await first.pubsub('NUMSUB', channels[0]))[1] === URLS.length);
  repeat('publisher', (client, _n, gateway) => client.publish(channels[gateway], sent[gateway]++));
  return () => until('every message has arrived', () => received.every((counts) => `${counts}` === `${sent}`));
}

async function main() {
  const client = connect(URLS[0]);
  const checks = [];
  for (const start of [otherKeys, jobs, sessions, cache, rateLimiter, lock, subscribers]) {
    checks.push(await start(client));
  }
  for await (const line of createInterface({ input: process.stdin })) {
    const goals = loops.map((loop) => loop.steps + Number(line));
    for (const [i, loop] of loops.entries()) {
      while (loop.steps < goals[i]) {
        const before = loop.steps;
        await until(`${loop.name} goes on`, () => loop.steps > before);
      }
    }
    console.log('progress');
  }
  isOver = true;
  await Promise.all(loops.map((loop) => loop.end));
  for (const check of checks) await check?.();
  for (const loop of loops) console.log(`${loop.name}: ${loop.steps} steps, the longest ${loop.longestMillis} ms`);
  process.exit(0);
}

main().catch((error) => fail('checks', error));
