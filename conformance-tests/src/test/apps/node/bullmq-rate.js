// BullMQ for deploy/bin/bench; QueueWorkers.java describes the arguments, input and output.
const readline = require('node:readline');
const { Queue, Worker } = require('bullmq');

const [port, name, concurrency] = process.argv.slice(2);
const connection = { host: '127.0.0.1', port: Number(port) };
const payload = 'x'.repeat(200);
const queue = new Queue(name, { connection }).on('error', fail);

function fail(error) {
  console.log(error.message);
  process.exit(1);
}

// Not awaited: a producer does not take up a worker's slot.
function add(deadline, length) {
  queue.add('link', { deadline, length, payload }, { removeOnComplete: 1000 }).catch(fail);
}

async function work({ data }) {
  if (Date.now() >= data.deadline) return data.length;
  add(data.deadline, data.length + 1);
}

new Worker(name, work, { connection, concurrency: Number(concurrency) })
  .on('error', fail)
  .on('failed', (_job, error) => fail(error))
  .on('completed', (_job, length) => length && console.log(`chain ${length}`));
readline.createInterface({ input: process.stdin }).on('line', (deadline) => add(Number(deadline), 1));
