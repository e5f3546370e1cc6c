// Counters in a store that is not decoded. With BUG, an increment is a read and a write.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { Redis } from 'ioredis';

const { BUG, PORT, MEMCACHED_PORT, REDIS_PORT } = process.env;
const log = (error) => console.error(`Error: ${error.message}`);

function memcached() {
  const send = (command) =>
    new Promise((resolve, reject) => {
      const socket = connect(MEMCACHED_PORT, '127.0.0.1').on('error', reject);
      socket.on('close', () => reject(new Error('closed')));
      socket.once('data', (reply) => socket.end(resolve(String(reply)))).write(`${command}\r\n`);
    });
  return {
    get: async (id) => (await send(`get ${id}`)).split('\r\n')[1],
    set: (id, count) => send(`set ${id} 0 0 ${String(count).length}\r\n${count}`),
    incr: (id) => send(`incr ${id} 1`),
  };
}

// A repeated INCR would count twice.
const options = {
  tls: { rejectUnauthorized: false },
  maxRetriesPerRequest: 0,
  autoResendUnfulfilledCommands: false,
  commandTimeout: 1_000,
};
const store = MEMCACHED_PORT ? memcached() : new Redis(Number(REDIS_PORT), '127.0.0.1', options).on('error', log);

async function route({ method, url }) {
  const [, things, id = randomUUID(), action] = url.split('/');
  if (things !== 'counters') return [404, {}];
  if (method === 'POST' && action === undefined) return store.set(id, 0).then(() => [201, { id }]);
  const count = Number(await store.get(id));
  if (method === 'GET') return [200, { count }];
  await (BUG ? store.set(id, count + 1) : store.incr(id));
  return [200, {}];
}

createServer(async (request, response) => {
  const [status, body] = await route(request).catch((error) => [503, { error: log(error) }]);
  response.writeHead(status).end(JSON.stringify(body));
}).listen(PORT, '127.0.0.1');
