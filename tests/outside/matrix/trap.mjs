// Stands for the real hosts while a command runs. Arguments: the file for all arrivals, and the command.
// It needs network and mount namespaces of its own.
import { execFileSync, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import packets from 'dns-packet';

const [file, program, ...words] = process.argv.slice(2);
const NAME_SERVER = '192.0.2.1';
/** Each name has its own address, so a connection tells its host. */
const names = [NAME_SERVER];
const note = (line) => appendFileSync(file, `${line}\n`);

if (Object.keys(networkInterfaces()).length > 0) throw new Error('The trap runs only in a new network namespace.');
execFileSync('ip', ['link', 'set', 'lo', 'up']);
execFileSync('ip', ['address', 'add', '192.0.2.254/24', 'dev', 'lo']);
writeFileSync(file, '');
for (const [name, text] of [
  ['resolv.conf', `nameserver ${NAME_SERVER}\n`],
  ['nsswitch.conf', 'hosts: files dns\n'],
]) {
  writeFileSync(`${file}.${name}`, text);
  execFileSync('mount', ['--bind', `${file}.${name}`, `/etc/${name}`]);
}

const resolver = createSocket('udp4', (query, { port, address }) => {
  const { id, questions } = packets.decode(query);
  const [{ name, type }] = questions;
  note(`lookup ${name}`);
  if (!names.includes(name)) names.push(name);
  const answers = type === 'A' ? [{ name, type, data: `192.0.2.${names.indexOf(name) + 1}` }] : [];
  const flags = packets.RECURSION_DESIRED | packets.RECURSION_AVAILABLE;
  resolver.send(packets.encode({ type: 'response', id, flags, questions, answers }), port, address);
}).bind(53, NAME_SERVER);

const servers = [80, 443, 465, 587].map((port) =>
  createServer((socket) => {
    note(`connection ${names[socket.localAddress.split('.')[3] - 1]}`);
    socket.resetAndDestroy();
  }).listen(port, '0.0.0.0'),
);
await Promise.all([resolver, ...servers].map((one) => once(one, 'listening')));

const command = spawn(program, words, { stdio: 'inherit' });
process.on('SIGTERM', () => command.kill());
const [status] = await once(command, 'exit');
process.exit(status ?? 1);
