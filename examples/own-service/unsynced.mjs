import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [port, file] = process.argv.slice(2);
const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
const items = new Map(lines.map((line) => JSON.parse(line)));

createServer(async (request, response) => {
  if (request.method === 'PUT') {
    let body = '';
    for await (const part of request) body += part;
    // First the file, then the response: an acknowledged write outlives the process.
    appendFileSync(file, `${JSON.stringify([request.url, body])}\n`);
    items.set(request.url, body);
  }
  response.writeHead(items.has(request.url) ? 200 : 404).end(items.get(request.url));
}).listen(port);
