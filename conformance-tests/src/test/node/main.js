// One client of ioredis or node-redis, driven by ProcessDriver.java: node main.js LIBRARY TARGET-AS-JSON
// Each line of the input is [method, ...arguments], and is answered by a line {result} or {error}. Lines {message} come
// in between.
import { createInterface } from "node:readline";

const [library, target] = process.argv.slice(2);
const print = (line) => console.log(JSON.stringify(line));
const { connect } = await import(`./${library}.js`);
const driver = await connect(JSON.parse(target), (message) => print({ message }));

for await (const line of createInterface({ input: process.stdin })) {
  const [method, ...args] = JSON.parse(line);
  try {
    print({ result: (await driver[method](...args)) ?? null });
  } catch (error) {
    print({ error: error.stack });
  }
}
process.exit();
