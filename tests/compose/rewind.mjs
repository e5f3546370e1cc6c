// Deploys files.js, steps through one of its writes, and rewinds. Prints what the application holds after each step.
import { resolve } from 'node:path';
import { composeHosting, docker } from '@qflow/compose';
import { recordHistory } from '@qflow/core';
import { applicationOf, hostedSystem } from '@qflow/systems';
import { Timeline } from '../../packages/chaos/calls/dist/instruments/rewind/timeline.js';

const description = composeHosting.schema.parse({ compose: 'files.yaml', entry: 'web:3000', read: 'GET /' });
const { target } = hostedSystem(description, await composeHosting.host(description, resolve('.')));
const cluster = await docker().deploy({
  target: { ...target, sidecarImage: 'localhost/bed/sidecar:1' },
  size: target.size,
  seed: 1,
  runId: 'rewind',
  directory: resolve('out'),
  history: recordHistory(() => undefined),
  tapsCalls: true,
});
try {
  const send = async (method, name = '') =>
    (await fetch(`${cluster.locate(cluster.nodes[0]).url}/${name}`, { method })).json();
  const { tap } = cluster.links;
  const timeline = await Timeline.open(applicationOf(target).application, cluster);
  const empty = await timeline.checkpoint();

  await tap.set({
    from: ['web'],
    to: ['db'],
    shape: 'insert into files values (?)',
    occurrence: 1,
    skipsEmpty: false,
    action: 'hold-commit',
  });
  const adding = send('PUT', 'a');
  while ((await tap.read()).trapped === null) await cluster.clock.sleep(20);
  const held = await send('GET');
  await tap.release('deliver');
  await adding;

  const added = await timeline.checkpoint();
  await send('DELETE', 'a');
  await send('PUT', 'b');
  const removed = await timeline.filesRemovedSince(added);
  const rewound = [];
  for (const checkpoint of [added, empty, added])
    rewound.push(await timeline.rewind(checkpoint).then(() => send('GET')));
  await timeline.close();
  console.log(JSON.stringify({ held, removed, rewound, leftOut: timeline.leftOut.map(({ what }) => what) }));
} finally {
  await cluster.stop();
}
