import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { catalogues } from '../plugins/catalogues.ts';
import { resolveRequest } from '../request/request.ts';

let place: string;
beforeEach(() => {
  place = mkdtempSync(join(tmpdir(), 'qflow-safety-'));
});
afterEach(() => rmSync(place, { recursive: true }));

async function resolved(file: string, environment: Record<string, string> = {}) {
  writeFileSync(join(place, 'c.yaml'), file);
  const io = { environment, workingDirectory: place };
  return resolveRequest([], { config: 'c.yaml' }, io, catalogues());
}

const whole = `
safety:
  requiredLabels: { stage: staging }
  protectedNodes: [n1]
  stopAfterAborts: 3
  stopConditions:
    - { stop: error-rate-above, ceiling: 0.2, forMs: 2000 }
    - { stop: probe, probe: queue, above: 100 }
probes:
  queue: { command: [queue-length, --now] }
  errors: { url: "http://127.0.0.1:9/errors" }
alerts:
  - webhook: { url: "https://hooks.example/\${TOKEN}", headers: { authorization: "Bearer \${TOKEN}" } }
  - { on: [residue], command: [notify, --loud] }
`;

test('a file says what is demanded of every run, who is told, and what is asked', async () => {
  const request = await resolved(whole, { TOKEN: 'secret' });

  expect(request.rules).toEqual({
    requiredLabels: { stage: 'staging' },
    protectedNodes: ['n1'],
    stopAfterAborts: 3,
    stopConditions: [
      { stop: 'error-rate-above', ceiling: 0.2, forMs: 2000 },
      { stop: 'probe', probe: 'queue', above: 100 },
    ],
  });
  expect(request.alerts).toMatchObject([
    { name: 'webhook hooks.example', on: ['abort', 'failure', 'residue'] },
    { name: 'command notify', on: ['residue'] },
  ]);
  expect(Object.keys(request.probes)).toEqual(['queue', 'errors']);
});

test('without a word about it nothing is demanded beyond the settings', async () => {
  expect(await resolved('')).toMatchObject({
    rules: { requiredLabels: {}, protectedNodes: [], stopAfterAborts: 2, stopConditions: [] },
    alerts: [],
    probes: {},
  });
});

test.each([
  ['safety: { stopAfter: 2 }', 'c.yaml:1:11: unknown setting "safety.stopAfter"'],
  ['safety: { protectedNodes: [node 1] }', 'safety.protectedNodes.0: must name a node or a service, such as n1 or db'],
  ['safety: { stopConditions: [{ stop: sometime }] }', 'c.yaml:1:36: safety.stopConditions.0.stop: '],
  ['safety: { stopConditions: [{ stop: probe, probe: a }] }', 'needs above or below'],
  ['alerts: [{ on: [abort] }]', 'c.yaml:1:10: alerts.0: needs a webhook or a command'],
  ['alerts: [{ command: "rm -rf /" }]', 'alerts.0.command: '],
  ['alerts: [{ webhook: { url: "no-url-but-secret" } }]', 'c.yaml: alerts.0: the address of a webhook must begin'],
  [
    `alerts: [{ webhook: { url: "\${NOWHERE}" } }]`,
    'c.yaml:1:28: alerts.0.webhook.url: the variable NOWHERE is not set',
  ],
  ['probes: { a: { url: "no-url-but-secret" } }', 'c.yaml: probes.a: the address is none'],
])('%s is refused in one line, without what may be a secret', async (file, words) => {
  const failure = await resolved(file).catch((error: Error) => error);
  expect(String(failure)).toContain(words);
  expect(String(failure)).not.toMatch(/no-url-but-secret|\n/);
});
