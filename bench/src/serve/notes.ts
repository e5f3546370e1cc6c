// A service that keeps its notes in memory: it survives a pause, and a crash loses them.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const notes = new Map<string | undefined, string>();

createServer(async (request, response) => {
  const body = await text(request).catch(() => null);
  if (request.method === 'PUT' && body !== null) notes.set(request.url, body);
  response.writeHead(notes.has(request.url) ? 200 : 404).end(notes.get(request.url));
}).listen(Number(process.argv[2]), '127.0.0.1');
