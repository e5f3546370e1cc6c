// Loads its keys from the provider as it starts, and reports each note there over the same connection.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const notes = [];
await (await fetch('https://pay.test/v1/keys')).text();

createServer(async (request, response) => {
  if (request.method === 'GET') return response.end(notes[request.url.split('/')[2]] ?? '');
  const id = notes.push(await text(request)) - 1;
  await fetch('https://pay.test/v1/events', { method: 'POST' }).catch(() => undefined);
  response.writeHead(201).end(JSON.stringify({ id }));
}).listen(process.env.PORT);
