// What the Node scenarios share.
const { isDeepStrictEqual } = require('util');
const env = process.env, faults = [];
const sleep = ms => new Promise(done => setTimeout(done, ms));
const range = n => [...Array(n).keys()];
const text = e => [e.message || e, ...(e.previousErrors || []).map(p => p.message)].join(' ').split('\n')[0].slice(0, 200);

function same(what, got, wanted) {
  if (!isDeepStrictEqual(got, wanted)) {
    throw new Error(`${what}: got ${JSON.stringify(got)?.slice(0, 120)}, wanted ${JSON.stringify(wanted).slice(0, 80)}`);
  }
}

async function until(what, condition, seconds = 60) {
  for (const end = Date.now() + seconds * 1000; !(await condition()); await sleep(100)) {
    if (Date.now() > end) throw new Error(`${what}: not within ${seconds} s`);
  }
}

// For errors that a library reports as events.
function fault(e) {
  if (!faults.includes(text(e))) { faults.push(text(e)); console.log(e); }
}

async function main(steps) {
  process.on('unhandledRejection', fault);
  for (const [name, step] of Object.entries(steps)) {
    try {
      await Promise.race([step(), sleep(120000).then(() => { throw new Error('no end after 120 s'); })]);
      console.log('step ok:', name);
    } catch (e) {
      faults.push(`${name}: ${text(e)}`);
      console.log('step failed:', name, e);
    }
  }
  console.log(faults.length ? 'CAUSE: ' + faults.join(' | ') : 'SCENARIO OK');
  process.exit(faults.length ? 1 : 0);
}

module.exports = { host: env.REDIS_HOST, port: +env.REDIS_PORT, url: env.REDIS_URL,
  squares: range(50).map(n => n * n), sleep, range, same, until, fault, main };
