import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { offersOf } from '@qflow/core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { processes } from '../../packages/chaos/environments/src/processes/processes.ts';
import type { WatchdogOrders } from '../../packages/chaos/host/src/undo/watchdog/orders.ts';
import { bundled } from '../support/bundled.ts';
import { attachOffers } from './attached-target.ts';
import { act, cleanUp, type Ended, live, recoverAll, residueOf, untilClean } from './framework.ts';
import { harmsLinks, type Life, lives } from './life.ts';
import type { KillOrders, Lived } from './main.ts';
import type { Outcome, StepId } from './steps.ts';
import { tinyTarget } from './tiny-target.ts';

let framework: string;
let place: string;

beforeAll(async () => {
  place = mkdtempSync(join(tmpdir(), 'kill-points-'));
  framework = await bundled(join(import.meta.dirname, 'main.ts'), place);
});
afterAll(() => rmSync(place, { recursive: true }));

/** A fault of a process, of a link, and of a node that was running before. `.ci/long kill-points` tries every fault. */
const isChosen = (name: string): boolean =>
  process.env.KILL_POINTS === 'all' || /^(crash|partition.*|attached crash)$/.test(name);

const all = lives({ deployed: offersOf(processes(), tinyTarget()), attached: attachOffers }).filter(({ name }) =>
  isChosen(name),
);

/** Lives that one framework lives side by side: most of a short life is its start. */
const together = 8;

/**
 * Does this in groups, several at a time. `work` resolves with those of its group that are to be tried again: what is done side
 * by side shares now more and now fewer waits for the disk, so that a late step may not come, and a busy machine spoils proofs.
 */
async function inGroups<Item>(
  items: readonly Item[],
  work: (group: readonly Item[]) => Promise<readonly Item[]>,
): Promise<void> {
  const waiting = [...items];
  const attempts = new Map<Item, number>();
  const worker = async (): Promise<void> => {
    for (let group = waiting.splice(0, together); group.length > 0; group = waiting.splice(0, together)) {
      for (const item of await work(group)) {
        attempts.set(item, (attempts.get(item) ?? 1) + 1);
        expect(attempts.get(item), `attempts at ${JSON.stringify(item)}`).toBeLessThan(20);
        waiting.push(item);
      }
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, worker));
}

const hasDied = ({ outcome }: { readonly outcome: Outcome<Lived> }): boolean => {
  if ('failed' in outcome) throw new Error(outcome.failed);
  return 'died' in outcome;
};

let counted: Promise<ReadonlyMap<string, Lived>> | undefined;

/** Lives every life to its end twice, with its harm proved, and gives the steps of the one that come in the other, too. */
async function countSteps(): Promise<ReadonlyMap<string, Lived>> {
  const found = new Map<string, Lived[]>(all.map(({ name }) => [name, []]));
  await inGroups(
    all.flatMap((life) => [{ life }, { life }]),
    async (group) => {
      const whole = { killAt: null, withoutWatchdog: false };
      const ended = await live(
        framework,
        place,
        group.map(({ life }) => ({ life, ...whole })),
      );
      for (const one of ended) {
        if ('lived' in one.outcome) found.get(one.life.name)!.push(one.outcome.lived);
        await untilClean(one, one.life.name);
        cleanUp(one);
      }
      return group.filter((_, index) => !('lived' in ended[index]!.outcome));
    },
  );
  return new Map([...found].map(([name, [one, another]]) => [name, { ...one!, steps: inBoth(one!, another!) }]));
}

/**
 * How often a fault acts, or the disk is waited for, differs from life to life. One that acts in turns does the same from the second
 * turn on.
 */
const inBoth = ({ steps }: Lived, another: Lived): Lived['steps'] =>
  steps.filter(
    ({ name, nth }) =>
      another.steps.some((other) => name === other.name && nth === other.nth) &&
      (nth <= 2 || !/ signal SIG(STOP|CONT)$/.test(name)),
  );

/**
 * The steps to die at. Steps between which nothing was done are one, unless somebody else acts meanwhile: a watchdog or a node
 * that is just starting. Of lives whose harm ends with the process that does it, or that differ from another only in whose the
 * nodes are or in what comes after the harm, one of them is taken, too.
 */
function killPoints({ steps }: Lived, life: Life, withoutWatchdog: boolean): readonly StepId[] {
  const hasStarted = steps.some(({ name }) => name.startsWith('after spawn'));
  const isWhole = !withoutWatchdog && !life.isAttached && !harmsLinks(life) && life.misbehaviour === null && hasStarted;
  return steps.filter(({ isNew }) => isNew || isWhole);
}

/**
 * Before and after what is written, synced, harmed, undone and noted. One that lies does the harm alone; what the framework
 * itself holds ends with it, so that nobody harms or undoes anything outside it.
 */
const leastPoints = ({ fault, misbehaviour }: Life): number =>
  misbehaviour === 'lies' ? 2 : fault?.kind === 'hold-connections' ? 4 : 6;

const described = ({ name, nth }: StepId): string => (nth === 1 ? name : `${name}, time ${nth}`);

