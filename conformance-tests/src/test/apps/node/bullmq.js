// BullMQ: retries, delays, priorities, events, a flow over two queues, a scheduler, cleaning.
const { host, port, squares, range, same, until, fault, main } = require('./common');
const { Queue, Worker, QueueEvents, FlowProducer } = require('bullmq');
const options = { connection: { host, port } };
const queue = new Queue('squares', options).on('error', fault);
const events = new QueueEvents('squares', options).on('error', fault);
let ticks = 0;

main({
  async jobs() {
    await events.waitUntilReady();
    const job = n => ({ name: 'square', data: { n },
      opts: { attempts: 3, backoff: 200, delay: n % 7 ? 0 : 1000, priority: n % 3 } });
    const made = [];
    for (const { name, data, opts } of range(30).map(job)) made.push(await queue.add(name, data, opts));
    made.push(...await queue.addBulk(range(50).slice(30).map(job)));
    new Worker('squares', async ({ name, data: { n }, attemptsMade }) => {
      if (name === 'tick') return ticks++;
      if (n % 10 === 0 && !attemptsMade) throw new Error('first attempt');
      return n * n;
    }, { ...options, concurrency: 4 }).on('error', fault);
    same('results', await Promise.all(made.map(j => j.waitUntilFinished(events, 60000))), squares);
    same('counts', await queue.getJobCounts('completed', 'failed'), { completed: 50, failed: 0 });
    same('workers', (await queue.getWorkers()).length, 1);
  },
  async flow() {
    await new FlowProducer(options).add({ name: 'sum', queueName: 'sums',
      children: [1, 2, 3].map(n => ({ name: 'square', queueName: 'squares', data: { n } })) });
    let sum;
    new Worker('sums', async j => { sum = Object.values(await j.getChildrenValues()).reduce((a, b) => a + b); }, options)
      .on('error', fault);
    await until('the parent', () => sum);
    same('sum', sum, 14);
  },
  async scheduler() {
    await queue.upsertJobScheduler('tick', { every: 300 }, { name: 'tick' });
    await until('three ticks', () => ticks >= 3);
    await queue.removeJobScheduler('tick');
  },
  async clean() {
    same('cleaned', (await queue.clean(0, 1000, 'completed')).length >= 53, true);
    await queue.obliterate({ force: true });
  },
  // A queue whose workers were away for a while, and which is then drained.
  async backlog() {
    const big = new Queue('backlog', options).on('error', fault);
    for (const _ of range(12)) await big.addBulk(range(100).map(n => ({ name: 'mail', data: { n } })));
    same('waiting', await big.getWaitingCount(), 1200);
    await big.drain();
    same('waiting after drain', await big.getWaitingCount(), 0);
  },
});
