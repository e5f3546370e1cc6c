// Keeps notes in a file, or passes each request on to STORE_URL.
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const { STORE_URL, API_TOKEN, BUG } = process.env;

function stored(method, url, body) {
  const notes = readFileSync('/data/notes', 'utf8').split('\n');
  if (method === 'GET') return notes[url.split('/')[2]] ? [200, notes[url.split('/')[2]]] : [404, ''];
  appendFileSync('/data/notes', `${body}\n`);
  return [201, JSON.stringify({ id: notes.length - 1 })];
}

async function passedOn(method, url, body) {
  try {
    const response = await fetch(STORE_URL + url, { method, body: body || null, signal: AbortSignal.timeout(2_000) });
    return [response.status, await response.text()];
  } catch (error) {
    if (BUG === 'crash') throw error;
    return [500, ''];
  }
}

const server = createServer(async (request, response) => {
  const [status, body] = await (STORE_URL ? passedOn : stored)(request.method, request.url, await text(request));
  response.writeHead(status, { connection: server.listening ? 'keep-alive' : 'close' }).end(body);
}).listen(3000, () => console.log(`listening with ${API_TOKEN}`));
process.on('SIGTERM', () => (BUG === 'exit' ? process.exit() : server.close(() => process.exit())));
