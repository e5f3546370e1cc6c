import { createHash } from 'node:crypto';
import { appendFileSync, fsyncSync, ftruncateSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname } from 'node:path';

const [port, file] = process.argv.slice(2);
const checksum = (key, value) => createHash('sha256').update(`${key} ${value}`).digest('hex').slice(0, 8);

const log = openSync(file, 'a');
fsyncSync(openSync(dirname(file)));
// A power failure may leave half a line. It was never acknowledged, so it is dropped.
ftruncateSync(log, readFileSync(file).lastIndexOf('\n') + 1);

const items = new Map();
for (const line of readFileSync(file, 'utf8').split('\n').slice(0, -1)) {
  const [key, value, sum] = JSON.parse(line);
  if (sum !== checksum(key, value)) throw new Error(`${file} is corrupted`);
  items.set(key, value);
}

createServer(async (request, response) => {
  if (request.method === 'PUT') {
    let body = '';
    for await (const part of request) body += part;
    // First the disk, then the response. An error ends the process, since the state of the file is unknown then.
    appendFileSync(log, `${JSON.stringify([request.url, body, checksum(request.url, body)])}\n`);
    fsyncSync(log);
    items.set(request.url, body);
  }
  response.writeHead(items.has(request.url) ? 200 : 404).end(items.get(request.url));
}).listen(port);
