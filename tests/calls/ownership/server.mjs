// The bug: two requests at once both add the first note. Other paths than /notes have no limit.
import { createServer } from 'node:http';
import { notesAt } from './notes.mjs';

const { HOST = '127.0.0.1', PORT, DB, CACHE_PORT, STATUS } = process.env;
const notes = await notesAt(DB);
const cache = CACHE_PORT && (await notesAt(`redis://127.0.0.1:${CACHE_PORT}`));

async function add(url) {
  if (url === '/notes' && (await notes.count()) > 0) return 409;
  await notes.add(1);
  await cache?.add(1);
  return 201;
}

createServer(async ({ method, url }, response) => {
  response.writeHead(method === 'POST' ? Number(STATUS ?? (await add(url).catch(() => 503))) : 200).end('{}');
}).listen(PORT, HOST);
