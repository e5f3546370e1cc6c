import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Environment, Target } from '@qflow/core';
import { environmentCompliance, fakeTarget, linkCompliance } from '@qflow/environments/compliance';
import { linkCapabilities } from '@qflow/environments/containers';
import { runProgram } from '@qflow/host';
import { afterAll, beforeAll, vi } from 'vitest';
import { discover } from './discover.ts';
import { kubernetes } from './kubernetes.ts';
import { Site } from './site.ts';

const names = ['n1', 'n2', 'n3', 'n4'];
const listen = { host: '0.0.0.0', linkPort: 7_000, apiPort: 8_000 };
const dial = names.map((host) => ({ host, port: listen.linkPort }));
const fakeNode = new URL('../../../environments/src/compliance/fixtures/fake-node.mjs', import.meta.url);

/** The kubelet restarts a container at once after its first crash, and ten seconds after the second: time to see a killed node down. */
const crashOnce = ['sh', '-c', '[ -e /data/crashed ] || { : >/data/crashed; exit 1; }; exec "$@"', 'sh'];

const service = (name: string, spec: object) => ({ apiVersion: 'v1', kind: 'Service', metadata: { name }, spec });

function statefulSet(name: string, self: number) {
  const settings = { self, size: 4, data: '/data', eventsFile: '/dev/stdout', dial, listen };
  const container = {
    name,
    image: 'localhost/bed/node:1',
    stdin: true,
    command: [...crashOnce, 'node', '/fixtures/fake-node.mjs', JSON.stringify(settings)],
    volumeMounts: ['data', 'fixtures'].map((volume) => ({ name: volume, mountPath: `/${volume}` })),
    readinessProbe: { tcpSocket: { port: listen.apiPort }, periodSeconds: 1 },
  };
  const volumes = [
    { name: 'data', emptyDir: {} },
    { name: 'fixtures', configMap: { name: 'fixtures' } },
  ];
  const labels = { app: 'fake', node: name };
  const template = { metadata: { labels }, spec: { shareProcessNamespace: true, containers: [container], volumes } };
  const spec = { serviceName: 'api', selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name }, spec };
}

const items = [
  {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'fixtures' },
    data: { 'fake-node.mjs': readFileSync(fakeNode, 'utf8') },
  },
  service('api', { clusterIP: 'None', selector: { app: 'fake' }, ports: [{ port: listen.apiPort }] }),
  ...names.map((node) => service(node, { selector: { node }, ports: [{ port: listen.linkPort }] })),
  ...names.map(statefulSet),
];

const directory = mkdtempSync(join(tmpdir(), 'kubernetes-state-'));
let site: Site;

// All cases share one session, as the experiments of a run do.
beforeAll(async () => {
  vi.stubEnv('KUBECONFIG', process.env.QFLOW_TEST_KUBECONFIG).stubEnv('XDG_STATE_HOME', directory);
  const manifests = join(directory, 'fake.json');
  writeFileSync(manifests, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const { output } = await runProgram(['kubectl', 'config', 'current-context'], { variables: process.env });
  const entry = { service: 'api', port: `${listen.apiPort}` };
  const sidecarImage = 'localhost/bed/sidecar:1';
  site = new Site(await discover({ context: output.trim(), manifests, entry, sidecarImage }));
  await site.open({ runId: 'compliance', directory, signal: new AbortController().signal });
});
afterAll(async () => {
  await site?.session?.close();
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true, force: true });
});

const target = (): Target => ({ ...site.target, ...fakeTarget(), reports: [], startsWithinMs: 90_000 });

/** A run keeps a crashed pod whose only data is an emptyDir. Here it is replaced, or its back-off would double with each case. */
const environmentFor = (needs: Environment['offers']): Environment => ({
  ...kubernetes(),
  async deploy(request) {
    const { kubectl, watch, crashed } = site.session!;
    for (const uid of crashed) {
      await kubectl.run(['delete', 'pod', watch.items.get(uid)!.metadata.name]);
      await vi.waitUntil(() => !watch.items.has(uid), 30_000);
    }
    crashed.clear();
    return kubernetes().deploy({ ...request, needs });
  },
});

environmentCompliance('kubernetes', () => environmentFor([]), target, { isSupervised: true });
linkCompliance('kubernetes', () => environmentFor(linkCapabilities), target);
