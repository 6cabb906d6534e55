// A BullMQ producer and a worker at each node of NODE_PORTS, for TransactionalFailoverTest. They retry nothing.
// At the end of the input, every job must have run exactly once, without any error.
const { appendFileSync } = require('node:fs');
const { Queue, Worker } = require('bullmq');
const { host, sleep, range, same, until } = require('./common');

const errors = [], runs = [];
const report = error => errors.push(error.message);
const connections = process.env.NODE_PORTS.split(',').map(port => ({ host, port: +port }));
const queue = new Queue('jobs', { connection: connections[0] }).on('error', report);
for (const connection of connections) {
  new Worker('jobs', async job => {
    runs.push(job.data.number);
    appendFileSync('worked.txt', `${job.data.number}\n`);
  }, { connection }).on('error', report);
}

async function main() {
  let isOver = false, jobs = 0;
  process.stdin.on('end', () => { isOver = true; }).resume();
  for (; !isOver; await sleep(100)) await queue.add('job', { number: jobs++ });
  await until('every job is completed', async () => await queue.getCompletedCount() >= jobs);
  same('errors', errors, []);
  same('runs', runs.sort((a, b) => a - b), range(jobs));
  console.log(`${jobs} jobs ran once`);
  process.exit(0);
}

main();
