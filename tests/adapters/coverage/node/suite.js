import { get } from 'node:http';
import { server } from './app.js';

globalThis.it('sends a request', async () => {
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  const options = { host: '127.0.0.1', port: server.address().port, path: '/plain', agent: false };
  await new Promise((resolve) => get(options, (response) => response.resume().on('end', resolve)));
  server.close();
});
