// A BullMQ producer and worker that find their server through Sentinel, for JobQueueFailoverTest.
// Each line of the input says up to which number jobs are to be queued. Each job appends its number to worked.txt.
// At the end of the input, the queue must have completed every job.
const { appendFileSync } = require('fs');
const { createInterface } = require('readline');
const { Queue, Worker } = require('bullmq');
const { sleep, same, until } = require('./common');

const sentinels = process.env.SENTINEL_PORTS.split(',').map(port => ({ host: '127.0.0.1', port: +port }));
const connection = { sentinels, name: 'mymaster' };
const report = error => console.log(error.message);
const queue = new Queue('jobs', { connection }).on('error', report);

// A job whose reply was lost in a kill is handed out again when its lock expires, by default after 30 s.
new Worker('jobs', async job => {
  await sleep(10);
  appendFileSync('worked.txt', job.data + '\n');
}, { connection, concurrency: 4, lockDuration: 5000, stalledInterval: 2000, maxStalledCount: 10 }).on('error', report);

async function add(number) {
  for (;;) {
    try {
      return await queue.add('job', number, { jobId: `job-${number}` });
    } catch (error) {
      report(error);
      await sleep(100);
    }
  }
}

async function main() {
  let next = 0;
  for await (const line of createInterface({ input: process.stdin })) {
    for (; next < +line; next++) await add(next);
  }
  const counts = () => queue.getJobCounts('completed', 'failed', 'active', 'waiting');
  await until('every job is completed', async () => (await counts()).completed >= next).catch(report);
  same('jobs', await counts(), { completed: next, failed: 0, active: 0, waiting: 0 });
  process.exit(0);
}

main();
