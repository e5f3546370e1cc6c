// A shop for tests: `store`, `web`, `worker` or `audit`, by the first argument. The variable BUG plants one bug.
import { randomUUID } from 'node:crypto';
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const { BUG, PORT, DATA, DB, CACHE } = process.env;

function serve(handle) {
  const server = createServer(async (request, response) => {
    const [status, body = null] = await text(request)
      .then((sent) => handle(request, sent))
      .catch((error) => {
        console.error(`${request.url} (${request.headers['x-session']}) failed: ${error.message}`);
        return [500];
      });
    response.writeHead(status).end(JSON.stringify(body));
  }).listen(Number(PORT), '127.0.0.1');
  if (BUG !== 'no-drain') process.on('SIGTERM', () => server.close(() => process.exit()));
}

/** POST sets several keys at once; GET reads a key, or lists a prefix that ends in a colon. */
function store() {
  const log = `${DATA}/log`;
  const lines = readFileSync(log, { encoding: 'utf8', flag: 'a+' }).split('\n').slice(0, -1);
  const data = Object.assign({}, ...lines.map((line) => JSON.parse(line)));
  serve(async ({ method, url = '' }, body) => {
    const key = url.slice(1);
    if (key.endsWith(':')) return [200, Object.keys(data).filter((one) => one.startsWith(key) && data[one] !== null)];
    if (method === 'GET') return [200, data[key]];
    appendFileSync(log, `${body}\n`);
    Object.assign(data, JSON.parse(body));
    return [200];
  });
}

async function call(url, changes) {
  const signal = BUG === 'no-timeout' ? null : AbortSignal.timeout(url?.startsWith(`${CACHE}`) ? 300 : 2_000);
  const response = await fetch(`${url}`, { signal, ...(changes && { method: 'POST', body: JSON.stringify(changes) }) });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response.json();
}

let freeConnections = 5;

async function pooled(work) {
  if (BUG !== 'pool-leak') return work();
  while (freeConnections === 0) await sleep(50);
  freeConnections -= 1;
  const value = await work();
  freeConnections += 1;
  return value;
}

const cache = (path, changes) => (CACHE === undefined ? null : call(CACHE + path, changes).catch(() => null));

async function put(key, item) {
  const [order, job] = [{ [`order:${key}`]: item }, { [`job:${key}`]: true }];
  for (const changes of BUG === 'dual-write' ? [order, job] : [{ ...order, ...job }])
    await pooled(() => call(DB, changes));
  await cache('/', { [key]: null });
  return [202];
}

async function get(key) {
  const hit = await cache(`/${key}`);
  if (hit !== null && (BUG === 'stale-cache' || Date.now() - hit.atMs < 2_000)) return [200, { order: hit }];
  const item = await pooled(() => call(`${DB}/order:${key}`));
  if (item === null) return [404];
  await cache('/', { [key]: { item, atMs: Date.now() } });
  return [200, { order: { item } }];
}

function web() {
  const session = `session-${randomUUID()}`;
  serve(async ({ method, url = '', headers }, body) => {
    if (url === '/login') return [200, { session }];
    if (headers['x-session'] !== session) return [401];
    return method !== 'GET' ? put(url.slice(1), JSON.parse(body).item) : get(url.slice(1));
  });
}

async function work() {
  const jobs = await call(`${DB}/job:`);
  if (jobs.length === 0) return sleep(50);
  if (BUG === 'eternal-lock') {
    if (await call(`${DB}/lock`)) return sleep(50);
    await call(DB, { lock: true });
  }
  const receiptOf = (job) => `receipt:${job.slice(4)}:${BUG === 'no-idempotency' ? randomUUID() : 1}`;
  await call(DB, Object.fromEntries(jobs.map((job) => [receiptOf(job), true])));
  await call(DB, Object.fromEntries([...jobs, 'lock'].map((key) => [key, null])));
}

async function worker() {
  for (;;) await work().catch(() => sleep(100));
}

async function audit() {
  const [orders, receipts] = await Promise.all([call(`${DB}/order:`), call(`${DB}/receipt:`)]);
  console.log(`${orders.length} orders, ${receipts.length} receipts`);
  process.exitCode = orders.length === receipts.length ? 0 : 1;
}

await { store, web, worker, audit }[process.argv[2] ?? '']?.();
