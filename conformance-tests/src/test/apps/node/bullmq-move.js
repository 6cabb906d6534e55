// A BullMQ producer and a slower worker, for ApplicationMoveTest. Both append the numbers of their jobs to a file.
// They run until the end of the input. With DRAIN set nothing is produced, and the queue must end up empty.
// FIRST is the number of the first job.
const { appendFileSync } = require('fs');
const { Queue, Worker } = require('bullmq');
const { host, port, sleep, same, until } = require('./common');

const connection = { host, port };
const queue = new Queue('jobs', { connection });
const drains = Boolean(process.env.DRAIN);
const worker = new Worker('jobs', async job => {
  await sleep(drains ? 0 : 150);
  appendFileSync('worked.txt', job.data + '\n');
}, { connection, concurrency: drains ? 8 : 1 });

let isStopped = false;
process.stdin.on('end', () => { isStopped = true; }).resume();

async function main() {
  for (let number = Number(process.env.FIRST ?? 0); !isStopped; number++) {
    if (!drains) {
      const add = () => queue.add('job', number, { delay: number % 5 === 0 ? 2000 : 0, priority: number % 3 });
      // A command that is under way when a node dies can fail with an unknown outcome.
      await add().catch(error => error.message.startsWith('NOQUORUM') ? add() : Promise.reject(error));
      appendFileSync('queued.txt', number + '\n');
    }
    await sleep(100);
  }
  if (drains) {
    await until('the queue is empty', async () => await queue.count() + await queue.getActiveCount() === 0, 240);
    same('failed jobs', await queue.getFailedCount(), 0);
  }
  await worker.close();
  process.exit(0);
}

main();
