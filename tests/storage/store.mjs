// A store that replaces one file at each write: store.mjs PORT DIRECTORY BUG. With the bug "none" it is sound.
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { createServer } from 'node:http';

const [port, data, bug] = process.argv.slice(2);
const directory = ['elsewhere', 'only-logs'].includes(bug) ? `${data}/..` : data;
const file = `${directory}/items.json`;
const checksum = (entries) => bug !== 'no-checksum' && createHash('sha256').update(String(entries)).digest('hex');

const stored = fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, 'utf8')) : undefined;
if (stored && stored.checksum !== checksum(stored.entries)) throw new Error('wrong checksum');
const items = new Map(stored?.entries);

function sync(path) {
  const descriptor = fs.openSync(path);
  try {
    fs.fsyncSync(descriptor);
  } catch (error) {
    if (bug !== 'repeats-sync') throw error;
    fs.fsyncSync(descriptor);
  }
  fs.closeSync(descriptor);
}

function save(entries) {
  const next = bug === 'in-place' ? file : `${file}.${entries.length}`;
  fs.writeFileSync(next, JSON.stringify({ entries, checksum: checksum(entries) }));
  if (bug !== 'renames-early') sync(next);
  fs.renameSync(next, file);
  if (bug !== 'no-directory-sync') sync(directory);
  if (bug === 'only-logs') fs.appendFileSync(`${data}/access.log`, 'PUT\n');
}

createServer(async (request, response) => {
  if (request.method === 'PUT') {
    let body = '';
    for await (const part of request) body += part;
    try {
      save([...items, [request.url, body]]);
      items.set(request.url, body);
    } catch {
      return response.writeHead(bug === 'ignores-errors' ? 200 : 500).end();
    }
  }
  response.writeHead(items.has(request.url) ? 200 : 404).end(items.get(request.url));
}).listen(port, '127.0.0.1');
