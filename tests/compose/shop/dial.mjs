// Prints how each address in DIAL responds, before the program does anything else. Each POST to the front then calls the first address, over its first connection.
import { subscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect } from 'node:net';

const outcomes = [];
const sockets = [];
for (const [host, port] of process.env.DIAL.split(' ').map((address) => address.split(':'))) {
  const socket = connect(port, host);
  const connected = once(socket, 'connect', { signal: AbortSignal.timeout(2_500) });
  outcomes.push(
    await connected.then(
      () => 'reached',
      ({ code }) => code,
    ),
  );
  sockets.push(socket.on('error', () => undefined).unref());
}
console.log(`dialled: ${outcomes.join(' ')}`);

subscribe('http.server.request.start', ({ request }) => {
  if (request.method !== 'POST' || !process.env.STORE_URL) return;
  const [host, port] = process.env.DIAL.split(' ')[0].split(':');
  if (sockets[0].destroyed) sockets[0] = connect(port, host).on('error', () => undefined);
  sockets[0].write('call');
});
