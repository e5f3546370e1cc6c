// node provider.mjs FOLDER COMMAND...: plays the real pay.test until its input ends, and runs the command. FOLDER/calls gets a line for each call.
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Authority } from '../../packages/chaos/outside/dist/tls/authority.js';

const [folder, program, ...words] = process.argv.slice(2);
const authority = new Authority();
writeFileSync(join(folder, 'provider.pem'), authority.certificate);
writeFileSync(join(folder, 'calls'), '');

const server = createServer(
  { SNICallback: (name, use) => use(null, authority.contextFor(name)) },
  async (request, response) => {
    appendFileSync(join(folder, 'calls'), `${request.method} ${request.url.split('?')[0]}\n`);
    const { amount, description } = Object.fromEntries(new URLSearchParams(await text(request)));
    const charge = {
      id: `ch_${randomBytes(12).toString('hex')}`,
      object: 'charge',
      amount: Number(amount),
      description,
    };
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(request.method === 'GET' ? { object: 'search_result', data: [] } : charge));
  },
);
await once(server.listen(443, '192.0.2.1'), 'listening');

const env = { NODE_EXTRA_CA_CERTS: join(folder, 'provider.pem'), ...process.env };
const child = spawn(program, words, { env, stdio: ['ignore', 'inherit', 'inherit'] });
writeFileSync(join(folder, 'pid'), String(child.pid));
process.on('SIGTERM', () => child.kill());
const [[status]] = await Promise.all([once(child, 'exit'), text(process.stdin)]);
process.exit(status ?? 1);
