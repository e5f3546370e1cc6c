import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { catalogues } from '../plugins/catalogues.ts';
import { fitting } from '../request/fitting.ts';
import { resolveRequest } from '../request/request.ts';
import type { RunFlags } from '../terminal/run-flags.ts';
import { fileBudget } from './budget.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'qflow-production-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const url = 'http://127.0.0.1:9';
const requests = { read: 'GET /{key}', write: 'PUT /{key} {value}' };
const target = { nodes: [{ url, pid: process.pid }], ...requests };
const safety = { requiredLabels: { chaos: 'allowed' }, stopConditions: [{ stop: 'probe', probe: 'home', above: 500 }] };
const probes = { home: { http: url } };

function resolved(changes: object, flags: RunFlags = {}, environment = {}) {
  writeFileSync(join(folder, 'c.yaml'), JSON.stringify({ production: true, target, safety, probes, ...changes }));
  return resolveRequest([], { config: 'c.yaml', ...flags }, { environment, workingDirectory: folder }, catalogues());
}

test.each<[string, object, RunFlags?, object?]>([
  ['needs a target that runs already', { target: 'qflow' }],
  ['needs a target that runs already', { target: { start: 'node a.js {port}', ...requests } }],
  ['needs an opt-in label', { safety: { ...safety, requiredLabels: {} } }],
  ['needs a stop condition', { probes: {}, safety: { ...safety, stopConditions: [{ stop: 'uncared' }] } }],
  ['there is no probe "home"', { probes: {} }],
  ['probes.other: guards nothing', { probes: { ...probes, other: { http: url } } }],
  ['probes.home: needs a query', { probes: { home: { prometheus: url } } }],
  ['probes.home.query: does not go with "http"', { probes: { home: { http: url, query: 'up' } } }],
  ['needs safetyChecks', {}, { safetyChecks: false }],
  ['needs safetyChecks', {}, {}, { CHAOS_SAFETY_CHECKS: 'false' }],
  ['needs autoRecovery', { autoRecovery: false }],
  ['remove --target', {}, { target: 'qflow' }],
  ['no range of seeds', {}, { seeds: '1..2', env: 'simulation' }],
  ['no search', {}, { searchFor: '1s' }],
  ['not a variable', { production: `\${LIVE}` }, {}, { LIVE: 'false' }],
  ['not a variable', { safety: { ...safety, allowWrites: `\${WRITES:-false}` } }],
  ['target.read: a POST request may write', { target: { ...target, read: 'POST /{key}' } }],
  [
    'target.before: a command may write',
    { target: { start: 'node a.js {port}', before: 'node migrate.js', ...requests } },
  ],
  ['applies only with "production: true"', { production: undefined, safety: { allowWrites: false } }],
])('production refuses with "%s"', async (message, changes, flags = {}, variables = {}) => {
  await expect(resolved(changes, flags, variables)).rejects.toThrow(message);
});

test('a command fault counts as destructive until the file declares it safe', async () => {
  const obstacle = async (declaration: object) => {
    const faults = { hot: { inject: 'true', verify: 'true', undo: 'true', ...declaration } };
    const experiments = [{ name: 'own/hot', timeline: [{ fault: 'hot' }], checks: ['linearizable'] }];
    return (await fitting(await resolved({ faults, experiments }))).obstacles[0]?.reason;
  };

  expect(await obstacle({})).toContain('may destroy data');
  expect(await obstacle({ safe: true })).not.toContain('Production refuses');
});

test('neither another results folder nor another state directory resets the budget', async () => {
  (await resolved({})).production?.budget.open().close(7);
  const { production } = await resolved({}, { out: 'elsewhere' }, { XDG_STATE_HOME: join(folder, 'state') });

  expect(production?.budget.spent()).toBe(7);
});

test('the budget spans runs for seven days, and charges a killed run 15 s more', () => {
  const onDay = (day: number) => fileBudget(folder, 60, () => day * 86_400_000);
  onDay(0).open().close(4);
  onDay(3).open().record(2);

  expect([6.9, 7, 10].map((day) => onDay(day).spent())).toEqual([21, 17, 0]);
  onDay(10).open();
  expect(readdirSync(folder)).toHaveLength(1);
});

test('a damaged account is not taken for an empty one', () => {
  writeFileSync(join(folder, 'a.json'), '{');

  expect(() => fileBudget(folder, 60).spent()).toThrow('repair or delete it');
});
