import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const lock = new URL('backup.lock', import.meta.url);
const items = new Map();

createServer(async (request, response) => {
  if (request.method === 'PUT') {
    const value = await text(request);
    // No writes during a backup. Change 503 to 200, and the experiment finds the lost writes.
    if (existsSync(lock)) return response.writeHead(503).end();
    items.set(request.url, value);
  }
  response.writeHead(items.has(request.url) ? 200 : 404).end(items.get(request.url));
}).listen(process.argv[2], '127.0.0.1');
