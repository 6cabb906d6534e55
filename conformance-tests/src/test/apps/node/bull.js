// Bull: retries, delays, priorities, results, cleaning.
const { url, squares, range, same, fault, main } = require('./common');
const Queue = require('bull');
const queue = new Queue('squares', url).on('error', fault);

main({
  async jobs() {
    const made = [];
    for (const n of range(50)) {
      made.push(await queue.add({ n }, { attempts: 3, backoff: 200, delay: n % 7 ? 0 : 1000, priority: n % 3 }));
    }
    queue.process(4, async ({ data: { n }, attemptsMade }) => {
      if (n % 10 === 0 && !attemptsMade) throw new Error('first attempt');
      return n * n;
    });
    queue.setMaxListeners(200);
    same('results', await Promise.all(made.map(job => job.finished())), squares);
    same('completed', (await queue.getJobCounts()).completed, 50);
    same('workers', (await queue.getWorkers()).length, 1);
  },
  async clean() {
    same('cleaned', (await queue.clean(0, 'completed')).length >= 49, true);
    await queue.obliterate({ force: true });
  },
});
