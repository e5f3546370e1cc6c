import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';

const [port, directory] = process.argv.slice(2);
const file = join(directory, 'items.txt');
const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
const items = new Map(lines.map((line) => line.split(' ')));

/** `set KEY VALUE` is answered with `ok`, `get KEY` with the value, or with an empty line where there is none. */
createServer((socket) => {
  socket.on('error', () => socket.destroy());
  socket.on('data', (line) => {
    const [action, key, value] = String(line).trim().split(' ');
    if (action === 'set') {
      appendFileSync(file, `${key} ${value}\n`);
      items.set(key, value);
    }
    socket.end(`${action === 'set' ? 'ok' : (items.get(key) ?? '')}\n`);
  });
}).listen(port);
