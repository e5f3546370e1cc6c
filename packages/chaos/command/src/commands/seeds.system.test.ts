import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { agreement } from '@qflow/checkers';
import {
  at,
  corePlugin,
  crash,
  experiment,
  type Plugin,
  parseRunFile,
  plainConfiguration,
  printCorpus,
  Registry,
  register,
  resultSchema,
} from '@qflow/core';
import { simulation } from '@qflow/environments';
import { qflowParts } from '@qflow/plugin';
import type { Catalogues } from '@qflow/runner';
import type { EndingSignal, Io } from '@qflow/runner/terminal';
import { qflow } from '@qflow/targets';
import { brokenQflow } from '@qflow/testkit';
import { build } from 'esbuild';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { main } from '../command.ts';

let place: string;
beforeEach(() => {
  place = mkdtempSync(join(tmpdir(), 'qflow-seeds-'));
});
afterEach(() => rmSync(place, { recursive: true }));

/** Small, so that a run of it takes a fraction of a second. */
const small = experiment({
  name: 'nodes/multiple-failures',
  question: 'Is there life after a crash?',
  expectation: 'There is.',
  cluster: { nodes: 4 },
  workload: register({ ratePerSecond: 25, keys: 1, timeoutMs: 300 }),
  baselineMs: 500,
  harmMs: 1_200,
  timeline: [
    at(100, crash({ nodes: { role: 'any', count: 1 } }), { lastsMs: 300 }),
    at(800, crash({ nodes: { role: 'any', count: 1 } }), { lastsMs: 300 }),
  ],
  recovery: { withinMs: 2_000 },
  checks: [agreement()],
});
const other = experiment({ ...small, name: 'nodes/leader-failure' });

const plugin: Plugin = {
  name: 'test',
  experiments: [small, other],
  environments: { simulation, processes: () => ({ ...simulation(), name: 'processes' }) },
  targets: {
    qflow,
    broken: () => brokenQflow('parent-certificate-ignored', { timing: { blockIntervalMs: 0 } }),
  },
};
const catalogues = async (changes: Partial<Plugin> = {}): Promise<Catalogues> => ({
  registry: new Registry([corePlugin, qflowParts, { ...plugin, ...changes }]),
  quickSet: [],
});

/** The same engine with classes of its own, as another build has them. */
async function buildAnother(outfile: string): Promise<void> {
  const addon = createRequire(import.meta.url).resolve('@chainsafe/blst');
  await build({
    stdin: {
      contents: "export { qflow } from '@qflow/targets'; export { ConnectionLost } from '@qflow/core';",
      resolveDir: import.meta.dirname,
    },
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: {
      js: "import { createRequire as requireAt } from 'node:module'; const require = requireAt(import.meta.url);",
    },
    plugins: [
      {
        name: 'addon',
        setup: ({ onResolve }) => onResolve({ filter: /^@chainsafe\/blst$/ }, () => ({ path: addon, external: true })),
      },
    ],
  });
}

async function ran(
  line: string,
  during?: (send: (signal: EndingSignal) => void, error: string) => void,
  load = catalogues,
) {
  const texts = { out: '', error: '' };
  let heard: ((signal: EndingSignal) => void) | undefined;
  const io: Io = {
    environment: { XDG_STATE_HOME: join(place, 'state') },
    workingDirectory: place,
    colors: false,
    out: (text) => {
      texts.out += text;
    },
    error: (text) => {
      texts.error += text;
      if (heard !== undefined) during?.(heard, texts.error);
    },
    columns: () => undefined,
    onSignal: (listener) => {
      heard = listener;
      return () => {
        heard = undefined;
      };
    },
  };
  const exitCode = await main(line.split(' '), io, load);
  return { exitCode, ...texts };
}

const read = (name: string) => readFileSync(join(place, name), 'utf8');
const runFile = (name: string) => parseRunFile(read(name), name);

test('a range sums up its verdicts and marks, tells how far it is, and is the same run for run when it is run again', async () => {
  const line = 'run nodes/multiple-failures --env simulation --seeds 3..4';
  const first = await ran(`${line} --out first`);
  const again = await ran(`${line} --out again`);

  expect(first).toMatchObject({ exitCode: 0, out: expect.stringContaining('Verdicts: 2 pass') });
  expect(first.error).toContain('seeds 3 to 4, each with a scenario generated from its seed');
  expect(first.error).toContain('2 of 2 seeds, 2 of 2 runs, ');
  const [one, other] = [JSON.parse(read('first/seeds.json')), JSON.parse(read('again/seeds.json'))];
  expect(one).toMatchObject({ runs: 2, verdicts: { pass: 2 }, notPassed: [], drawn: true, exitCode: 0 });
  expect(one.marks['view-change-while-down']).toBeGreaterThan(0);
  expect(one.suffered.crash).toBe(2);
  expect(first.out).toMatch(/^Faults, and in how many runs: crash 2\b/m);
  expect(other).toEqual(one);
  expect(again.exitCode).toBe(0);
});

