// Each argument is KIND or KIND:PORT, on loopback. Prints a line for each: "passed", or the error.
import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { promisify } from 'node:util';

const HOST = '127.0.0.1';
const SERVER = `import socket; s = socket.create_server(("${HOST}", 0)); print(s.getsockname()[1], flush=True); s.accept()`;

const tcp = (port) => once(connect(port, HOST), 'connect');

async function connectUdp(port) {
  const socket = createSocket('udp4');
  await promisify(socket.connect).call(socket, port, HOST);
  return socket;
}

const kinds = {
  tcp,
  'udp-connect': connectUdp,
  udp: (port) => connectUdp(port).then((socket) => promisify(socket.send).call(socket, 'count')),
  async own() {
    const server = createServer().listen(0, HOST);
    await once(server, 'listening');
    await tcp(server.address().port);
  },
  unix: () => once(connect(process.env.SOCKET), 'connect'),
  async 'own-unix'() {
    const server = createServer().listen(`${process.env.SOCKET}.own`);
    await once(server, 'listening');
    await once(connect(server.address()), 'connect');
  },
  // With -I, Python loads no adapter.
  child: async () => tcp(Number(await once(spawn('python3', ['-Ic', SERVER]).stdout, 'data'))),
  async listen() {
    const server = createServer().listen(0, HOST, () => console.log(String(server.address().port)));
    await once(server, 'connection');
  },
};

for (const [kind, port] of process.argv.slice(2).map((word) => word.split(':')))
  console.log(
    await kinds[kind](Number(port)).then(
      () => 'passed',
      ({ code, message }) => `${code} ${message}`,
    ),
  );
process.exit();
