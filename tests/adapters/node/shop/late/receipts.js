// Each order leaves its receipt for later. WAY chooses when and how the receipts leave the process.
const { execFileSync } = require('node:child_process');
const { createSocket } = require('node:dgram');
const fs = require('node:fs');
const http = require('node:http');
const { promisify } = require('node:util');
const threads = require('node:worker_threads');

const { WAY, OUTSIDE_PORT, OUTSIDE_UDP_PORT } = process.env;
const agent = new http.Agent({ keepAlive: true });
const log = fs.createWriteStream('old.log', { flags: 'a' });
const waiting = [];
let isClosed = false;

const call = (path) =>
  new Promise((resolve, reject) => {
    const request = http.get({ host: '127.0.0.1', port: OUTSIDE_PORT, path, agent });
    request.on('response', (response) => resolve(response.resume())).on('error', reject);
  });

async function flush() {
  // A receipt stays in the queue until it has been sent.
  for (; waiting.length > 0; waiting.shift()) await call('/receipt');
}

/** The first attempt comes after the cases, as it would after a long backoff. No attempt is the last. */
function retry() {
  const again = () => setTimeout(retry, 50);
  if (isClosed) fetch(`http://127.0.0.1:${OUTSIDE_PORT}/receipt`).catch(again);
  else again();
}

async function sendEveryWay() {
  const udp = createSocket('udp4');
  for (const _ of waiting.splice(0)) {
    log.write('receipt\n');
    await Promise.allSettled([
      call('/receipt'),
      promisify(udp.send).call(udp, 'receipt', Number(OUTSIDE_UDP_PORT), '127.0.0.1'),
      fs.promises.appendFile('old.txt', 'receipt\n'),
      (async () => execFileSync('sh', ['-c', 'echo receipt >> old.txt']))(),
    ]);
  }
  udp.close();
}

function sendInThread() {
  const code = `for (let left = ${waiting.length}; left > 0; left--) fetch('http://127.0.0.1:${OUTSIDE_PORT}/receipt').catch(() => {})`;
  return new Promise((resolve) => new threads.Worker(code, { eval: true, env: {} }).on('exit', resolve));
}

if (WAY === 'every-way') process.once('beforeExit', sendEveryWay);
if (WAY === 'exit') process.on('exit', () => fs.appendFileSync('old.txt', 'receipt\n'.repeat(waiting.length)));
if (WAY === 'metrics') {
  const udp = createSocket('udp4').unref();
  // Only cases leave so many receipts.
  setInterval(() => waiting.length > 3 && udp.send('many', Number(OUTSIDE_UDP_PORT), '127.0.0.1'), 5).unref();
}
if (WAY === 'timer')
  setInterval(() => isClosed && waiting.splice(0).map(() => call('/receipt').catch(() => {})), 5).unref();

module.exports = {
  flush,
  sendInThread,
  isEmpty: () => waiting.length === 0,
  add: () => (WAY === 'retry' ? retry() : waiting.push('receipt')),
  close: () => (isClosed = true),
};
