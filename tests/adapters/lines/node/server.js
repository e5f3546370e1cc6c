// Serves the counter of one client. It logs no error, so only an adapter can tell a line.
const { randomInt } = require('node:crypto');
const { createServer } = require('node:http');

const { ready, create, read, add } = require(process.argv[2]);

async function handle({ method, url }) {
  const id = Number(url.split('/')[2]);
  if (method === 'GET') return id ? { id, total: Number(await read(id)) } : {};
  const own = id || randomInt(1, 2 ** 30);
  await (id ? add : create)(own);
  return { id: own };
}

const server = createServer((request, response) =>
  handle(request).then(
    (body) => response.setHeader('content-type', 'application/json').end(JSON.stringify(body)),
    () => response.writeHead(500).end(),
  ),
);
Promise.resolve(ready).then(() => server.listen(process.env.PORT, '127.0.0.1'));