test('what fails in a range is grouped, shrunk, and replays from its file and by its command', async () => {
  const { exitCode, out } = await ran(
    'run nodes/leader-failure --env simulation --target broken --seeds 1..2 --duration 1100ms --shrink-within 5s --out out',
  );

  expect(exitCode).toBe(1);
  expect(out).toMatch(/fail +nodes\/leader-failure: agreement, . seeds?, first/);
  const [group] = JSON.parse(read('out/seeds.json')).notPassed;
  expect(group).toMatchObject({ experiment: 'nodes/leader-failure', verdict: 'fail', cause: 'agreement' });
  expect(readdirSync(join(place, 'out/failures'))).toContain(`nodes-leader-failure-${group.firstSeed}-shrunk.json`);

  // By its command, as it is printed.
  expect(group.replay).toBe(
    `qflow-chaos run nodes/leader-failure --env simulation --seed ${group.firstSeed} --target broken --draw --duration 1100ms`,
  );
  const single = await ran(`${group.replay.replace('qflow-chaos ', '')} --out single`);
  expect(single.exitCode).toBe(1);
  const [detail] = resultSchema.parse(JSON.parse(read('single/result.json'))).nodeFailure.details;
  expect(detail).toMatchObject({ fingerprint: group.outcome.fingerprint, configuration: group.configuration });
  expect(detail?.replay).toBe(group.replay);
  expect(single.out).toContain(`nodes/leader-failure replay: ${group.replay}`);

  // From its file, whole and shrunk.
  for (const file of [group.file, group.shrunk.file]) {
    const { outcome } = runFile(`out/${file}`);
    const replayed = await ran(`replay out/${file}`);
    expect(replayed.exitCode).toBe(1);
    expect(replayed.out).toContain(`same verdict, fail, same fingerprint ${outcome.fingerprint}\n`);
  }
  const [before, after] = [runFile(`out/${group.file}`), runFile(`out/${group.shrunk.file}`)];
  expect(after.outcome.failedChecks).toContain('agreement');
  expect(JSON.stringify(after.configuration).length).toBeLessThan(JSON.stringify(before.configuration).length);
  expect(out).toMatch(
    /replay: qflow-chaos replay out\/failures\/.*-shrunk\.json \(same verdict, fail, same fingerprint/,
  );
}, 240_000);

test('a search saves what fails, and has it again from its file', async () => {
  // The first world of this seed fails already: how many follow depends on the machine.
  const line = 'explore nodes/leader-failure --target broken --for 1ms --seed 1 --no-shrink --out out';
  const { exitCode, out, error } = await ran(line);
  expect(error).toContain('searched for 0 s from seed 1');
  expect(exitCode).toBe(1);
  const [, replay = ''] = /replay: qflow-chaos (replay .*\.json)/.exec(out) ?? [];
  expect(await ran(replay)).toMatchObject({ exitCode: 1, out: expect.stringContaining('same verdict, fail') });
  expect(await ran('explore --for soon')).toMatchObject({
    exitCode: 2,
    error: expect.stringContaining('--for is "soon"'),
  });
}, 120_000);

test('a search keeps its best worlds in a file, and the next one begins with them', async () => {
  const line = 'explore nodes/leader-failure --for 1ms --corpus kept/corpus.json';

  const first = await ran(`${line} --seed 1 --out first`);
  const kept = read('kept/corpus.json');
  // As an editor on Windows may save it.
  writeFileSync(join(place, 'kept/corpus.json'), `\uFEFF${kept.replaceAll('\n', '\r\n')}`);
  const second = await ran(`${line} --seed 2 --out second`);

  expect(first).toMatchObject({
    exitCode: 0,
    error: expect.stringMatching(/kept.corpus\.json \(\d+ scenarios, 1 new\)/),
  });
  expect(second).toMatchObject({ exitCode: 0, error: expect.stringMatching(/1 kept scenario first.*, 0 new\)/s) });
  expect(JSON.parse(read('second/seeds.json')).fingerprint).toBe(JSON.parse(read('first/seeds.json')).fingerprint);
  expect(read('kept/corpus.json')).toBe(kept);
}, 120_000);

