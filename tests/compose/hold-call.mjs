// Starts the shop, and holds its first write for ever. Sends the URL of the entry, and then word of the held call.
import { resolve } from 'node:path';
import { composeHosting, docker } from '@qflow/compose';
import { recordHistory } from '@qflow/core';
import { hostedSystem } from '@qflow/systems';

const description = composeHosting.schema.parse(JSON.parse(process.argv[2]));
const { target } = hostedSystem(description, await composeHosting.host(description, resolve('.')));
const { links, locate, nodes, clock } = await docker().deploy({
  target: { ...target, sidecarImage: 'localhost/bed/sidecar:1' },
  size: target.size,
  seed: 1,
  runId: 'held',
  directory: resolve('out'),
  history: recordHistory(() => undefined),
  tapsCalls: true,
});
const trap = (action) =>
  links.tap.set({ from: ['web-app'], to: ['store'], shape: 'POST /notes', occurrence: 1, skipsEmpty: false, action });
async function trapped() {
  while ((await links.tap.read()).trapped === null) await clock.sleep(20);
}
await trap('hold-request');
process.send(locate(nodes[0]).url);
await trapped();
await trap('hold');
await trapped();
process.send('held');