async function killEverywhere(withoutWatchdog: boolean, undo: (ended: Ended) => Promise<void>): Promise<void> {
  const planned: { readonly life: Life; readonly killAt: StepId; readonly withoutWatchdog: boolean }[] = [];
  const counts: string[] = [];
  counted ??= countSteps();
  const lived = await counted;
  for (const life of all) {
    const whole = lived.get(life.name)!;
    expect(whole.syncs, `syncs of "${life.name}"`).toBeLessThanOrEqual(2);
    const points = killPoints(whole, life, withoutWatchdog);
    expect(points.length, life.name).toBeGreaterThanOrEqual(leastPoints(life));
    counts.push(`${life.name} ${points.length}`);
    planned.push(...points.map((killAt) => ({ life, killAt, withoutWatchdog })));
  }

  let tried = 0;
  await inGroups(planned, async (group) => {
    const ended = await live(framework, place, group);
    for (const [index, one] of ended.entries()) {
      const { life, killAt } = group[index]!;
      const what = `SIGKILL ${described(killAt)} (of "${life.name}")`;
      if (hasDied(one) && withoutWatchdog && life.fault !== null) {
        // The nodes are there, or the record, and nobody ends them: a proof that leftovers are seen.
        expect(residueOf(one), what).not.toEqual([]);
      }
      try {
        if (hasDied(one)) await undo(one);
        await untilClean(one, what);
      } finally {
        cleanUp(one);
      }
      rmSync(one.directory, { recursive: true });
      tried += hasDied(one) ? 1 : 0;
    }
    return group.filter((_, index) => !hasDied(ended[index]!));
  });

  console.log(`${tried} kill points ${withoutWatchdog ? 'without' : 'with'} a watchdog: ${counts.join(', ')}`);
  expect(tried).toBe(planned.length);
}

test('a framework that is killed at any step of any fault leaves nothing: its watchdog undoes it', async () => {
  await killEverywhere(false, async () => undefined);
}, 900_000);

test('killed at any step, its watchdog first, it leaves nothing that recover does not undo', async () => {
  await killEverywhere(true, recoverAll);
}, 900_000);

/** Where a life is in the midst of its harm, and nothing of it is undone. */
const midst: Readonly<Record<string, string>> = {
  'armed crash': 'after arming',
  crash: 'after injection',
  'slow-disk syncMs': 'after injection',
  'attached crash': 'after injection',
  'attached pause': 'after injection',
};

/** Undoes what these lives left, each to the end or to the step to die at. */
function undoing(undoer: 'recover' | 'watchdog', left: readonly Ended[], killAt: readonly (StepId | null)[]) {
  const orders = left.map(({ directory, state, mark }, index): KillOrders => {
    const watchdog: WatchdogOrders = {
      mark,
      journals: ['processes.jsonl', 'undo.jsonl'].map((file) => join(directory, file)),
      report: join(directory, 'watchdog.jsonl'),
      leaseMs: 60_000,
      state,
    };
    const life = undoer === 'recover' ? undoer : watchdog;
    return { life, attachTo: [], directory, state, killAt: killAt[index]!, withoutWatchdog: false };
  });
  return undoer === 'recover'
    ? act(framework, orders)
    : Promise.all(orders.map((one) => act(framework, [one]))).then((outcomes) => outcomes.flat());
}

test.each(['recover', 'watchdog'] as const)(
  '%s that is killed in the middle of the undo, after the framework, leaves nothing that the next recover does not undo',
  async (undoer) => {
    const harmed = Object.entries(midst)
      .filter(([name]) => isChosen(name))
      .map(([name, step]) => {
        return { life: all.find((one) => one.name === name)!, killAt: { name: step, nth: 1 }, withoutWatchdog: true };
      });
    counted ??= countSteps();
    const whole = await counted;
    for (const { life, killAt } of harmed) {
      expect(whole.get(life.name)!.steps, life.name).toContainEqual(expect.objectContaining(killAt));
    }

    const planned: { readonly from: (typeof harmed)[number]; readonly undoneTo: StepId }[] = [];
    const left = await live(framework, place, harmed);
    const undone = await undoing(
      undoer,
      left,
      harmed.map(() => null),
    );
    for (const [index, one] of left.entries()) {
      const outcome = undone[index]!;
      expect(outcome, one.life.name).toHaveProperty('lived');
      await untilClean(one, `a whole undo by ${undoer}`);
      cleanUp(one);
      const points = (outcome as { readonly lived: Lived }).lived.steps.filter(({ isNew }) => isNew);
      // Something is undone, at the least one journal is written and synced, and the record is removed.
      expect(points.length, one.life.name).toBeGreaterThanOrEqual(1 + 2 + 1);
      planned.push(...points.map((undoneTo) => ({ from: harmed[index]!, undoneTo })));
    }

    let tried = 0;
    await inGroups(planned, async (group) => {
      const ended = await live(
        framework,
        place,
        group.map(({ from }) => from),
      );
      for (const one of ended) {
        // Nobody has undone anything yet.
        expect(residueOf(one), one.life.name).not.toEqual([]);
      }
      const outcomes = await undoing(
        undoer,
        ended,
        group.map(({ undoneTo }) => undoneTo),
      );
      for (const [index, one] of ended.entries()) {
        const { from, undoneTo } = group[index]!;
        const what = `SIGKILL ${described(undoneTo)} (of ${undoer} over "${from.life.name}"), and recover`;
        try {
          if (hasDied({ outcome: outcomes[index]! })) await recoverAll(one);
          await untilClean(one, what);
        } finally {
          cleanUp(one);
        }
        rmSync(one.directory, { recursive: true });
        tried += hasDied({ outcome: outcomes[index]! }) ? 1 : 0;
      }
      return group.filter((_, index) => !hasDied({ outcome: outcomes[index]! }));
    });
    console.log(`${tried} kill points in the midst of the undo by ${undoer}`);
    expect(tried).toBe(planned.length);
  },
  900_000,
);
