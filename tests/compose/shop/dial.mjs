// Prints how each address in DIAL responds, before the program does anything else.
import { once } from 'node:events';
import { connect } from 'node:net';

const outcomes = [];
for (const [host, port] of process.env.DIAL.split(' ').map((address) => address.split(':'))) {
  const socket = connect(port, host);
  const connected = once(socket, 'connect', { signal: AbortSignal.timeout(2_500) });
  outcomes.push(
    await connected.then(
      () => 'reached',
      ({ code }) => code,
    ),
  );
  socket.destroy();
}
console.log(`dialled: ${outcomes.join(' ')}`);
