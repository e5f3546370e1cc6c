import { type Checker, fail, isFaultEvent, pass } from '@qflow/checkers';
import { at, corePlugin, experiment, pause, Registry, register } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { root } from '../workspaces.ts';
import { folderWith } from './folder.ts';

const neverPaused: Checker = {
  name: 'never-paused',
  check: ({ events }) =>
    events.filter(isFaultEvent).some(({ f }) => f === 'pause') ? fail('a node was paused', []) : pass(),
};
const base = experiment({
  name: 'nodes/small',
  question: 'Is a node paused?',
  expectation: 'None is.',
  cluster: { nodes: 4 },
  workload: register({ ratePerSecond: 6, keys: 1 }),
  timeline: [at(0, pause({ nodes: 'leader' }), { lastsMs: 100 })],
  recovery: { withinMs: 20_000 },
  checks: [neverPaused],
});
/** Under another name, the simulation takes the path of real systems in no time. */
const environments = { simulation, other: () => ({ ...simulation(), name: 'other' }) };
const registry = new Registry([corePlugin, { name: 'test', experiments: [base], environments, targets: { qflow } }]);
const simulated = () => folderWith({}, { registry, quickSet: [] });

test('a search stops at a failure, saves it shrunk, and goes on from its corpus', async () => {
  const { run, json } = simulated();
  const found = await run(
    'explore --env other --faults crash,pause --strategy bandit --runs 9 --stop-on-failure --seed 1 --out out',
  );

  expect(found.exitCode, found.output).toBe(1);
  const { findings, verdicts, runs } = json('out/search.json');
  expect(verdicts.fail).toBe(1);
  expect(findings).toMatchObject([{ faults: expect.stringMatching(/^pause[^,]*$/), repeats: { failed: 5, of: 5 } }]);
  expect((await run(findings[0].again)).exitCode).toBe(1);
  expect(await run('explore --env other --faults crash --runs 1 --seed 1 --out out')).toEqual({
    exitCode: 0,
    output: expect.stringContaining(`a corpus of ${runs.length} earlier runs`),
  });
}, 120_000);

test('a seed stands for one scenario, whatever ran before it', async () => {
  const { run, json } = simulated();
  await run('run --env other --faults crash,terminate --seeds 1..2 --out out');
  const alone = await run('run --env other --faults crash,terminate --seed 2 --draw --dry-run');

  expect(alone.output).toContain(`First scenario: ${json('out/search.json').runs[1].faults}\n`);
}, 120_000);

test('shards split a range, and their merged finding runs again', async () => {
  const { run, json } = simulated();
  for (const index of [1, 2])
    await run(`run --env other --faults pause --seeds 1..2 --no-shrink --shard ${index}/2 --out part-${index}`);
  const merged = await run('merge part-1 part-2 --out out');

  expect(merged.exitCode, merged.output).toBe(1);
  const { runs, findings } = json('out/search.json');
  expect(runs).toMatchObject([1, 2].map((number) => ({ seed: number, shard: number })));
  expect(findings).toMatchObject([{ runs: ['search/run-1', 'search/run-2'] }]);
  expect((await run(findings[0].again)).exitCode).toBe(1);
  expect((await run('merge part-2 --out half')).output).toContain('shard 1/2 is missing');
}, 120_000);

test.each([
  ['explore --runs 2 --seed 1', 2],
  ['run --env simulation --seeds 1..9 --no-draw --stop-on-failure', 1],
])('in simulation, "%s" makes %i runs', { timeout: 120_000 }, async (line, runs) => {
  const { run, json } = simulated();
  await run(`${line} --no-shrink --out out`);

  expect(json('out/seeds.json').runs).toBe(runs);
});

const target =
  'target: { nodes: 3, start: "node s.js {port} {data}", read: "GET /{key}", write: "PUT /{key} {value}" }';
const files = {
  'chaos.yaml': `${target}\nfaults: { own: { inject: touch a, verify: test -e a, undo: rm a } }`,
  'listed.yaml': `${target}\nexperiments: [{ name: a/b, extends: nodes/cascading-failures, timeline: [{ fault: crash }] }]`,
  'typo.yaml': 'name: a/b\nextends: nodes/leader-failur\ntimeline: []',
  'other.json': '{}',
};

test.each([
  ['explore --config chaos.yaml --dry-run', 0, /^Faults: crash, (?!.*wipe).*, own$/m],
  ['explore --config listed.yaml --dry-run', 0, /of a\/b, checks: (?!.*quorum).*linearizable/],
  ['explore --config chaos.yaml --faults crsh', 2, /no fault "crsh".*crash/],
  ['explore --config chaos.yaml --faults partition', 2, /--faults partition: .*needs links/],
  ['explore --config chaos.yaml --blast-radius 0.1', 2, /no fault is left.*blast radius/],
  ['explore --config chaos.yaml --corpus other.json', 2, /is no corpus/],
  ['explore --config chaos.yaml --jobs 2', 2, /--jobs is for simulation/],
  ['explore --runs 0', 2, /--runs is "0"/],
  ['run --config chaos.yaml --env simulation --seeds 1..2 --against .', 2, /--against compares builds of Qflow/],
  ['run --seeds 1..2 --against .', 2, /--against needs an environment whose runs replay/],
  ['run typo.yaml --config chaos.yaml', 2, /typo.yaml:2:10: extends: .*nodes\/leader-failure/],
  ['run chaos.yaml --dry-run', 0, /^Would run .* with chaos\.yaml/m],
])('%s', { timeout: 60_000 }, async (line, exitCode, output) => {
  expect(await folderWith(files).run(line)).toEqual({ exitCode, output: expect.stringMatching(output) });
});

test('a build is no worse than itself, also where the order of two microtasks decides a check', {
  timeout: 120_000,
}, async () => {
  const line = `run distributed/everything --env simulation --seeds 5..5 --against ${root}`;

  expect(await folderWith({}).run(line)).toEqual({ exitCode: 0, output: expect.stringContaining('Nothing got worse') });
});