test.each([
  ['{"format":"qflow-chaos-corpus","formatVersion":1,"worlds":[', 'it is no JSON, or is cut off'],
  ['{"name":"mine"}', 'it is no corpus'],
  ['{"format":"qflow-chaos-corpus","formatVersion":2}', 'it has version 2 of its format'],
  ['{"format":"qflow-chaos-corpus","formatVersion":1,"worlds":[{"experiment":"a"}]}', 'worlds.0.seed: '],
])('a corpus that holds %s is refused in one line, and stays as it is', async (text, why) => {
  writeFileSync(join(place, 'corpus.json'), text);

  const { exitCode, error } = await ran('explore --corpus corpus.json');

  expect([exitCode, error.trimEnd().split('\n')]).toEqual([
    2,
    [expect.stringContaining(`--corpus corpus.json: ${why}`)],
  ]);
  expect(read('corpus.json')).toBe(text);
});

test('a search whose runs are all lost ends early, and says why', async () => {
  const configuration = { ...plainConfiguration(other), workload: { name: 'unheard-of', options: {} } };
  const worlds = Array.from({ length: 6 }, (_, seed) => ({ experiment: other.name, seed, configuration }));
  writeFileSync(join(place, 'corpus.json'), printCorpus(worlds));

  expect(await ran('explore nodes/leader-failure --for 1h --corpus corpus.json --out out')).toMatchObject({
    exitCode: 3,
    error: expect.stringContaining('its last 5 runs were lost'),
    out: expect.stringContaining('unheard-of'),
  });
});

test('what got worse since another build is named with its seed, and fails the run', async () => {
  await buildAnother(join(place, 'release.mjs'));
  const line =
    'run nodes/leader-failure --env simulation --seeds 1..2 --duration 1100ms --no-shrink --against release.mjs';

  const worse = await ran(`${line} --target broken --out worse`);
  expect(worse.exitCode).toBe(1);
  expect(worse.out).toMatch(/worse {8}nodes\/leader-failure: agreement: pass → fail, . seeds?, first/);
  const { regressions } = JSON.parse(read('worse/seeds.json'));
  expect(regressions).toContainEqual({
    replay: expect.stringContaining('--target broken --draw --duration 1100ms'),
    experiment: other.name,
    seed: expect.any(Number),
    what: 'agreement: pass → fail',
  });

  expect(await ran(`${line} --out same`)).toMatchObject({
    exitCode: 0,
    out: expect.stringContaining('Nothing got worse than with the other build in 2 runs.'),
  });
  expect(await ran(line.replace('release.mjs', 'nowhere'))).toMatchObject({
    exitCode: 2,
    error: `qflow-chaos: --against nowhere: there is nothing at ${join(place, 'nowhere')}\n`,
  });
}, 240_000);

test('a replay says so when another verdict comes out, and whether the program is another', async () => {
  await ran('run nodes/multiple-failures --env simulation --seed 7 --duration 1100ms --out out');
  const file = runFile('out/nodes/multiple-failures/run.json');
  expect(file).toMatchObject({ seed: 7, configuration: null, outcome: { verdict: 'pass' } });
  expect(await ran('replay out/nodes/multiple-failures/run.json')).toMatchObject({
    exitCode: 0,
    out: expect.stringContaining(`same verdict, pass, same fingerprint ${file.outcome.fingerprint}\n`),
  });

  const outcome = { ...file.outcome, verdict: 'fail', failedChecks: ['agreement'], fingerprint: '0' };
  writeFileSync(join(place, 'same.json'), JSON.stringify({ ...file, outcome }));
  writeFileSync(
    join(place, 'other.json'),
    JSON.stringify({ ...file, outcome, program: { version: '0.0.1', build: 'abc' } }),
  );
  const [same, other] = [await ran('replay same.json'), await ran('replay other.json')];
  expect(same).toMatchObject({ exitCode: 3, out: expect.stringContaining('the run is not deterministic') });
  expect(same.out).toContain('Two more runs here were alike, event by event');
  expect(other).toMatchObject({ exitCode: 0, out: expect.stringContaining('recorded by 0.0.1 abc') });
  expect(other.out).toContain('verdict pass instead of fail');

  expect(await ran('shrink same.json')).toMatchObject({
    exitCode: 2,
    error: expect.stringContaining('same.json: it does not fail with this program (pass)'),
  });
});

test('a replay of a run that is not deterministic names the first event that differs', async () => {
  let runs = 0;
  // As if the nodes' keys came from the machine, and not from the seed.
  const drifting: typeof simulation = (options) => {
    const sound = simulation(options);
    runs += 1;
    return { ...sound, deploy: (request) => sound.deploy({ ...request, seed: request.seed + runs }) };
  };
  const drifts = () => catalogues({ environments: { simulation: drifting } });
  await ran('run nodes/multiple-failures --env simulation --seed 7 --duration 1100ms --out out', undefined, drifts);
  const { exitCode, out } = await ran('replay out/nodes/multiple-failures/run.json', undefined, drifts);

  expect(exitCode).toBe(3);
  expect(out).toMatch(/^Seed 7 is not deterministic\. The first run at \S+ ms, event \d+: .*; the second at /m);
});

