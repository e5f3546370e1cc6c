import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { unless } from '../../../../../scripts/tests/needs.ts';
import { fakeTarget } from '../compliance/fake-target.ts';
import { entryFile } from '../host/entry-file.ts';
import { processesMarked } from '../host/marked-processes.ts';
import { markOf } from '../host/marks.ts';
import { findLeftovers, recover } from '../host/recovery.ts';
import { readRunRecords } from '../host/run-records.ts';
import { signal } from '../host/signals.ts';
import { spawnProcess } from '../host/spawned-process.ts';
import type { Outcome, Step } from '../processes/kill-points/steps.ts';
import { namespaces } from './namespaces.ts';

/**
 * Stands for the framework: deploys two nodes, harms their link in each way that another program enforces, heals it, ends the
 * cluster; and kills itself at one step of that, its watchdog first where it is told to.
 */
const framework = `
  import { faultFrom, RunHealing, recordHistory } from '@qflow/core';
  import { openUndoJournal } from './host/undo-journal.js';
  import { namespaces } from './namespaces/namespaces.js';
  import { liveAll } from './processes/kill-points/steps.js';
  import { tinyTarget } from './processes/kill-points/tiny-target.js';
  const { killAt, directory, state, withoutWatchdog } = JSON.parse(process.argv[2]);
  async function live(steps) {
    steps.begin();
    const journal = await openUndoJournal(directory + '/undo.jsonl');
    const cluster = await namespaces({ state }).deploy({
      target: tinyTarget(), size: 2, seed: 1, runId: 'kill-points', directory, undoJournal: journal.path, history: recordHistory(),
    });
    const nodes = { names: ['n1'] };
    for (const data of [
      { kind: 'partition', nodes },
      { kind: 'latency', nodes, delayMs: 20 },
      { kind: 'bandwidth', nodes, bytesPerSecond: 1000000 },
      { kind: 'reset-links', nodes },
    ]) {
      const fault = faultFrom(data);
      const healing = new RunHealing({ journal, clock: cluster.clock, undo: (one) => cluster.undo(one) }).scope();
      await fault.inject(cluster, cluster.nodes.slice(0, 1), healing);
      steps.pass('after ' + data.kind);
      await healing.now();
    }
    await cluster.stop();
    await journal.close();
    steps.end();
    return steps.taken;
  }
  await liveAll(process.execPath, [{ killAt, withoutWatchdog, live }]);
`;

/** Node.js loads one file faster than many. It lies as deep as the package's own, to find the programs that it starts. */
const bundled = entryFile('kill-points/in-namespaces.js');
beforeAll(async () => {
  const stdin = { contents: framework, resolveDir: entryFile('') };
  await build({ stdin, outfile: bundled, bundle: true, platform: 'node', format: 'esm', logLevel: 'error' });
});

const undoneWithinMs = 60_000;
const place = mkdtempSync(join(tmpdir(), 'kill-points-'));
afterAll(() => rmSync(place, { recursive: true, force: true }));
let lives = 0;

interface Ended {
  readonly directory: string;
  readonly state: string;
  readonly mark: string;
  readonly signal: NodeJS.Signals | null;
  readonly said: string;
}

async function live(killAt: Pick<Step, 'name' | 'nth'> | null, withoutWatchdog: boolean): Promise<Ended> {
  lives += 1;
  const directory = join(place, String(lives));
  const state = join(directory, 'state');
  mkdirSync(directory);
  const { child, exited } = await spawnProcess({
    executable: process.execPath,
    arguments: [bundled, JSON.stringify({ killAt, directory, state, withoutWatchdog })],
    environment: {},
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  // Whoever it started may hold the other end of these, and is not waited for.
  const said = text(child.stdout!).catch(() => '');
  const complaints = text(child.stderr!).catch(() => '');
  const exit = await exited;
  if (exit.signal === null && exit.exitCode !== 0) {
    throw new Error(await complaints);
  }
  const mark = markOf({ runId: 'kill-points', directory, state });
  return { directory, state, mark, signal: exit.signal, said: exit.signal === null ? await said : '' };
}

/** Processes of the life, those that its namespaces live by among them, and what is written down of it. */
function residueOf({ directory, state, mark }: Ended): readonly string[] {
  const naming = readdirSync('/proc').filter((pid) => {
    try {
      return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(`${directory}/`);
    } catch {
      return false;
    }
  });
  return [
    ...processesMarked(mark).map(({ pid }) => `process ${pid}`),
    ...naming.map((pid) => `process ${pid}, which names the run`),
    ...readRunRecords(state).map(({ path }) => path),
  ];
}

async function untilClean(ended: Ended, what: string): Promise<void> {
  const deadline = performance.now() + undoneWithinMs;
  for (let left = residueOf(ended); left.length > 0; left = residueOf(ended)) {
    if (performance.now() > deadline) {
      throw new Error(`${what} leaves ${left.join(', ')}`);
    }
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

const lack = await namespaces({ state: join(place, 'state') }).unfit(fakeTarget());

test('killed at any step, it leaves no namespace that its watchdog or recover does not end', {
  ...unless(lack),
  timeout: 900_000,
}, async () => {
  const whole = await live(null, false);
  await untilClean(whole, 'a whole life');
  const [outcome] = JSON.parse(whole.said) as readonly Outcome<readonly Step[]>[];
  const steps = outcome !== undefined && 'lived' in outcome ? outcome.lived : [];
  const points = steps.filter(({ isNew }) => isNew);
  // The network is started and opened; each of four rules is written down, put in place and taken away.
  expect(points.length).toBeGreaterThanOrEqual(4 + 4 * 4);

  let died = 0;
  let found = 0;
  const waiting = points.entries();
  const worker = async (): Promise<void> => {
    for (const [index, { name, nth }] of waiting) {
      const withoutWatchdog = index % 2 === 1;
      const what = `SIGKILL ${name}, time ${nth}`;
      const ended = await live({ name, nth }, withoutWatchdog);
      died += ended.signal === 'SIGKILL' ? 1 : 0;
      try {
        if (withoutWatchdog) {
          found += residueOf(ended).length > 0 ? 1 : 0;
          for (const leftover of findLeftovers(ended.state).leftovers) {
            expect((await recover(leftover)).left, what).toEqual([]);
          }
        }
        await untilClean(ended, what);
      } finally {
        for (const process of processesMarked(ended.mark)) {
          signal(process, 'SIGKILL');
        }
      }
      rmSync(ended.directory, { recursive: true });
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() + 1 }, worker));
  console.log(`${points.length} kill points in namespaces, ${died} reached, ${found} with something left for recover`);
  // A late step may not come, where a life shares more waits for the disk than the one that was counted.
  expect(died).toBeGreaterThan(0.8 * points.length);
  expect(found).toBeGreaterThan(0.3 * points.length);
});
