import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { fakeTarget } from '../../packages/chaos/environments/src/compliance/fake-target.ts';
import { namespaces } from '../../packages/chaos/environments/src/namespaces/namespaces.ts';
import { processesMarked } from '../../packages/chaos/host/src/processes/marked-processes.ts';
import { markOf } from '../../packages/chaos/host/src/processes/marks.ts';
import { signal } from '../../packages/chaos/host/src/processes/signals.ts';
import { spawnProcess } from '../../packages/chaos/host/src/processes/spawned-process.ts';
import { findLeftovers, recover } from '../../packages/chaos/host/src/undo/recovery.ts';
import { readRunRecords } from '../../packages/chaos/host/src/undo/run-records.ts';
import { bundled } from '../support/bundled.ts';
import { unless } from '../support/needs.ts';
import type { Outcome, Step } from './steps.ts';

const undoneWithinMs = 60_000;
const place = mkdtempSync(join(tmpdir(), 'kill-points-'));
let framework: string;
beforeAll(async () => {
  framework = await bundled(join(import.meta.dirname, 'in-namespaces.ts'), place);
});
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
    arguments: [framework, JSON.stringify({ killAt, directory, state, withoutWatchdog })],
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
