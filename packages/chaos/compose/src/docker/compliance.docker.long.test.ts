import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Target } from '@qflow/core';
import { environmentCompliance, fakeTarget, linkCompliance } from '@qflow/environments/compliance';
import { afterAll, beforeAll, vi } from 'vitest';
import { docker } from './docker.ts';

const state = mkdtempSync(join(tmpdir(), 'docker-state-'));
beforeAll(
  () => void vi.stubEnv('DOCKER_HOST', process.env.QFLOW_TEST_DOCKER_HOST).stubEnv('DOCKER_CONTEXT', undefined),
);
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(state, { recursive: true, force: true });
});

const names = ['n1', 'n2', 'n3', 'n4'];
const listen = { host: '0.0.0.0', linkPort: 7_000, apiPort: 8_000 };
const dial = names.map((host) => ({ host, port: listen.linkPort }));

const serviceOf = (self: number) => ({
  image: 'localhost/bed/node:1',
  pull_policy: 'never',
  stdin_open: true,
  volumes: [`${fileURLToPath(new URL('../../../environments/src/compliance/fixtures', import.meta.url))}:/fixtures:ro`],
  command: [
    'node',
    '/fixtures/fake-node.mjs',
    JSON.stringify({ self, size: 4, data: '/data', eventsFile: '/dev/stdout', dial, listen }),
  ],
  // The others are reached through their sidecars.
  ports: self % 2 === 0 ? [`127.0.0.1::${listen.apiPort}`] : [],
});

const model = (labels: object): string =>
  JSON.stringify({
    services: Object.fromEntries(names.map((name, self) => [name, { ...serviceOf(self), labels }])),
    networks: { default: { labels } },
  });

const target: Target = {
  ...fakeTarget(),
  reports: [],
  sidecarImage: 'localhost/bed/sidecar:1',
  compose: {
    name: 'fake',
    scheme: 'http',
    containers: names.map((service) => ({ service, port: listen.apiPort })),
    deployment: { directory: state, jobs: [], hasBuilds: false, copied: [], notes: [], model },
  },
};
const environment = docker({ state });

environmentCompliance(
  'docker',
  () => environment,
  () => target,
);
linkCompliance(
  'docker',
  () => environment,
  () => target,
);
