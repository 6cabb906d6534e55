// The BullMQ workload of deploy/bin/bench: default options, no hash tag, and jobs that do nothing.
// usage: bullmq-rate.js add PORT QUEUE JOBS
//        bullmq-rate.js work PORT QUEUE JOBS CONCURRENCY
// Prints the jobs per second, without the time to start and connect.
const { Queue, Worker } = require('bullmq');

const [mode, port, name, jobsWord, concurrency] = process.argv.slice(2);
const jobs = Number(jobsWord);
const connection = { host: '127.0.0.1', port: Number(port) };
const BULK = 100;

function fail(error) {
  console.log(error.message);
  process.exit(1);
}

function report(startMillis) {
  console.log(Math.round((1000 * jobs) / (performance.now() - startMillis)));
  process.exit(0);
}

async function add() {
  const queue = new Queue(name, { connection }).on('error', fail);
  await queue.waitUntilReady();
  const start = performance.now();
  for (let added = 0; added < jobs; added += BULK) {
    const length = Math.min(BULK, jobs - added);
    await queue.addBulk(Array.from({ length }, (_, i) => ({ name: 'job', data: { n: added + i } })));
  }
  report(start);
}

async function work() {
  const options = { connection, concurrency: Number(concurrency), autorun: false };
  const worker = new Worker(name, async () => {}, options).on('error', fail);
  await worker.waitUntilReady();
  const start = performance.now();
  let completed = 0;
  worker.on('failed', (job, error) => fail(error));
  worker.on('completed', () => ++completed === jobs && report(start));
  await worker.run();
}

({ add, work })[mode]().catch(fail);
