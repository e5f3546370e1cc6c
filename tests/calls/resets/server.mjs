import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { isDuplicate, store } from './stores.mjs';

async function statusOf(request) {
  if (request.method !== 'POST') return 404;
  const { name } = await json(request);
  return (await store.has(name)) ? 409 : store.add(name).then(() => 201);
}

await store.start?.();
createServer(async (request, response) => {
  response.writeHead(await statusOf(request).catch((error) => (isDuplicate(error) ? 409 : 503))).end();
}).listen(process.env.PORT, '127.0.0.1');