test('a configuration can be given, and is printed with the result', async () => {
  await ran('run nodes/multiple-failures --env simulation --seed 5 --draw --duration 1100ms --out drawn');
  const [drawn] = JSON.parse(read('drawn/result.json')).nodeFailure.details;
  writeFileSync(join(place, 'configuration.json'), JSON.stringify(drawn.configuration));
  await ran(
    'run nodes/multiple-failures --env simulation --seed 5 --run-configuration configuration.json --duration 1100ms --out given',
  );
  const [given] = JSON.parse(read('given/result.json')).nodeFailure.details;

  expect(given).toMatchObject({ fingerprint: drawn.fingerprint, configuration: drawn.configuration });
  expect(given.replay).toContain('--run-configuration configuration.json --duration 1100ms');
});

test('Ctrl-C ends a range with what is known by then', async () => {
  const { exitCode, error } = await ran(
    'run nodes/multiple-failures --env simulation --seeds 0..4294967295 --out out',
    (send, soFar) => {
      if (soFar.includes(' of 4294967296 runs') && !soFar.includes('stopping')) send('SIGINT');
    },
  );

  expect(exitCode).toBe(130);
  expect(error).toContain('SIGINT: stopping');
  expect(JSON.parse(read('out/seeds.json')).runs).toBeGreaterThan(0);
});

test.each([
  ['run --env simulation --seeds 1-5', '--seeds is "1-5"; allowed is FIRST..LAST'],
  ['run --env simulation --seeds a..5', '--seeds is "a..5"; allowed is FIRST..LAST'],
  ['run --env simulation --seeds 5..1', '--seeds is "5..1", which holds no seed; did you mean 1..5?'],
  ['run --env simulation --seeds 1..4294967296', '--seeds is "1..4294967296"; seeds are whole numbers from 0 to'],
  ['run --env simulation --seeds 1..2 --seed 3', '--seeds and --seed are two ways to say it'],
  ['run --env simulation --seed three', '--seed is "three"; allowed is a whole number'],
  ['run --env simulation --seeds 1..2 --dry-run', '--dry-run shows one run; give it --seed FIRST --draw'],
  ['run --env simulation --seeds 1..2 --jobs 0', '--jobs is "0"; allowed is a whole number from 1 to 999'],
  ['run --env simulation --seed 1 --jobs 2', '--jobs is for ranges of seeds'],
  ['run --env simulation --seeds 1..2 --end-on-failure', '--end-on-failure ends single runs'],
  ['run --env simulation --seeds 1..2 --shrink-within soon', '--shrink-within is "soon"; allowed is a time above 0'],
  [
    'run nodes --env simulation --run-configuration c.json',
    '--run-configuration is for one experiment, and 2 are chosen',
  ],
  ['run nodes/leader-failure --env simulation --run-configuration c.json', '--run-configuration c.json: nodes: '],
  ['run --env simulation --seeds 1..2 --target brokn', 'there is no target "brokn"; did you mean "broken"?'],
  ['replay', 'missing required argument'],
  ['replay nowhere.json', 'nowhere.json: there is no such file'],
  ['replay empty.json', 'empty.json: the file is empty'],
  ['replay text.json', 'text.json: it is not the journal of a run, nor any JSON'],
  ['replay cut.json', 'cut.json: it is cut off'],
  ['replay old.json', 'old.json: it is of version 0 of its format, and this program reads version 2'],
  ['replay c.json', 'c.json: it is not the journal of a run'],
  ['shrink nowhere.json', 'nowhere.json: there is no such file'],
])('"%s" is misuse: one line, exit code 2, nothing made', async (line, message) => {
  writeFileSync(join(place, 'c.json'), '{"nodes":"many"}');
  writeFileSync(join(place, 'empty.json'), '');
  writeFileSync(join(place, 'text.json'), 'seed 17 failed');
  writeFileSync(join(place, 'cut.json'), '{"format":"qflow-chaos-run","formatVersion":1,"pro');
  writeFileSync(join(place, 'old.json'), '{"format":"qflow-chaos-run","formatVersion":0}');

  const { exitCode, out, error } = await ran(line);

  expect(error).toContain(`qflow-chaos: ${message}`);
  expect(error.trimEnd().split('\n')).toHaveLength(1);
  expect({ exitCode, out }).toEqual({ exitCode: 2, out: '' });
  expect(existsSync(join(place, 'results'))).toBe(false);
});
